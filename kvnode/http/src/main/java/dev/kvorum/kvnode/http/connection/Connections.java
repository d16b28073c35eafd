package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.admission.ConnectionMemory;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.TimeAway;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.RefusedRequests;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.route.CarrierThreads;
import dev.kvorum.kvnode.system.ShortageWarning;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.webserver.ConnectionContext;
import io.helidon.webserver.http1.Http1Config;
import io.helidon.webserver.http1.Http1ConnectionSelector;
import io.helidon.webserver.spi.ServerConnection;
import io.helidon.webserver.spi.ServerConnectionSelector;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** All connections of one listener, and the number of requests in flight. */
public final class Connections implements ServerConnectionSelector {

  /** A client is given up after it was found stalled in so many checks. */
  private static final int STALL_CHECKS_MAX = 8;

  /** A connection in a spare place must send its request soon. */
  private static final ClientStallTimer.WaitLimits SPARE_LIMITS =
      new ClientStallTimer.WaitLimits(2, STALL_CHECKS_MAX);

  /** The time between two calls of {@link #freeSparePlaces}. */
  public static final Duration SPARE_CHECK_INTERVAL = Duration.ofMillis(250);

  private final ConnectionMemory memory;
  private final RefusedRequests refusals;
  private final Runnable onRefused;
  private final TimeAway away;
  private final ServerConnectionSelector http1 = http1();
  private final HttpLimits.Timeouts timeouts;
  private final Function<HelidonSocket, ClientSocket> sockets;
  private final ClientStallTimer.WaitLimits waitLimits;
  private final ShortageWarning fullWarning = new ShortageWarning();
  private final AcceptQueue acceptQueue = new AcceptQueue();
  private final Set<TrackedConnection> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private final AtomicInteger slowCutOff = new AtomicInteger();
  private final AtomicInteger resting = new AtomicInteger();
  private final TransferPace transfers =
      new TransferPace(
          Runtime.getRuntime().availableProcessors(),
          TransferPace.IN_LINE_MAX,
          CarrierThreads::queuedThreads,
          Clock.SYSTEM);
  private volatile boolean draining;
  private volatile boolean closed;
  private long closedOutdatedNanos = System.nanoTime();

  /**
   * The number of checks so far: the clock for {@link ClientStallTimer}, which stops while the
   * whole process is paused. Otherwise all clients are given up after a long pause, although their
   * bytes have arrived.
   */
  private volatile long stallChecks;

  /**
   * @param sockets adds TLS to a socket, or nothing
   */
  public Connections(
      HttpLimits.Timeouts timeouts,
      Function<HelidonSocket, ClientSocket> sockets,
      ConnectionMemory memory,
      RefusedRequests refusals,
      Runnable onRefused,
      TimeAway away) {
    this.away = away;
    this.onRefused = onRefused;
    this.memory = memory;
    this.refusals = refusals;
    this.sockets = sockets;
    this.timeouts = timeouts;
    waitLimits =
        new ClientStallTimer.WaitLimits(
            timeouts.idleConnection().dividedBy(stallCheckInterval()), STALL_CHECKS_MAX);
  }

  @Override
  public ServerConnection connection(ConnectionContext context) {
    long arrivalNanos = acceptQueue.accept(System.nanoTime());
    ConnectionMemory.Place place = memory.take(timeouts.stalledClient());
    if (place.kind() != ConnectionMemory.Kind.LASTING) {
      fullWarning.log(
          () ->
              "port %d is full with %d connections, so new ones are closed after one response: look for a client that leaks connections"
                  .formatted(context.localPeer().port(), open.size()));
    }
    if (!memory.hasSparePlace()) {
      acceptQueue.filled(System.nanoTime());
    }
    var wait =
        new ClientStallTimer(
            () -> stallChecks, () -> place.isLasting() ? waitLimits : SPARE_LIMITS);
    ClientSocket socket = sockets.apply(context.serverSocket());
    Runnable refuse = () -> refuse(context, socket);
    var watched = TrackedContext.of(context, socket, wait, place, refuse);
    return new TrackedConnection(
        this,
        http1.connection(watched),
        watched.requests(),
        wait,
        socket,
        place,
        refuse,
        arrivalNanos);
  }

  private void refuse(ConnectionContext context, ClientSocket socket) {
    Problem problem = Problem.busy(Limit.CONNECTIONS);
    refusals.add(problem, "port " + context.localPeer().port(), context.remotePeer().address());
    onRefused.run();
    socket.refuse(problem);
  }

