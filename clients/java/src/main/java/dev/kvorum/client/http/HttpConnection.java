package dev.kvorum.client.http;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * One connection, used by one thread: it sends a request, reads its response to the end, then takes
 * the next request. It never repeats one.
 */
public final class HttpConnection implements Closeable {
  /** A connection that has been idle for so long gets a {@link #ping} before its next request. */
  public static final long PING_AFTER_NANOS = 1_000_000_000;

  /** It leaves the request the time to succeed over a new connection within a second. */
  public static final long PING_NANOS_MAX = 500_000_000;

  private static final int CONTINUES_BELOW = 200;

  private final Endpoint endpoint;
  private final TimedSocket socket;
  private final SocketInput input;
  private long answeredAtNanos = System.nanoTime();

  private HttpConnection(Endpoint endpoint, TimedSocket socket) {
    this.endpoint = endpoint;
    this.socket = socket;
    this.input = new SocketInput(socket);
  }

  /**
   * @param timeout for the connection, and then for each wait for bytes
   * @param turn with which of the host's addresses to begin: a headless Service has one for each
   *     node
   */
  public static HttpConnection open(Endpoint endpoint, Duration timeout, int turn)
      throws ConnectFailedException {
    try {
      return over(
          connectToAny(endpoint, turn, System.nanoTime() + timeout.toNanos()), endpoint, timeout);
    } catch (IOException failed) {
      throw new ConnectFailedException(endpoint, failed);
    }
  }

  /** Connects to one address of the endpoint. */
  public static HttpConnection open(Endpoint endpoint, InetSocketAddress address, Duration timeout)
      throws ConnectFailedException {
    try {
      return over(connect(address, timeout), endpoint, timeout);
    } catch (IOException failed) {
      throw new ConnectFailedException(endpoint, failed);
    }
  }

  private static HttpConnection over(Socket tcp, Endpoint endpoint, Duration timeout)
      throws IOException {
    try {
      tcp.setTcpNoDelay(true);
      tcp.setSoTimeout(millis(timeout));
      Socket socket =
          endpoint.isSecure() ? endpoint.tls().orElseThrow().connect(tcp, endpoint.host()) : tcp;
      return new HttpConnection(endpoint, new TimedSocket(tcp, socket, timeout));
    } catch (IOException failed) {
      TimedSocket.closeQuietly(tcp);
      throw failed;
    }
  }

  /**
   * A name may have several addresses, and some may not answer: each gets its share of the timeout.
   */
  private static Socket connectToAny(Endpoint endpoint, int turn, long deadlineNanos)
      throws IOException {
    InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
    for (int tried = 0; ; tried++) {
      try {
        return connect(
            new InetSocketAddress(addresses[(turn + tried) % addresses.length], endpoint.port()),
            Duration.ofNanos(deadlineNanos - System.nanoTime())
                .dividedBy(addresses.length - tried));
      } catch (IOException failed) {
        if (tried == addresses.length - 1) {
          throw failed;
        }
      }
    }
  }

  private static Socket connect(InetSocketAddress address, Duration timeout) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(address, millis(timeout));
      return socket;
    } catch (IOException failed) {
      TimedSocket.closeQuietly(socket);
      throw failed;
    }
  }

  /** At least 1: to a socket, 0 means no limit. */
  private static int millis(Duration timeout) {
    return (int) Math.max(1, Math.min(timeout.toMillis(), Integer.MAX_VALUE));
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /** From now on, sending and reading fail after this time without progress. */
  public void limit(Duration silence) {
    socket.limit(silence);
  }

  /** The same, and they fail at the deadline, a time of {@link System#nanoTime}. */
  public void limit(Duration silence, long deadlineNanos) {
    socket.limit(silence, deadlineNanos);
  }

  /** The body of the last response must have been read. */
  public Response exchange(Request request) throws NoResponseException {
    try {
      socket.write(request.bytesFor(endpoint));
      ResponseHead head = input.readHead();
      while (head.status() < CONTINUES_BELOW) {
        head = input.readHead();
      }
      answeredAtNanos = System.nanoTime();
      return new Response(this, request, head, ResponseBody.of(request.method(), head, input));
    } catch (IOException broken) {
      throw new NoResponseException(endpoint, broken);
    }
  }

  /** Whether another request may follow the answer. */
  public boolean reusableAfter(Response response) {
    return response.leavesConnectionUsable();
  }

  /**
   * Whether the other side has neither closed this idle connection nor sent anything. Takes a
   * millisecond, and replaces the limits.
   */
  public boolean probe() {
    try {
      socket.limit(Duration.ZERO);
      socket.read();
      return false;
    } catch (IOException silentOrBroken) {
      return silentOrBroken instanceof SocketTimeoutException;
    }
  }

  /**
   * Whether the other side answers over this idle connection. Only a request can tell: a NAT or a
   * load balancer forgets connections without closing them. Any status will do.
   */
  public boolean ping() {
    Duration silence = socket.silence();
    try {
      limit(Duration.ofNanos(PING_NANOS_MAX));
      return reusableAfter(exchange(Request.of("HEAD", "/health/live")));
    } catch (NoResponseException lost) {
      return false;
    } finally {
      limit(silence);
    }
  }

  /** Whether it has had an answer just now, or has one to a {@link #ping}. */
  public boolean isAlive() {
    return System.nanoTime() - answeredAtNanos < PING_AFTER_NANOS || ping();
  }

  /** Closes without blocking. Any thread may call it; a blocked read or send then fails. */
  public void abort() {
    socket.abort();
  }

  @Override
  public void close() {
    socket.close();
  }
}
