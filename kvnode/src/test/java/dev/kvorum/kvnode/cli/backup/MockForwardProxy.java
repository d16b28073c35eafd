package dev.kvorum.kvnode.cli.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP proxy that leads to one port on loopback, whichever host a client asks for. */
final class MockForwardProxy implements AutoCloseable {

  /** The head of the first request of each connection. */
  final List<String> heads = new CopyOnWriteArrayList<>();

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
  private final int serverPort;
  private final String authorization;

  /**
   * @param authorization that clients must send; may be empty
   */
  MockForwardProxy(int serverPort, String authorization) throws IOException {
    this.serverPort = serverPort;
    this.authorization = authorization;
    Thread.startVirtualThread(this::serve);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void serve() {
    try (Socket client = listener.accept()) {
      Thread.startVirtualThread(this::serve);
      String head = FaultyProxy.head(client.getInputStream());
      heads.add(head);
      if (!head.contains(authorization)) {
        send(
            client,
            "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
        return;
      }
      try (var server = new Socket(listener.getInetAddress(), serverPort)) {
        if (head.startsWith("CONNECT ")) {
          send(client, "HTTP/1.1 200 OK\r\n\r\n");
        } else {
          send(server, head);
        }
        Thread.startVirtualThread(() -> copy(client, server));
        copy(server, client);
      }
    } catch (IOException e) {
      // The client sees a broken connection, or the proxy is closed.
    }
  }

  private static void send(Socket to, String text) throws IOException {
    to.getOutputStream().write(text.getBytes());
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // The other direction has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
