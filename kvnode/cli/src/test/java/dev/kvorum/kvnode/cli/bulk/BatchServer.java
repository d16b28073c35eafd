package dev.kvorum.kvnode.cli.bulk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;

/**
 * Takes batches as a node does, into a map, with a status for each line that a test chooses. The
 * keyspace {@code none} doesn't exist, and {@code old} is on a node that takes no batches. {@code
 * sessions} has a default TTL, {@code carts} is leaderless, and {@code unsaid} is on a node of
 * 0.7.0.
 */
final class BatchServer implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  final Map<String, String> values = new ConcurrentHashMap<>();

  /** The size of each body, in order. */
  final List<Integer> bodies = new CopyOnWriteArrayList<>();

  private final HttpServer server;
  private final ToIntFunction<JsonNode> statuses;

  /**
   * @param statuses 200 to write a line, 0 to end the answer before it, 400 to refuse its request
   */
  BatchServer(ToIntFunction<JsonNode> statuses) throws IOException {
    this.statuses = statuses;
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    Map.of(
            "default", "\"mode\":\"raft\",\"defaultTtlMs\":0",
            "sessions", "\"mode\":\"raft\",\"defaultTtlMs\":60000",
            "carts", "\"mode\":\"leaderless\",\"defaultTtlMs\":0",
            "unsaid", "\"mode\":\"raft\"")
        .forEach(
            (name, settings) ->
                server.createContext("/kv/" + name, exchange -> answer(exchange, settings)));
    server.createContext(
        "/kv/none", exchange -> reply(exchange, 200, "{\"status\":404}\n{\"lines\":1}\n"));
    server.createContext(
        "/kv/old",
        exchange ->
            reply(exchange, 501, ScriptedServer.problemJson("not-available", "Not there yet", "")));
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange, String settings) throws IOException {
    if (exchange.getRequestMethod().equals("GET")) {
      reply(exchange, 200, "{\"node\":\"7\"," + settings + "}\n");
      return;
    }
    byte[] body = exchange.getRequestBody().readAllBytes();
    bodies.add(body.length);
    List<String> answers = new ArrayList<>();
    for (String line : new String(body, StandardCharsets.UTF_8).lines().toList()) {
      JsonNode put = JSON.readTree(line);
      int status = statuses.applyAsInt(put);
      if (status == 0) {
        reply(exchange, 200, String.join("\n", answers));
        return;
      }
      if (status == 400) {
        String detail = "Line " + (answers.size() + 1) + ": as the test wants";
        reply(exchange, 400, ScriptedServer.problemJson("bad-body", "Bad body", detail));
        return;
      }
      if (status == 200) {
        values.put(put.path("key").asText(), put.path("value").asText());
      }
      answers.add("{\"status\":" + status + ",\"detail\":\"as the test wants\"}");
    }
    answers.add("{\"lines\":" + answers.size() + ",\"failed\":0}");
    reply(exchange, 200, String.join("\n", answers));
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    String type = status == 200 ? "application/x-ndjson" : "application/problem+json";
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
