package dev.kvorum.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server that reads a request's head, sends a scripted response byte for byte, and closes the
 * connection: for responses that no correct server sends. Each connection gets the next script; the
 * last one is repeated.
 */
public final class ScriptedServer implements AutoCloseable {

  private final ServerSocket socket;
  private final UnaryOperator<String> answers;
  public final AtomicInteger requests = new AtomicInteger();

  public ScriptedServer(String... scripts) throws IOException {
    this(0, inTurn(scripts));
  }

  /**
   * @param port 0 for any
   * @param answers returns the response to the head of a request
   */
  public ScriptedServer(int port, UnaryOperator<String> answers) throws IOException {
    this.answers = answers;
    this.socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    var thread = new Thread(this::serve, "scripted-server");
    thread.setDaemon(true);
    thread.start();
  }

  public static UnaryOperator<String> inTurn(String... scripts) {
    var next = new AtomicInteger();
    return head -> scripts[Math.min(next.getAndIncrement(), scripts.length - 1)];
  }

  /** A whole response. */
  public static String response(int status, String body, String... headers) {
    return "HTTP/1.1 %d X\r\n%sConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(
            status,
            Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()),
            body.length(),
            body);
  }

  /** A node's error, whose title is its type. */
  public static String problem(int status, String type) {
    return response(status, problemJson(type, type, ""));
  }

  public static String problemJson(String slug, String title, String detail) {
    return "{\"type\":\"urn:kvorum:problem:"
        + slug
        + "\",\"title\":\""
        + title
        + "\",\"detail\":\""
        + detail
        + "\"}";
  }

  public String url() {
    return "http://127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    while (!socket.isClosed()) {
      try (Socket client = socket.accept()) {
        InputStream in = client.getInputStream();
        String head = readHead(in);
        while (in.available() > 0) {
          in.read();
        }
        String script = answers.apply(head);
        requests.incrementAndGet();
        client.getOutputStream().write(script.getBytes(StandardCharsets.ISO_8859_1));
      } catch (IOException ended) {
        // The next client, or the end of the test.
      }
    }
  }

  public static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("the client has gone");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
