package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.system.ListenPort;
import dev.kvorum.kvnode.system.OptionalThreads;
import dev.kvorum.kvnode.system.ShortageWarning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Accepts connections, and reads those that {@link InboundHandshakes} admits, on a thread each. */
final class PeerAcceptor {

  private static final System.Logger LOG = System.getLogger(PeerAcceptor.class.getName());

  /** The time between two tries to accept while files or threads are short. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The other nodes that this one knows. */
  interface Neighbours {

    /** Whether this node connects to the other one. */
    boolean isKnown(long node);

    /**
     * A connection that was admitted under this identity says that the node listens at this
     * address. The sender may be anybody.
     */
    void heard(PeerIdentity node, PeerAddress address);
  }

  private final LocalNode local;
  private final InboundHandshakes inboundHandshakes;
  private final RequestHandler handler;
  private final RequestHandler oneShotHandler;
  private final Neighbours neighbours;
  private final UnknownConnections unknownConnections;
  private final ServerSocketChannel server;
  private final ShortageWarning warning = new ShortageWarning();
  private final Set<SocketChannel> channels = ConcurrentHashMap.newKeySet();

  /** With those that a renewal has replaced, and that still send replies. */
  private final Set<AcceptedLane> lanes = ConcurrentHashMap.newKeySet();

  private volatile boolean finishing;

  /** Counts the calls of {@link #forget}. */
  private final AtomicLong forgettings = new AtomicLong();

  /** By node, the number of its latest {@link #forget}. Removed nodes need none. */
  private final Map<Long, Long> forgotten = new ConcurrentHashMap<>();

  /**
   * @param oneShotHandler serves nodes that may not be members
   */
  PeerAcceptor(
      PeerAddress bind,
      LocalNode local,
      RequestHandler handler,
      RequestHandler oneShotHandler,
      Neighbours neighbours) {
    this.local = local;
    this.inboundHandshakes = new InboundHandshakes(local);
    this.handler = handler;
    this.oneShotHandler = oneShotHandler;
    this.neighbours = neighbours;
    this.unknownConnections = new UnknownConnections(local.limits().connections());
    this.server = new ListenPort("peer-port", bind.host(), bind.port()).open();
  }

  int port() {
    return server.socket().getLocalPort();
  }

  InboundHandshakes handshakes() {
    return inboundHandshakes;
  }

