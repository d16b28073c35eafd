package dev.kvorum.kvnode.cli.bench;

import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * One connection to one endpoint, with one request at a time. When it is lost, the request under
 * way counts as failed, and the next one opens it again. It never blocks: its {@link EventLoop}
 * calls it when its socket is ready.
 */
final class BenchConnection {

  /**
   * Between attempts to connect to a node that is down: a busy loop would take processor time from
   * the connections that work.
   */
  private static final long RECONNECT_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  private final Endpoint endpoint;
  private final RequestSource requestSource;
  private final BenchStats benchStats;
  private final Map<BenchOperation, RequestTemplate> templates =
      new EnumMap<>(BenchOperation.class);
  private final ResponseParser responseParser = new ResponseParser();
  private Optional<SelectionKey> connection = Optional.empty();
  private Optional<BenchSocket> socket = Optional.empty();
  private Optional<BenchRequest> inFlight = Optional.empty();

  /** Addresses of the endpoint's name that the current attempt to connect has not tried yet. */
  private final Deque<InetAddress> untried = new ArrayDeque<>();

  private ByteBuffer[] request = {};
  private long sentNanos;
  private long notBeforeNanos = System.nanoTime();

  BenchConnection(
      Endpoint endpoint,
      BenchPlan.Load load,
      ByteBuffer value,
      RequestSource requestSource,
      BenchStats benchStats) {
    this.endpoint = endpoint;
    this.requestSource = requestSource;
    this.benchStats = benchStats;
    templates.put(BenchOperation.PUT, RequestTemplate.put(load, endpoint, value));
    templates.put(BenchOperation.GET, RequestTemplate.get(load, endpoint));
  }

  RequestSource requestSource() {
    return requestSource;
  }

  boolean isFree() {
    return inFlight.isEmpty();
  }

  /** No request should begin before this time. */
  long notBeforeNanos() {
    return notBeforeNanos;
  }

  void begin(BenchRequest next, Selector selector) {
    inFlight = Optional.of(next);
    request = Objects.requireNonNull(templates.get(next.operation())).forKey(next.key());
    sentNanos = System.nanoTime();
    try {
      if (connection.isEmpty()) {
        connect(selector);
      } else {
        send();
      }
    } catch (IOException broken) {
      fail(broken);
    }
  }

  /**
   * Goes on after its socket has become ready.
   *
   * @param now when the socket was seen to be ready
   */
  void ready(long now) {
    SelectionKey key = connection.orElseThrow();
    try {
      if (key.isConnectable()) {
        finishConnect();
      } else if (key.isWritable() || socket.orElseThrow().awaitsHandshake()) {
        send();
      } else if (socket.orElseThrow().read(responseParser)) {
        finish(now);
      }
    } catch (IOException broken) {
      fail(broken);
    }
  }

  /** Fails a request that has waited for too long. */
  void expire(long now, Duration timeout) {
    if (inFlight.isPresent() && now - sentNanos > timeout.toNanos()) {
      fail(NoResponseException.Kind.LATE.description());
    }
  }

  void close() {
    connection.ifPresent(
        key -> {
          try {
            key.channel().close();
          } catch (IOException alreadyGone) {
            // The request under way has been counted already.
          }
        });
    connection = Optional.empty();
    responseParser.reset();
  }

  private void connect(Selector selector) throws IOException {
    try {
      untried.clear();
      untried.addAll(List.of(InetAddress.getAllByName(endpoint.host())));
    } catch (UnknownHostException e) {
      noConnection();
      return;
    }
    connectToNext(selector);
  }

  private void connectToNext(Selector selector) throws IOException {
    SocketChannel channel = SocketChannel.open();
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT, this);
    connection = Optional.of(key);
    socket = Optional.of(new BenchSocket(channel, endpoint));
    try {
      if (channel.connect(new InetSocketAddress(untried.removeFirst(), endpoint.port()))) {
        send();
      }
    } catch (IOException refused) {
      refused(selector);
    }
  }

  private void finishConnect() throws IOException {
    SelectionKey key = connection.orElseThrow();
    try {
      ((SocketChannel) key.channel()).finishConnect();
    } catch (IOException refused) {
      refused(key.selector());
      return;
    }
    send();
  }

  private void refused(Selector selector) throws IOException {
    if (untried.isEmpty()) {
      noConnection();
    } else {
      close();
      connectToNext(selector);
    }
  }

  private void noConnection() {
    fail("no connection to " + endpoint.authority());
    notBeforeNanos = System.nanoTime() + RECONNECT_PAUSE_NANOS;
  }

  /** Writes as much as the socket takes; the rest follows when it takes more. */
  private void send() throws IOException {
    SelectionKey key = connection.orElseThrow();
    BenchSocket open = socket.orElseThrow();
    int waitsFor =
        open.continueHandshake() || open.write(request)
            ? SelectionKey.OP_READ
            : SelectionKey.OP_WRITE;
    if (key.interestOps() != waitsFor) {
      key.interestOps(waitsFor);
    }
  }

  private void finish(long now) throws IOException {
    BenchRequest done = inFlight.orElseThrow(() -> new IOException("a response without a request"));
    Optional<ProblemDetail> problem = done.operation().problemIn(responseParser);
    if (problem.isEmpty()) {
      benchStats.done(done.operation(), done.startNanos(), now);
    } else {
      benchStats.failed(RequestTemplate.withoutKey(problem.get().summary()));
    }
    inFlight = Optional.empty();
    if (!responseParser.leavesConnectionUsable()) {
      close();
    }
  }

  private void fail(IOException broken) {
    if (broken instanceof ProtocolException) {
      fail(RequestTemplate.withoutKey(String.valueOf(broken.getMessage())));
      return;
    }
    fail(
        (broken instanceof EOFException
                ? NoResponseException.Kind.CLOSED
                : NoResponseException.Kind.BROKEN)
            .description());
  }

  /**
   * A connection that is closed while no request is under way is no failure: the next request opens
   * it again.
   */
  private void fail(String kind) {
    inFlight.ifPresent(lost -> benchStats.failed(kind));
    inFlight = Optional.empty();
    close();
  }
}
