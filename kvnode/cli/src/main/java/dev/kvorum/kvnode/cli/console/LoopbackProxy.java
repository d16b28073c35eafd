package dev.kvorum.kvnode.cli.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * Listens on loopback, and decides which requests go on to a node. The secret is a bearer token and
 * no cookie, because browsers send a cookie to every port of a host.
 */
final class LoopbackProxy implements AutoCloseable {

  /** A browser opens six connections. */
  static final int IN_FLIGHT_MAX = 12;

  private static final String LOOPBACK = "127.0.0.1";
  private static final int SECRET_BYTES = 16;

  /** With any port, as a tunnel may have another. Other names may be DNS rebinding. */
  private static final Pattern HOST = Pattern.compile("(?i)(127\\.0\\.0\\.1|localhost)(:\\d+)?");

  /** No dot segments and no escapes: a proxy before the nodes could resolve them to /admin. */
  private static final Pattern FILE = Pattern.compile("/console(/\\w[\\w.-]*){0,8}/?");

  private static final Pattern API = Pattern.compile("/(admin|kv)/.*");
  private static final List<String> METHODS =
      List.of("GET", "HEAD", "PUT", "POST", "PATCH", "DELETE");

  private final String secret = newSecret();
  private final Semaphore places = new Semaphore(IN_FLIGHT_MAX);
  private final Upstream nodes;
  private final HttpServer server;

  LoopbackProxy(int port, Upstream nodes) throws IOException {
    this.nodes = nodes;
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), port), 0, "/", this::handle);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  /** The JDK reads these once, for all servers of the process. A connection has one thread. */
  static void limitConnections() {
    System.setProperty("jdk.httpserver.maxConnections", "64");
    System.setProperty("sun.net.httpserver.maxReqHeaderSize", "32768");
    System.setProperty("sun.net.httpserver.maxReqTime", "30");
    System.setProperty("sun.net.httpserver.maxRspTime", "300");
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  /** Browsers don't send the fragment, so it is in no log and no Referer. */
  String address() {
    return "http://%s:%d/console/#secret=%s"
        .formatted(LOOPBACK, server.getAddress().getPort(), secret);
  }

  /**
   * After an exception the exchange stays open: closing it would complete a body that is cut off.
   */
  private void handle(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
    String path = exchange.getRequestURI().getRawPath();
    String method = exchange.getRequestMethod();
    if (!HOST.matcher(header(exchange, "Host")).matches()) {
      ProxyProblem.CROSS_SITE.send(exchange, "Use 127.0.0.1 or localhost as the host.");
    } else if (FILE.matcher(path).matches() && Upstream.isRead(method)) {
      relay(exchange, path);
    } else if (!API.matcher(path).matches()) {
      ProxyProblem.PATH_NOT_FOUND.send(exchange, "Open the address that kv console has printed.");
    } else if (!hasSecret(exchange)) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
      ProxyProblem.CONSOLE_SECRET.send(exchange, "Open the address that kv console has printed.");
    } else if (!METHODS.contains(method)) {
      exchange.getResponseHeaders().set("Allow", String.join(", ", METHODS));
      ProxyProblem.METHOD_NOT_ALLOWED.send(exchange, "The header Allow lists the methods.");
    } else {
      String query = exchange.getRequestURI().getRawQuery();
      relay(exchange, query == null ? path : path + "?" + query);
    }
    exchange.close();
  }

  private void relay(HttpExchange exchange, String target) throws IOException {
    if (!places.tryAcquire()) {
      ProxyProblem.BUSY.send(
          exchange, "Nothing was done. It passes on " + IN_FLIGHT_MAX + " requests at a time.");
      return;
    }
    try {
      new Relay(exchange).passOn(target, nodes);
    } finally {
      places.release();
    }
  }

  private boolean hasSecret(HttpExchange exchange) {
    return MessageDigest.isEqual(
        ("Bearer " + secret).getBytes(StandardCharsets.UTF_8),
        header(exchange, "Authorization").getBytes(StandardCharsets.UTF_8));
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  private static String newSecret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
