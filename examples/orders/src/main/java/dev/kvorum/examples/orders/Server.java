package dev.kvorum.examples.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.OutcomeUnknownException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executors;

/** Serves a {@link Shop} on port 8000 of 127.0.0.1, or of the address in its argument. */
public final class Server {
  private static final String NAME = "[\\w-]{1,40}";
  private static final Answer USAGE =
      new Answer(400, "GET /stock/ITEM, POST a count there, PUT items to /orders/ID, or DELETE it");

  private record Answer(int status, String text) {}

  private Server() {}

  public static void main(String[] args) throws IOException {
    var address = new InetSocketAddress(args.length > 0 ? args[0] : "127.0.0.1", 8000);
    start(new Shop(Kvorum.fromEnvironment().keyspace("orders")), address);
    System.out.println("listening on " + address.getHostString() + ":8000");
  }

  static HttpServer start(Shop shop, InetSocketAddress address) throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            Answer answer = answer(shop, exchange);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write((answer.text() + "\n").getBytes(UTF_8));
          }
        });
    server.setExecutor(Executors.newFixedThreadPool(32));
    server.start();
    return server;
  }

  private static Answer answer(Shop shop, HttpExchange exchange) throws IOException {
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    String body = new String(exchange.getRequestBody().readNBytes(8192), UTF_8).strip();
    if (path.length != 3 || !path[2].matches(NAME)) {
      return USAGE;
    }
    String name = path[2];
    try {
      return switch (exchange.getRequestMethod() + " " + path[1]) {
        case "GET stock" -> new Answer(200, Long.toString(shop.stock(name)));
        case "POST stock" ->
            body.matches("\\d{1,9}")
                ? new Answer(200, Long.toString(shop.restock(name, Long.parseLong(body))))
                : USAGE;
        case "PUT orders" ->
            body.matches(NAME + "( " + NAME + "){0,99}")
                ? new Answer(shop.place(name, List.of(body.split(" "))) ? 201 : 200, "placed")
                : USAGE;
        case "DELETE orders" ->
            shop.cancel(name) ? new Answer(200, "cancelled") : new Answer(404, "no such order");
        default -> USAGE;
      };
    } catch (Shop.Refused e) {
      return new Answer(409, String.valueOf(e.getMessage()));
    } catch (NotDoneException e) {
      return new Answer(503, String.valueOf(e.getMessage()));
    } catch (OutcomeUnknownException e) {
      return new Answer(504, "it may have been done; an order can be sent again with the same id");
    }
  }
}
