package dev.kvorum.operator.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.operator.observe.AdminEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A node's admin port on loopback, whose answers a test decides. */
final class FakeAdminPort {

  record Answer(int status, String body) {}

  interface Handler {
    Answer answer(HttpExchange request) throws IOException;
  }

  private final HttpServer server;

  /** Starts to answer requests below this path. */
  FakeAdminPort(String path, Handler handler) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            Answer answer = handler.answer(exchange);
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
  }

  AdminEndpoint endpoint() {
    return AdminEndpoint.plain("127.0.0.1:" + server.getAddress().getPort());
  }

  void stop() {
    server.stop(0);
  }
}
