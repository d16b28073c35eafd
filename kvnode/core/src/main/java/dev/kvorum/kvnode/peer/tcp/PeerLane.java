package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.LaneState;
import dev.kvorum.kvnode.peer.PeerAddress;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerLimits;
import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.system.OptionalThreads;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Maintains one connection to one node: dials, writes until it ends, and dials again. Its thread is
 * the lane's writer.
 *
 * <p>Without a connection nothing is queued: Raft resends its messages, and a request may go to
 * another node.
 *
 * <p>A connection with TLS is replaced at intervals, the new one first (safety rule S4).
 */
final class PeerLane implements Runnable {

  private static final System.Logger LOG = System.getLogger(PeerLane.class.getName());

  private static final String SUSPENDED = "this node may not take part";
  private static final String NO_REPLY = "the lane was renewed, and no reply came";
  private static final String OLD_LEVEL = "the other node doesn't know the cluster's feature level";

  /** With the default, a failed renewal is tried again each hour. */
  private static final int RENEWAL_TRIES = 24;

  private final long node;
  private final Hello.Purpose purpose;
  private final LocalNode local;
  private final Supplier<AddressHints> hints;
  private final Backoff backoff;

  /** A connection that is being made. */
  private record Attempt(SocketChannel channel, PeerAddress address) {
    void giveUp() {
      Connection.closeQuietly(channel);
    }
  }

  /** A connection that was replaced, and waits for its last replies. */
  private record Retired(LaneSession session, long sinceNanos) {}

  /** A permit ends the wait before the next attempt early: something has changed. */
  private final Semaphore news = new Semaphore(0);

  private volatile Optional<LaneSession> session = Optional.empty();
  private volatile Optional<Attempt> attempt = Optional.empty();
  private volatile LaneState state = new LaneState.Waiting();
  private volatile boolean stopped;

  /** The hello of the other node, from the latest handshake that has opened this lane. */
  private volatile Optional<Hello> greeting = Optional.empty();

  private volatile Optional<Retired> retired = Optional.empty();
  private volatile long nextRenewalNanos;

  private int attempts;

  PeerLane(long node, Hello.Purpose purpose, LocalNode local, Supplier<AddressHints> hints) {
    this.node = node;
    this.purpose = purpose;
    this.local = local;
    this.hints = hints;
    this.backoff = new Backoff(new SplittableRandom(local.identity().node() ^ node));
  }

  Optional<LaneSession> session() {
    return session;
  }

  LaneState state() {
    return state;
  }

  /**
   * Addresses or this node's own state have changed: dials again at once, and gives up an attempt
   * at an outdated address.
   */
  void retry() {
    news.release();
    attempt
        .filter(now -> !hints.get().candidates().contains(now.address()))
        .ifPresent(Attempt::giveUp);
  }

  /** The other node has answered a ping. That counts only at an address that this node trusts. */
  void answered(long runningSeconds) {
    if (state instanceof LaneState.Open open && hints.get().known().contains(open.address())) {
      local.answered(greeting.orElseThrow(), open.address(), runningSeconds);
    }
  }

  /** Closes the connection; the lane dials again once this node may take part. */
  void suspend() {
    closeAll(SUSPENDED);
    attempt.ifPresent(Attempt::giveUp);
  }

  /** Closes the connection if the other node's version is too old by now. */
  void closeIfOldLevel() {
    if (state instanceof LaneState.Open open && !local.isSufficient(open.level())) {
      closeAll(OLD_LEVEL);
    }
  }

  /** Writes queued messages, then ends. */
  void finish() {
    stopped = true;
    session.ifPresent(LaneSession::finish);
    news.release();
    attempt.ifPresent(Attempt::giveUp);
  }

  void close() {
    stopped = true;
    closeAll("this node closed the lane");
    news.release();
    attempt.ifPresent(Attempt::giveUp);
  }

  @Override
  public void run() {
    try {
      while (!stopped) {
        List<PeerAddress> where = hints.get().candidates();
        if (where.isEmpty() || !local.mayDial()) {
          state = new LaneState.Waiting();
          news.acquire();
        } else {
          attempt(where.get(attempts++ % where.size()));
        }
      }
    } catch (InterruptedException e) {
      LOG.log(Level.DEBUG, "peer lane interrupted node={0}", PeerIdentity.name(node));
    }
  }

