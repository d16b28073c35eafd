package dev.kvorum.operator.e2e;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Passes HTTP connections on to a server, and can hold chosen requests back. That keeps a client in
 * one phase of its work until the test has killed it.
 */
final class StallingProxy implements AutoCloseable {

  private static final int BACKLOG = 50;

  private final ServerSocket listener;
  private final InetSocketAddress server;
  private volatile Optional<Pattern> stalled = Optional.empty();
  private volatile boolean hasStalled;

  StallingProxy(InetAddress address, InetSocketAddress server) throws IOException {
    this.server = server;
    listener = new ServerSocket(0, BACKLOG, address);
    Thread.startVirtualThread(this::accept);
  }

  String url() {
    return "http://%s:%d"
        .formatted(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
  }

  /** Requests whose first line begins with this pattern never reach the server. */
  void stall(String requestLine) {
    hasStalled = false;
    stalled = Optional.of(Pattern.compile(requestLine));
  }

  void awaitStall() {
    Await.until(
        "a client sends " + stalled.orElseThrow(),
        Await.LONG,
        () -> hasStalled ? Optional.empty() : Optional.of("none has"));
  }

  void passAll() {
    stalled = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> forward(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void forward(Socket client) {
    try (client;
        var upstream = new Socket(server.getAddress(), server.getPort())) {
      Thread.startVirtualThread(() -> copyAnswers(upstream, client));
      InputStream requests = client.getInputStream();
      byte[] bytes = new byte[64 << 10];
      for (int length = requests.read(bytes); length > 0; length = requests.read(bytes)) {
        String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
        if (stalled.filter(pattern -> pattern.matcher(text).lookingAt()).isPresent()) {
          hasStalled = true;
          requests.transferTo(OutputStream.nullOutputStream());
          return;
        }
        upstream.getOutputStream().write(bytes, 0, length);
      }
    } catch (IOException broken) {
      // The client was killed, or sees its connection end.
    }
  }

  private static void copyAnswers(Socket upstream, Socket client) {
    try (client) {
      upstream.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException broken) {
      // The other direction has closed both sockets.
    }
  }
}
