package dev.kvorum.chaos.admin;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class AdminApiTest {

  /**
   * As when the node's machine is lost in the middle of an answer. Otherwise the run never ends.
   */
  @Test
  @Timeout(600)
  @Tag("slow")
  void anAnswerThatStopsHalfWayIsGivenUp() throws IOException {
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
    try (var api = new AdminApi(ClusterCredentials.NONE)) {
      URI admin = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
      assertThrows(IOException.class, () -> api.nodeId(admin));
    } finally {
      node.stop(0);
    }
  }
}