  /** Runs until closed. */
  void acceptAll() {
    try {
      while (server.isOpen()) {
        if (unknownConnections.awaitRoom(PAUSE) && !tryAccept()) {
          unknownConnections.evictAll().forEach(inboundHandshakes::closeToMakeRoom);
          Thread.sleep(PAUSE);
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }

  /** Returns false if the process lacks a file or a thread for the next connection. */
  private boolean tryAccept() {
    SocketChannel channel;
    try {
      channel = server.accept();
    } catch (IOException e) {
      if (finishing) {
        return true;
      }
      if (!server.isOpen()) {
        throw new UncheckedIOException("the peer port has closed", e);
      }
      warning.log(() -> "the peer port can't accept connections for now: " + e.getMessage());
      return false;
    }
    channels.add(channel);
    unknownConnections.enter(channel).ifPresent(inboundHandshakes::closeToMakeRoom);
    if (OptionalThreads.tryStart("peer-in-" + channel.socket().getPort(), () -> serve(channel))) {
      return true;
    }
    Connection.closeQuietly(channel);
    remove(channel);
    return false;
  }

  /** Accepts no more connections and requests, but still writes the replies to earlier ones. */
  void finish() {
    finishing = true;
    try {
      server.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, () -> "closing the peer port failed because=\"" + e + "\"");
    }
    lanes.forEach(AcceptedLane::finish);
  }

  /** Closes all connections from a node, which may connect again. */
  void forget(long node) {
    forgotten.put(node, forgettings.incrementAndGet());
    forgotten.keySet().removeIf(local::isRemoved);
    lanes.stream().filter(lane -> lane.hello().self().node() == node).forEach(AcceptedLane::close);
  }

  /** Closes connections with TLS that were not renewed, as their certificates are unchecked. */
  void closeExpired(long nowNanos) {
    long ageMax = 2 * local.limits().renewal().toNanos();
    lanes.stream()
        .filter(lane -> lane.hasTls() && lane.ageNanos(nowNanos) > ageMax)
        .forEach(AcceptedLane::close);
  }

  /** Closes all connections from other nodes: a suspended node accepts nothing from them. */
  void suspend() {
    lanes.forEach(AcceptedLane::close);
  }

  /** Closes all connections from nodes whose version is too old by now. */
  void closeOldLevels() {
    lanes.stream()
        .filter(lane -> !local.isSufficient(lane.hello().level()))
        .forEach(AcceptedLane::close);
  }

  boolean isIdle() {
    return channels.isEmpty();
  }

  void close() {
    lanes.forEach(AcceptedLane::close);
    channels.forEach(Connection::closeQuietly);
  }

  private void serve(SocketChannel socket) {
    try (socket) {
      long begun = forgettings.get();
      Optional<PeerChannel> channel = inboundHandshakes.open(socket);
      if (channel.isPresent()) {
        serve(channel.get(), begun);
      }
    } catch (IOException e) {
      LOG.log(
          Level.DEBUG,
          () -> InboundHandshakes.line("peer connection ended", socket.socket(), e.toString()));
    } finally {
      remove(socket);
    }
  }

  private void remove(SocketChannel socket) {
    channels.remove(socket);
    unknownConnections.leave(socket);
  }

  private void serve(PeerChannel channel, long begun) throws IOException {
    Optional<Hello> admitted = inboundHandshakes.handshake(channel);
    if (admitted.isPresent()) {
      switch (admitted.get().purpose()) {
        case ONE_SHOT -> serveOneShot(channel, admitted.get());
        case SWIFT, BULK, SWIFT_RENEWAL, BULK_RENEWAL -> lane(channel, admitted.get(), begun);
        case PROBE -> {} // answered by the handshake
      }
    }
  }

  /** A suspended node serves no request: its handshake has said whether it admits the other. */
  private void serveOneShot(PeerChannel channel, Hello hello) throws IOException {
    if (!local.membership().isSuspended()) {
      OneShotConnection.serve(channel, hello, oneShotHandler, local.limits());
    }
  }

  /**
   * @param begun how often {@link #forget} was called before the handshake
   */
  private void lane(PeerChannel channel, Hello hello, long begun) throws IOException {
    if (neighbours.isKnown(hello.self().node())) {
      unknownConnections.leave(channel.socket().getChannel());
    }
    tell(channel, hello);
    var sendQueue = local.newQueue(local.limits().valueBytes());
    var connection = new Connection(channel, sendQueue, local.counters());
    var lane = new AcceptedLane(hello, connection, local, handler);
    List<AcceptedLane> former = add(lane);
    if (finishing) {
      lane.finish();
    } else if (local.membership().isSuspended()
        || !local.isSufficient(hello.level())
        || local.isRemoved(hello.self().node())
        || forgotten.getOrDefault(hello.self().node(), 0L) > begun) {
      lane.close(); // the state that the handshake checked has changed
    }
    try {
      OptionalThreads.start(Thread.currentThread().getName() + "-replies", lane::write);
      former.forEach(lane::takeOverFrom);
      lane.read();
    } catch (RefusedException e) {
      inboundHandshakes.refusedBy(hello.self().node(), channel, e.refusal());
    } catch (ProtocolException e) {
      local.counters().protocolErrors.increment();
      LOG.log(
          Level.WARNING,
          () ->
              InboundHandshakes.line(
                  "peer sent invalid data", channel.socket(), String.valueOf(e.getMessage())));
    } finally {
      lanes.remove(lane);
      lane.close();
    }
  }

  /** Returns the earlier connections of the same lane that are still open. */
  private synchronized List<AcceptedLane> add(AcceptedLane lane) {
    List<AcceptedLane> former = lanes.stream().filter(lane::isSameLane).toList();
    lanes.add(lane);
    return former;
  }

  /** Reports the dialing node's address, which finds a moved node faster than discovery. */
  private void tell(PeerChannel channel, Hello hello) {
    hello
        .listeningFrom(channel.remoteHost())
        .ifPresent(address -> neighbours.heard(hello.self(), address));
  }
}
