package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.jdi.ThreadReference;
import dev.kvorum.kvnode.FreePorts;
import dev.kvorum.kvnode.tls.KeyFiles;
import dev.kvorum.kvnode.tls.TestCa;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Throws an exception into each thread that a ready node has. The node must exit with an error,
 * unless the thread is listed here. So a new thread is tested without a change of this class.
 * {@code -Dthreads.only=} chooses threads by a pattern.
 */
@Tag("process")
@Tag("slow")
@Timeout(3600)
class ThreadFailureProcessTest {

  /** These have no state, or only that of one connection. They must come back. */
  private static final Pattern RESTARTED =
      Pattern.compile(
          "peer-(finder|in|in-replies|.*-(swift|bulk)(-replies)?)|kvorum-(samples|write-log)");

  /** These end by themselves, when their connection or their short task ends. */
  private static final Pattern PASSING =
      Pattern.compile(
          "|.*WebServer socket|kvorum-(request|throttle|carriers|warm-up|registration)"
              + "|peer-(probe|one-shot).*");

  /**
   * The JVM replaces these or ignores their exceptions, or the node doesn't need them. The
   * unblocker is watched like the pollers, but nothing that a test can do wakes it for sure.
   */
  private static final Pattern OF_LIBRARIES =
      Pattern.compile(
          "Reference Handler|Finalizer|Signal Dispatcher|Notification Thread|.*Cleaner.*"
              + "|ForkJoinPool.*-worker-\\d+|VirtualThread-unblocker|helidon-.*-timer|process reaper");

  private static final String LARGE = "x".repeat(1 << 20);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  /** Two ports with TLS for each of three nodes, and one for the debugger. */
  private final int firstPort = FreePorts.first(7);

  private final int debuggerPort = firstPort + 6;
  private ProcessCluster cluster;
  private DebuggedNode node;
  private int failures;
  private int writes;

  @Test
  void aNodeThatLosesAThreadExitsOrGetsItBack() throws Exception {
    var ca = new TestCa("only");
    KeyFiles files = ca.write(folder.resolve("tls"), ca.issue());
    try (var three = ProcessCluster.of(arguments -> command(arguments, files), folder, 3)) {
      cluster = three;
      cluster.startAll();
      cluster.awaitReady();
      cluster.awaitNewestLevel();
      cluster.admin(0, "PUT", "/admin/keyspaces/default", "{\"logWrites\":true}");
      cluster.kill(0);
      cluster.revive(0); // with the addresses for which a node has a finder
      put(0, "large", LARGE);
      node = new DebuggedNode(debuggerPort);
      List<String> kinds =
          node.threads(ThreadFailureProcessTest::isTested).stream()
              .map(thread -> kindOf(thread.name()))
              .toList();
      assertTrue(
          kinds.containsAll(
              List.of("kvorum-wal", "peer-accept", "peer-finder", "kvorum-write-log")),
          kinds::toString);

      for (String kind : kinds.stream().distinct().toList()) {
        int count = (int) kinds.stream().filter(kind::equals).count();
        for (int index = 0;
            index < count && kind.matches(System.getProperty("threads.only", ".*"));
            index++) {
          fail(kind, index, count);
        }
      }
    }
  }

  private void fail(String kind, int index, int count) throws Exception {
    ProcessCluster.await("the node has " + kind, () -> threadsOf(kind).size() >= count);
    String message = "failure " + ++failures + " of the test";
    System.out.println(message + ": " + kind);

    node.fail(threadsOf(kind).get(index), message);

    if (RESTARTED.matcher(kind).matches()) {
      ProcessCluster.await(kind + " has failed", () -> hasLoggedAfterUse(message));
      ProcessCluster.await(kind + " is back", () -> threadsOf(kind).size() >= count);
    } else {
      ProcessCluster.await("the node exits without " + kind, this::hasExitedAfterUse);
      assertEquals(70, cluster.exitCode(0), kind);
      cluster.revive(0);
      node = new DebuggedNode(debuggerPort);
    }
    put(0, "after", message);
  }

  private List<ThreadReference> threadsOf(String kind) {
    return node.threads(name -> kindOf(name).equals(kind));
  }

  private static boolean isTested(String name) {
    return !PASSING.matcher(name).matches() && !OF_LIBRARIES.matcher(name).matches();
  }

  /** Leaves out the other node's port, which differs for each connection. */
  private static String kindOf(String name) {
    return name.replaceFirst("^peer-in-\\d+", "peer-in");
  }

  /** Uses all lanes, since a thread that waits for a socket throws only when it wakes up. */
  private boolean hasLoggedAfterUse(String message) {
    for (int each = 0; each < cluster.size() && !log().contains(message); each++) {
      put(each, "key" + ++writes % 16, LARGE);
    }
    return log().contains(message);
  }

  /** As {@link #hasLoggedAfterUse}, with all ports. */
  private boolean hasExitedAfterUse() {
    String get = "GET /kv/default/large HTTP/1.1\r\nHost: localhost\r\n";
    for (int port : List.of(cluster.adminPort(0), cluster.peerPort(0), firstPort, firstPort + 1)) {
      exchange(port, "");
    }
    // These answers fill the buffers of the socket, so that the node waits to write.
    exchange(cluster.clientPort(0), (get + "\r\n").repeat(7) + get + "Connection: close\r\n\r\n");
    return !cluster.isRunning(0);
  }

  private static void exchange(int port, String request) {
    try (var socket = new Socket()) {
      socket.setReceiveBufferSize(16 << 10);
      socket.setSoTimeout(2_000);
      socket.connect(new InetSocketAddress("127.0.0.1", port), 2_000);
      if (!request.isEmpty()) {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      // The node is about to exit, which the caller waits for.
    }
  }

  private void put(int through, String key, String value) {
    ProcessCluster.await(
        "the node takes a write",
        () -> {
          assertTrue(cluster.isRunning(0), "the node has ended; see " + folder);
          try (var http = new PatientHttp(cluster, through)) {
            return http.put(key, value).status() < 300;
          } catch (IOException e) {
            return false;
          }
        });
  }

  private String log() {
    return ProcessCluster.log(folder, 0);
  }

  private ProcessBuilder command(List<String> arguments, KeyFiles files) {
    int ordinal =
        IntStream.range(0, 3)
            .filter(each -> arguments.contains("--data=" + cluster.data(each)))
            .findFirst()
            .orElseThrow();
    int tlsPort = firstPort + 2 * ordinal;
    ProcessBuilder builder = PackagedNode.command(arguments);
    builder
        .command()
        .addAll(
            List.of(
                "--warm-up=off",
                "--dead-after=1h",
                "--tls-nodes=required",
                "--tls-cert=" + files.certificate(),
                "--tls-key=" + files.key(),
                "--tls-ca=" + files.ca(),
                "--tls-name=" + TestCa.NAME,
                "--client-tls-port=" + tlsPort,
                "--admin-tls-port=" + (tlsPort + 1)));
    if (ordinal == 0) {
      if (Files.exists(cluster.data(0).resolve("map.json"))) { // a founder can't join at first
        builder.command().add("--join=127.0.0.1:" + cluster.peerPort(1));
      }
      DebuggedNode.prepare(builder, debuggerPort);
    }
    return builder;
  }
}
