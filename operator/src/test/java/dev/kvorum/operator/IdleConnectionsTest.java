package dev.kvorum.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.observe.AdminEndpoint;
import dev.kvorum.operator.observe.NodeAdminClient;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The operator sends nothing over a connection that a NAT may have forgotten. */
@Tag("gate")
@Timeout(300)
class IdleConnectionsTest {
  @Test
  void aRequestAfterAPauseHasANewConnection() throws Exception {
    Set<Integer> ports = ConcurrentHashMap.newKeySet();
    FakeAdminPort.Handler status =
        request -> {
          ports.add(request.getRemoteAddress().getPort());
          return new FakeAdminPort.Answer(200, "{\"nodeId\":\"1\"}");
        };
    try (var node = new FakeAdminPort("/", status)) {
      Process operator =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  TwoRequests.class.getName(),
                  node.address())
              .redirectErrorStream(true)
              .start();
      String output = new String(operator.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertEquals(0, operator.waitFor(), output);
      assertEquals(2, ports.size());
    }
  }

  /** A process of its own, as the JDK reads the setting once. */
  static final class TwoRequests {
    private TwoRequests() {}

    public static void main(String[] address) throws IOException, InterruptedException {
      var _ = new Main();
      var client =
          new NodeAdminClient(
              HttpClient.newHttpClient(), Duration.ofMinutes(1), Duration.ofMinutes(1));
      client.send(AdminEndpoint.plain(address[0]), AdminRoutes.STATUS.of());
      Thread.sleep(Duration.ofSeconds(6));
      client.send(AdminEndpoint.plain(address[0]), AdminRoutes.STATUS.of());
    }
  }
}