  /** Called at intervals: checks that the other node answers, and begins a due renewal. */
  void watch(long nowNanos) {
    session.ifPresent(open -> open.watch(nowNanos, local.limits().silence().toNanos()));
    retired
        .filter(old -> nowNanos - old.sinceNanos() > LaneSession.REPLIES_AFTER_RENEWAL.toNanos())
        .ifPresent(old -> old.session().close(NO_REPLY));
    if (session.filter(open -> !open.isOpen()).isPresent()) {
      closeRetired(); // the lane's thread may still be writing to it
    }
    Optional<LaneSession> due =
        session
            .filter(open -> open.hasTls() && nowNanos - nextRenewalNanos >= 0)
            .filter(_ -> retired.filter(old -> old.session().isOpen()).isEmpty());
    if (due.isPresent() && state instanceof LaneState.Open open) {
      nextRenewalNanos = nowNanos + local.limits().renewal().toNanos() / RENEWAL_TRIES;
      // Without a thread this try fails like any other, and the connection goes on.
      var _ =
          OptionalThreads.tryStart(
              threadName() + "-renewal", () -> renew(due.get(), open.address()));
    }
  }

  private void attempt(PeerAddress address) throws InterruptedException {
    try (PeerChannel channel =
        local
            .dialer()
            .dial(address, purpose, each -> attempt = Optional.of(new Attempt(each, address)))) {
      Hello theirs = greet(channel, address, purpose);
      attempt = Optional.empty();
      greeting = Optional.of(theirs);
      serve(open(channel), new LaneState.Open(address, theirs.level()));
    } catch (RefusedException e) {
      refused(address, e.refusal());
    } catch (IOException e) {
      failed(address, e);
    }
    attempt = Optional.empty();
    if (!stopped && news.tryAcquire(backoff.nextMillis(), TimeUnit.MILLISECONDS)) {
      news.drainPermits();
    }
  }

  private Hello greet(PeerChannel channel, PeerAddress address, Hello.Purpose as)
      throws IOException {
    boolean known = hints.get().known().contains(address);
    Hello theirs = ask(channel, as, known);
    try {
      checkAnswer(theirs, address);
      if (known) {
        local.reached(theirs.self());
      }
      return theirs;
    } catch (RefusedException e) {
      Handshake.send(channel, e.refusal());
      throw e;
    }
  }

  /**
   * @param known whether the address comes from the cluster map, the configuration or Kubernetes
   */
  private Hello ask(PeerChannel channel, Hello.Purpose as, boolean known) throws IOException {
    Hello mine = local.hello(as, node);
    try {
      return Handshake.ask(channel, mine, local.limits());
    } catch (RefusedException e) {
      if (known && local.isCurrent(mine)) {
        local.refusedBy(node, e.refusal());
      }
      throw e;
    }
  }

  private void checkAnswer(Hello theirs, PeerAddress address) throws RefusedException {
    if (theirs.self().node() != node) {
      throw new RefusedException(PeerAdmission.wrongNode(node, theirs.self().node()));
    }
    local.admit(theirs, address.host());
  }

  /** If it fails, the current connection goes on. */
  private void renew(LaneSession current, PeerAddress address) {
    Optional<PeerChannel> unused = Optional.empty();
    try {
      PeerChannel channel = local.dialer().dial(address, purpose, _ -> {});
      unused = Optional.of(channel);
      Hello theirs = greet(channel, address, purpose.renewal());
      // The connection to a process that has ended is about to break, and is then dialed anew.
      if (theirs.isOfSameProcess(greeting.orElseThrow()) && replace(current, channel)) {
        unused = Optional.empty();
        log(Level.INFO, "peer lane renewed", address, "");
      }
    } catch (IOException e) {
      log(Level.WARNING, "peer lane not renewed", address, e.toString());
    } finally {
      unused.ifPresent(Connection::closeQuietly);
    }
  }

  /** Returns false if the current connection has ended meanwhile. */
  private synchronized boolean replace(LaneSession current, PeerChannel channel)
      throws IOException {
    if (!session.equals(Optional.of(current))) {
      return false;
    }
    session = Optional.of(open(channel));
    retired = Optional.of(new Retired(current, System.nanoTime()));
    current.finish();
    return true;
  }

