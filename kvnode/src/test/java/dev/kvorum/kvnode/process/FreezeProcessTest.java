package dev.kvorum.kvnode.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A real node is stopped by a signal, while requests wait in its sockets. */
@Tag("process")
@Timeout(300)
class FreezeProcessTest {

  private static final Duration LONG_ABSENCE = Duration.ofSeconds(15);
  private static final int FROZEN = 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aThawedNodeCarriesOutNoWriteThatHasWaitedForIt() throws Exception {
    try (var cluster = ProcessCluster.of(FreezeProcessTest::node, folder, 3)) {
      cluster.startAll();
      cluster.awaitReady();
      try (Socket busy = connect(cluster);
          Socket idle = connect(cluster)) {
        cluster.pause(FROZEN);
        sendPut(busy, "short");
        Thread.sleep(Duration.ofSeconds(3));
        cluster.resume(FROZEN);
        assertEquals(
            "HTTP/1.1 201", readHead(busy).substring(0, 12), "a short pause costs nothing");

        cluster.pause(FROZEN);
        try (Socket unaccepted = connect(cluster)) {
          sendPut(busy, "buffered");
          sendPut(unaccepted, "unaccepted");
          Thread.sleep(LONG_ABSENCE.plusSeconds(1));
          cluster.resume(FROZEN);

          assertDropped(busy);
          assertDropped(unaccepted);
        }
        assertEquals(-1, idle.getInputStream().read(), "closed when the node takes writes again");
      }

      try (var http = new PatientHttp(cluster, FROZEN)) {
        PatientHttp.answered(http.put("later", "v"));
        assertEquals(404, http.get("buffered").status());
        assertEquals(404, http.get("unaccepted").status());
      }
      String log = Files.readString(folder.resolve("node" + FROZEN + ".log"));
      assertTrue(log.contains("was away"), log);
    }
  }

  /** Helidon accepts nothing while silent connections hold the last places. */
  @Test
  @Tag("slow")
  void aWriteThatWaitsBehindAFullPortIsDroppedToo() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try (var cluster = ProcessCluster.of(FreezeProcessTest::node, folder, 3)) {
      cluster.startAll();
      cluster.awaitReady();
      String head = "";
      while (!head.contains("Connection: close")) {
        sockets.add(connect(cluster));
        send(sockets.getLast(), "HEAD /kv/default/k HTTP/1.1\r\nHost: localhost\r\n\r\n");
        head = readHead(sockets.getLast());
      }
      cluster.pause(FROZEN);
      for (int silent = 0; silent < 100; silent++) {
        sockets.add(connect(cluster));
      }
      sockets.add(connect(cluster));
      sendPut(sockets.getLast(), "behind");
      Thread.sleep(LONG_ABSENCE.plusSeconds(1));
      cluster.resume(FROZEN);

      assertDropped(sockets.getLast());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private static void assertDropped(Socket waiting) throws IOException {
    String head = readHead(waiting);
    assertTrue(head.startsWith("HTTP/1.1 503"), head);
    String body = new String(waiting.getInputStream().readAllBytes(), US_ASCII);
    assertTrue(body.contains("node-was-away"), body);
  }

  private static ProcessBuilder node(List<String> arguments) {
    ProcessBuilder node = PackagedNode.command(arguments);
    node.environment()
        .put(
            "JAVA_TOOL_OPTIONS",
            "-Xmx64m -Dkvorum.test.longAbsenceSeconds=" + LONG_ABSENCE.toSeconds());
    return node;
  }

  private static Socket connect(ProcessCluster cluster) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.clientPort(FROZEN));
    socket.setSoTimeout(60_000);
    return socket;
  }

  private static void sendPut(Socket socket, String key) throws IOException {
    String request =
        ("PUT /kv/default/%s?timeout=30s HTTP/1.1\r\nHost: localhost\r\n"
                + "Idempotency-Key: %s\r\nContent-Length: 1\r\n\r\nv")
            .formatted(key, key);
    send(socket, request);
  }

  private static void send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(US_ASCII));
  }

  private static String readHead(Socket socket) throws IOException {
    var head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertTrue(next >= 0, head::toString);
      head.append((char) next);
    }
    return head.toString();
  }
}
