package dev.kvorum.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.operator.observe.AdminEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A node's admin port on loopback, whose answers a test decides. */
public final class FakeAdminPort implements AutoCloseable {

  public record Answer(int status, String body) {}

  public interface Handler {
    Answer answer(HttpExchange request) throws IOException;
  }

  private final HttpServer server;

  /** Starts to answer requests below this path. */
  public FakeAdminPort(String path, Handler handler) throws IOException {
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

  public AdminEndpoint endpoint() {
    return AdminEndpoint.plain(address());
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