  private LaneSession open(PeerChannel channel) throws IOException {
    PeerLimits limits = local.limits();
    var sendQueue =
        local.newQueue(purpose == Hello.Purpose.BULK ? limits.valueBytes() : limits.queueBytes());
    var connection = new Connection(channel, sendQueue, local.counters());
    var opened = new LaneSession(connection, local.counters());
    try {
      OptionalThreads.start(threadName() + "-replies", opened::read);
    } catch (IOException e) {
      opened.close(String.valueOf(e.getMessage()));
      throw e;
    }
    nextRenewalNanos = System.nanoTime() + limits.renewal().toNanos();
    return opened;
  }

  /** Writes to this connection and to those that replace it, until one ends. */
  private void serve(LaneSession first, LaneState.Open reached) {
    enter(first, reached);
    LaneSession current = first;
    try {
      for (Optional<LaneSession> next = write(current); next.isPresent(); next = write(current)) {
        current.retire();
        current = next.get();
        recheck(current);
      }
    } finally {
      leave(current, reached);
    }
  }

  /** Returns the connection that has replaced this one, if one has. */
  private Optional<LaneSession> write(LaneSession current) {
    try {
      current.write();
    } catch (IOException e) {
      current.close("the lane broke: " + e.getMessage());
    }
    synchronized (this) {
      session = session.filter(newest -> !newest.equals(current));
      return session;
    }
  }

  private void enter(LaneSession opened, LaneState.Open reached) {
    session = Optional.of(opened);
    state = reached;
    backoff.reset();
    local.counters().lanesOpened.increment();
    log(Level.INFO, "peer lane open", reached.address(), "");
    recheck(opened);
    tell(local.events()::opened);
  }

  /** Applies what has changed since the handshake of a connection. */
  private void recheck(LaneSession opened) {
    if (stopped) {
      opened.finish();
    } else if (!local.mayDial()) {
      opened.close(SUSPENDED);
    }
    closeIfOldLevel();
  }

  private void closeAll(String why) {
    session.ifPresent(open -> open.close(why));
    closeRetired();
  }

  private void closeRetired() {
    retired.ifPresent(old -> old.session().close(NO_REPLY));
  }

  private void leave(LaneSession ended, LaneState.Open reached) {
    session = Optional.empty();
    ended.close("this node closed the lane");
    closeRetired();
    state = new LaneState.Connecting(ended.end());
    tell(local.copies()::disconnected);
    local.counters().lanesClosed.increment();
    log(Level.INFO, "peer lane closed", reached.address(), ended.end());
    tell(local.events()::closed);
  }

  /** Reports only the swift lane, for both; a listener that throws must not end the lane. */
  private void tell(LongConsumer event) {
    if (purpose == Hello.Purpose.SWIFT) {
      try {
        event.accept(node);
      } catch (RuntimeException e) {
        CallbackErrors.report(e);
      }
    }
  }

  private void refused(PeerAddress address, PeerRefusal peerRefusal) {
    local.counters().refusals.increment();
    var now = new LaneState.Refused(peerRefusal);
    if (!now.equals(state)) {
      log(
          peerRefusal.level(),
          "peer lane refused",
          address,
          peerRefusal.reason() + ": " + peerRefusal.because());
    }
    state = now;
  }

  /** Logs the first failure at INFO and its repetitions at DEBUG. */
  private void failed(PeerAddress address, IOException e) {
    local.counters().dialsFailed.increment();
    var now = new LaneState.Connecting(e.toString());
    log(now.equals(state) ? Level.DEBUG : Level.INFO, "peer not reached", address, e.toString());
    state = now;
  }

  private void log(Level level, String what, PeerAddress address, String because) {
    LOG.log(
        level,
        () ->
            "%s node=%s lane=%s address=%s because=\"%s\""
                .formatted(what, PeerIdentity.name(node), purpose, address, because));
  }

  String threadName() {
    return "peer-" + PeerIdentity.name(node) + "-" + purpose.name().toLowerCase(Locale.ROOT);
  }
}
