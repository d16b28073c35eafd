package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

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
                  IOException.class, () -> new NodeAdminClient().get(address, "/admin/cluster")));
    } finally {
      node.stop(0);
    }
  }

  @Test
  void answerThatIsNoJsonIsNotQuoted() throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(201, 0);
            exchange
                .getResponseBody()
                .write("{\"token\":kvt_secret".getBytes(StandardCharsets.UTF_8));
          }
        });
    node.start();
    try {
      String address = "127.0.0.1:" + node.getAddress().getPort();
      IOException failure =
          assertThrows(
              IOException.class,
              () -> new NodeAdminClient().post(AdminEndpoint.plain(address), "/", "{}"));
      assertEquals(address + " has not answered with JSON", failure.getMessage());
      assertNull(failure.getCause());
    } finally {
      node.stop(0);
    }
  }
}
