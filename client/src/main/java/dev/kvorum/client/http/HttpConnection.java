package dev.kvorum.client.http;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * One connection, used by one thread: it sends a request, reads its response to the end, then takes
 * the next request. It never repeats one.
 */
final class HttpConnection implements Closeable {

  private static final int CONTINUES_BELOW = 200;

  private final Endpoint endpoint;
  private final Socket socket;
  private final SocketInput input;

  private HttpConnection(Endpoint endpoint, Socket socket) throws IOException {
    this.endpoint = endpoint;
    this.socket = socket;
    this.input = new SocketInput(socket.getInputStream());
  }

  /**
   * @param timeout for the connection, and then for each wait for bytes
   */
  static HttpConnection open(Endpoint endpoint, Duration timeout) throws ConnectFailedException {
    return open(endpoint, timeout, 0);
  }

  /**
   * @param turn with which of the host's addresses to begin: a headless Service has one for each
   *     node
   */
  static HttpConnection open(Endpoint endpoint, Duration timeout, int turn)
      throws ConnectFailedException {
    try {
      Socket socket = connect(endpoint, turn, System.nanoTime() + timeout.toNanos());
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
      return new HttpConnection(endpoint, secured(endpoint, socket));
    } catch (IOException failed) {
      throw new ConnectFailedException(endpoint, failed);
    }
  }

  private static Socket secured(Endpoint endpoint, Socket socket) throws IOException {
    try {
      return endpoint.isSecure()
          ? endpoint.tls().orElseThrow().connect(socket, endpoint.host())
          : socket;
    } catch (IOException failed) {
      closeQuietly(socket);
      throw failed;
    }
  }

  /**
   * A name may have several addresses, and some may not answer: each gets its share of the timeout.
   */
  private static Socket connect(Endpoint endpoint, int turn, long deadlineNanos)
      throws IOException {
    InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
    for (int tried = 0; ; tried++) {
      Duration share =
          Duration.ofNanos(deadlineNanos - System.nanoTime()).dividedBy(addresses.length - tried);
      Socket socket = new Socket();
      try {
        socket.connect(
            new InetSocketAddress(addresses[(turn + tried) % addresses.length], endpoint.port()),
            (int) Math.max(1, Math.min(share.toMillis(), Integer.MAX_VALUE)));
        return socket;
      } catch (IOException failed) {
        closeQuietly(socket);
        if (tried == addresses.length - 1) {
          throw failed;
        }
      }
    }
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** The body of the last response must have been read. */
  Response exchange(Request request) throws NoResponseException {
    try {
      socket.getOutputStream().write(request.bytesFor(endpoint));
      ResponseHead head = input.readHead();
      while (head.status() < CONTINUES_BELOW) {
        head = input.readHead();
      }
      return new Response(endpoint, request, head, ResponseBody.of(request.method(), head, input));
    } catch (IOException broken) {
      throw new NoResponseException(endpoint, broken);
    }
  }

  /** Whether another request may follow the answer. */
  boolean reusableAfter(Response response) {
    return response.leavesConnectionUsable();
  }

  @Override
  public void close() {
    closeQuietly(socket);
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException alreadyGone) {
      // The response was read, or its absence was reported.
    }
  }
}
