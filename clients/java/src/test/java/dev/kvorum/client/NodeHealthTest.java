package dev.kvorum.client;

import static dev.kvorum.client.ScriptedNode.SILENCE;
import static dev.kvorum.client.ScriptedNode.ok;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node is judged by how long it was silent, and not by the limits of its callers. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeHealthTest {
  private static final String OK = ok(7, "");
  private static final Option SHORT = Option.timeout(Duration.ofMillis(400));
  private static final Duration TTL = Duration.ofMinutes(10);

  private static Kvorum client(ScriptedNode first, ScriptedNode second) {
    return first.client().endpoints(first.url(), second.url()).build();
  }

  /** The next call needs a new connection, so calls go to the nodes in turn. */
  private static String closing(String answer) {
    return answer.replaceFirst("\r\n", "\r\nConnection: close\r\n");
  }

  /** On a busy machine the short time may be over before the request is sent. */
  private static void callShortlyUntil(Keyspace shop, ScriptedNode node, int requests) {
    while (node.requests.size() < requests) {
      try {
        shop.get("a", SHORT);
      } catch (NotDoneException late) {
        assertFalse(Thread.interrupted(), "the test's time is over");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneShortTimeoutBlamesNoNode(boolean answersAtItsLimit) throws IOException {
    var isFirst = new AtomicBoolean(true);
    try (var slow =
            new ScriptedNode(
                request -> {
                  if (!isFirst.getAndSet(false)) {
                    return closing(OK);
                  }
                  long millis = Long.parseLong(request.parameter("timeout").replace("ms", ""));
                  LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
                  return answersAtItsLimit
                      ? closing(problem(503, "no-leader", "Retry-After: 30"))
                      : SILENCE;
                });
        var other = new ScriptedNode(closing(OK));
        Kvorum client = client(slow, other)) {
      Keyspace shop = client.keyspace("shop");
      callShortlyUntil(shop, slow, 1);

      shop.get("a");
      shop.get("a");

      assertEquals(2, slow.requests.size());
    }
  }

  @Test
  void callsLocksAndWatchesAvoidANodeThatWasSilentForASecond() throws IOException {
    try (var frozen = new ScriptedNode(SILENCE);
        var good =
            new ScriptedNode(
                request ->
                    request.line().contains("/watch/")
                        ? WatchTest.stream("id: one\n\n")
                        : closing(
                            request.line().startsWith("DELETE")
                                ? ScriptedNode.answer(204, "", "ETag: \"8\"")
                                : OK));
        Kvorum client = client(frozen, good)) {
      Keyspace shop = client.keyspace("shop");
      assertThrows(
          NotDoneException.class, () -> shop.get("a", Option.timeout(Duration.ofSeconds(3))));

      for (int i = 0; i < 2; i++) {
        shop.get("a");
        shop.lock("a", TTL, Duration.ZERO).close();
        shop.watch("", From.NOW, change -> {}).close();
      }

      assertEquals(1, frozen.requests.size());
    }
  }

  @Test
  void shortTimeoutsAddUp() throws IOException {
    try (var frozen = new ScriptedNode(SILENCE);
        var good = new ScriptedNode(closing(OK));
        Kvorum client = client(frozen, good)) {
      callShortlyUntil(client.keyspace("shop"), good, 20);

      // A busy machine leaves each attempt less than its 400 ms.
      int attempts = frozen.requests.size();
      assertTrue(attempts >= 2 && attempts < 10, () -> attempts + " attempts");
    }
  }

  @Test
  void aRetryAfterBeyondTheTimeoutLeadsToANodeThatHasFailedBefore() throws IOException {
    try (var broken = new ScriptedNode(ScriptedNode.BREAK, OK);
        var busy = new ScriptedNode(problem(503, "busy", "Retry-After: 8"));
        Kvorum client = client(broken, busy)) {
      client.keyspace("shop").put("a", "x", Option.timeout(Duration.ofSeconds(8)));

      assertEquals(List.of(2, 1), List.of(broken.requests.size(), busy.requests.size()));
    }
  }

  /** Only a new JVM reads another file of hosts. Other systems lack the address 127.0.0.2. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aCallLeavesTheSilentFirstAddressOfAName(@TempDir Path folder) throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 store\n127.0.0.1 store\n");
    try (var node = new ScriptedNode(OK);
        var silent =
            new ServerSocket(
                URI.create(node.url()).getPort(), 50, InetAddress.getByName("127.0.0.2"))) {
      Process program =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  Put.class.getName(),
                  "store:" + silent.getLocalPort())
              .redirectErrorStream(true)
              .start();
      String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertEquals(0, program.waitFor(), output);
      assertEquals(1, node.requests.size());
      silent.accept().close();
    }
  }

  static final class Put {
    private Put() {}

    public static void main(String[] urls) {
      try (Kvorum client =
          Kvorum.builder().endpoints(urls).timeout(Duration.ofMinutes(1)).build()) {
        client.keyspace("shop").put("a", "x");
      }
    }
  }
}