  /** From now on each response closes its connection, with {@code Connection: close}. */
  public void drain() {
    draining = true;
  }

  /** From now on new connections are refused. Helidon's stop closes the idle ones. */
  public void close() {
    drain();
    closed = true;
  }

  /** The time between two calls of {@link #closeStalled}. */
  public Duration stallCheckInterval() {
    return timeouts.stalledClient().dividedBy(STALL_CHECKS_MAX);
  }

  /**
   * Closes connections whose clients have sent or taken too little for too long, and returns how
   * many requests that ended; for one thread. Otherwise clients that send half a request, or don't
   * read the response, use up all requests in flight, and the port refuses everybody else for good.
   */
  public long closeStalled() {
    stallChecks = stallChecks + 1;
    return open.stream().filter(TrackedConnection::closeIfStalled).count()
        + slowCutOff.getAndSet(0);
  }

  /**
   * Cuts off the slow and the silent clients in spare places while none is free. A connection that
   * waits for one can't do that itself: it may not even be accepted yet.
   */
  public void freeSparePlaces() {
    if (memory.hasSparePlace()) {
      acceptQueue.hasRoom();
    } else {
      open.stream().filter(connection -> !connection.isLasting()).forEach(Connections::endIfSlow);
    }
  }

  private static void endIfSlow(TrackedConnection connection) {
    if (connection.idle()) {
      connection.closeIfSilent();
    } else {
      var _ = connection.cutOffIfSlow();
    }
  }

  /**
   * Ends the connections from before a long absence once the node takes writes again. Otherwise a
   * client's next write on an idle one would be refused, hours later. For one thread.
   */
  public void closeOutdated() {
    long now = System.nanoTime();
    if (away.dropsWritesOf(closedOutdatedNanos) && !away.dropsAllWrites()) {
      closedOutdatedNanos = now;
      open.stream().filter(this::isOutdated).forEach(connection -> connection.close(false));
    }
  }

  /** Whether the node refuses all writes on this connection. */
  boolean isOutdated(TrackedConnection connection) {
    return away.dropsWritesOf(connection.connectedNanos().orElseThrow());
  }

  /** Interrupts the requests in flight. */
  public void cutOff() {
    open.forEach(connection -> connection.close(true));
  }

  boolean draining() {
    return draining;
  }

  public int inFlight() {
    return inFlight.get();
  }

  /** Those in flight that are no watches, and wait for no key. */
  public int requests() {
    return inFlight.get() - watches.get();
  }

  void watchBegan() {
    watches.incrementAndGet();
  }

  void watchEnded() {
    watches.decrementAndGet();
  }

  AtomicInteger resting() {
    return resting;
  }

  TransferPace transfers() {
    return transfers;
  }

  void slowClientCutOff() {
    slowCutOff.incrementAndGet();
  }

  public int open() {
    return open.size();
  }

  /** Returns false if the listener is closed; nothing has been read from the connection then. */
  boolean opened(TrackedConnection connection) {
    open.add(connection);
    if (closed) {
      open.remove(connection);
      return false;
    }
    return true;
  }

  void closed(TrackedConnection connection) {
    open.remove(connection);
  }

  void requestBegan() {
    inFlight.incrementAndGet();
  }

  void requestEnded() {
    inFlight.decrementAndGet();
  }

  private static ServerConnectionSelector http1() {
    var config =
        Http1Config.builder()
            .maxPrologueLength(HttpLimits.REQUEST_LINE_BYTES_MAX)
            .maxHeadersSize(HttpLimits.HEADER_BYTES_MAX)
            .sendKeepAliveHeader(false) // HTTP/1.1 keeps alive unless told otherwise
            .validatePath(false) // Percent is stricter than URI.create and explains the error;
            .validatePrologue(false) // so is QueryParameters
            .addReceiveListener(new RequestListener())
            .addSendListener(new ContentLengthFilter())
            .build();
    return Http1ConnectionSelector.builder().config(config).build();
  }

  @Override
  public int bytesToIdentifyConnection() {
    return http1.bytesToIdentifyConnection();
  }

  @Override
  public Support supports(BufferData data) {
    return http1.supports(data);
  }

  @Override
  public Set<String> supportedApplicationProtocols() {
    return http1.supportedApplicationProtocols();
  }
}
