package dev.kvorum.kvnode.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.http.ScriptedServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/** The part of a node's API that {@code kv} uses, over a map, with responses that can be set. */
public final class FakeKvServer implements AutoCloseable {

  /** {@code METHOD target} of each request, in order, without writer and timeout. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  /** The status of a problem, by the path that gets it. */
  public final Map<String, Integer> failures = new ConcurrentHashMap<>();

  public final Map<String, String> lastHeaders = new ConcurrentHashMap<>();
  public final TreeMap<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);
  private final TreeMap<byte[], Long> versions = new TreeMap<>(Arrays::compareUnsigned);
  private final HttpServer server;
  private volatile Canned canned = new Canned(0, "");
  private long version = 6;

  private record Canned(int status, String body) {}

  public FakeKvServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** From now on every request gets this response. */
  public void alwaysAnswer(int status, String body) {
    canned = new Canned(status, body);
  }

  private synchronized void answer(HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("HEAD")) { // the ping of an idle connection
      exchange.sendResponseHeaders(200, -1);
      exchange.close();
      return;
    }
    byte[] body = exchange.getRequestBody().readAllBytes();
    requests.add(
        withoutRetryParameters(exchange.getRequestMethod() + " " + exchange.getRequestURI()));
    lastHeaders.clear();
    exchange
        .getRequestHeaders()
        .forEach((name, all) -> lastHeaders.put(name.toLowerCase(Locale.ROOT), all.getFirst()));
    String path = exchange.getRequestURI().getRawPath();
    String query = "&" + exchange.getRequestURI().getRawQuery();
    if (failures.containsKey(path)) {
      reply(exchange, failures.get(path), ScriptedServer.problemJson("failed", "It failed", ""));
    } else if (canned.status > 0) {
      reply(exchange, canned.status, canned.body);
    } else if (query.contains("&key64=")) {
      onKey(
          exchange,
          Base64.getUrlDecoder().decode(query.replaceAll(".*&key64=([^&]*).*", "$1")),
          body);
    } else if (path.startsWith("/kv/default/")) {
      onKey(exchange, decoded(path.substring("/kv/default/".length())), body);
    } else {
      reply(
          exchange,
          404,
          ScriptedServer.problemJson(
              "keyspace-not-found", "There is no such keyspace", "'default' always exists."));
    }
  }

  static String withoutRetryParameters(String request) {
    return request.replaceAll("[?&](writer|timeout)=[^&]*", "");
  }

  private void onKey(HttpExchange exchange, byte[] key, byte[] body) throws IOException {
    boolean exists = values.containsKey(key);
    boolean isPut = exchange.getRequestMethod().equals("PUT");
    String current = "\"" + versions.getOrDefault(key, version + 1) + "\"";
    exchange.getResponseHeaders().set("ETag", isPut ? "\"" + (version + 1) + "\"" : current);
    boolean matches = lastHeaders.getOrDefault("if-match", current).equals(current);
    if (exists && (lastHeaders.containsKey("if-none-match") || !matches)) {
      reply(
          exchange,
          412,
          ScriptedServer.problemJson("precondition-failed", "The key is not in that state", ""));
      return;
    }
    switch (exchange.getRequestMethod()) {
      case "PUT" -> {
        version++;
        versions.put(key, version);
        values.put(key, body);
        reply(exchange, exists ? 200 : 201, "");
      }
      case "PATCH" -> reply(exchange, exists ? 200 : 404, exists ? "" : notFound());
      case "DELETE" ->
          reply(exchange, values.remove(key) == null ? 404 : 204, exists ? "" : notFound());
      default -> {
        if (exists) {
          exchange.sendResponseHeaders(
              200, values.get(key).length == 0 ? -1 : values.get(key).length);
          exchange.getResponseBody().write(values.get(key));
          exchange.close();
        } else {
          reply(exchange, 404, notFound());
        }
      }
    }
  }

  private static String notFound() {
    return ScriptedServer.problemJson("key-not-found", "There is no such key", "");
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private static byte[] decoded(String path) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int i = 0; i < path.length(); i++) {
      if (path.charAt(i) == '%') {
        bytes.write(Integer.parseInt(path.substring(i + 1, i + 3), 16));
        i += 2;
      } else {
        bytes.write(path.charAt(i));
      }
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
