package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.operator.FakeAdminPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeAdminClientTest {

  @Test
  void answerThatStopsHalfWayIsGivenUp() throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 1_000);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
        });
    node.start();
    try {
      AdminEndpoint address = AdminEndpoint.plain("127.0.0.1:" + node.getAddress().getPort());
      assertTimeoutPreemptively(
          Duration.ofMinutes(5),
          () ->
              assertThrows(
                  IOException.class,
                  () -> new NodeAdminClient().send(address, AdminRoutes.CLUSTER.of())));
    } finally {
      node.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      201 | {"token":kvt_secret | HTTP 201
      200 | <html>Log in</html> | HTTP 200
      200 | {"status":"ok"}     | HTTP 200
      200 | ''                  | HTTP 200
      308 | ''                  | HTTP 308, redirect to /login
      404 | {"detail":"none"}   | HTTP 404
      502 | ''                  | HTTP 502
      """)
  void answerThatIsNotFromANodeIsNeitherTakenNorQuoted(int status, String body, String shown)
      throws IOException {
    FakeAdminPort.Handler stranger =
        request -> {
          if (status == 308) {
            request.getResponseHeaders().add("Location", "/login");
          }
          return new FakeAdminPort.Answer(status, body);
        };
    try (var node = new FakeAdminPort("/", stranger)) {
      IOException failure =
          assertThrows(
              IOException.class,
              () -> new NodeAdminClient().send(node.endpoint(), AdminRoutes.PERMIT_STOP.of("7")));
      assertEquals(
          "the answer of %s to POST /admin/nodes/7/permit is not from a node (%s), so the outcome is unknown: check for a proxy or service mesh before the admin port"
              .formatted(node.address(), shown),
          failure.getMessage());
      assertNull(failure.getCause());
    }
  }
}
