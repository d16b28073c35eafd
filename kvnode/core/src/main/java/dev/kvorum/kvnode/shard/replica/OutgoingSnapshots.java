package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The snapshots that a leader sends. One is written at a time, for all peers that need one by then,
 * and each peer receives it at its own pace. Used on the replica thread; files are written in the
 * background.
 */
final class OutgoingSnapshots {

  /** Time for a peer to restore its snapshot and receive the log after it. */
  private static final long FOLLOW_NANOS = Duration.ofSeconds(60).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final SnapshotFiles files;
  private final SnapshotMaker snapshots;
  private final Runnable clean;
  private final Consumer<Runnable> onReplicaThread;

  /** Peers that need a snapshot that is not written yet. */
  private final Set<Long> waiting = new LinkedHashSet<>();

  private final Map<Long, SnapshotSender> sending = new HashMap<>();

  /**
   * Peers that have received their snapshot, but not yet the entries that the log had gathered
   * after it.
   */
  private final Map<Long, Follow> following = new HashMap<>();

  private record Follow(long upTo, long untilNanos) {
    boolean isOver(RaftStatus status, long peer, long now) {
      return status.matchOf(peer) >= upTo
          || now - untilNanos > 0
          || !status.members().contains(peer);
    }
  }

  /** Peers without room for a snapshot. */
  private final Map<Long, SnapshotOffer> offers = new HashMap<>();

  /** The engine's live bytes when the last snapshot was begun. */
  private long lastLiveBytes = 1;

  private double snapshotBytesPerLiveByte = 1;
  private Optional<Semaphore> permit = Optional.empty();
  private Optional<SnapshotStream> measuring = Optional.empty();
  private boolean writing;
  private long pinned = Long.MAX_VALUE;

  /**
   * @param clean deletes files that are no longer needed
   */
  OutgoingSnapshots(
      ReplicaOptions options,
      ReplicaContext context,
      SnapshotFiles files,
      Consumer<Runnable> onReplicaThread,
      Runnable clean) {
    this.clean = clean;
    this.onReplicaThread = onReplicaThread;
    this.options = options;
    this.context = context;
    this.files = files;
    snapshots =
        new SnapshotMaker(
            SnapshotMaker.Reader.PEERS, options.shard(), context, files, onReplicaThread);
  }

  /** The log must keep the entries after this index, so that a receiver can continue from there. */
  long pinned() {
    return pinned;
  }

  /** Like {@link #pinned}, and also for the peers that catch up from the log. */
  long neededAfter(RaftStatus status) {
    return status.heard().stream()
        .filter(peer -> !offers.containsKey(peer))
        .mapToLong(status::matchOf)
        .filter(match -> match >= status.base())
        .reduce(pinned, Math::min);
  }

  boolean isWriting() {
    return writing;
  }

  /** Whether {@link #tick} has something to do later. */
  boolean isBusy() {
    return !waiting.isEmpty() || !offers.isEmpty() || !sending.isEmpty() || !following.isEmpty();
  }

  /**
   * A peer needs a snapshot of the current state, unless it is already being sent one. The next
   * {@link #tick} begins it.
   */
  void send(long peer) {
    SnapshotOffer offer = offers.get(peer);
    if (offer != null) {
      offer.needed();
    } else if (!sending.containsKey(peer)) {
      waiting.add(peer);
    }
  }

  /**
   * A peer asks for its next chunk. Only a leader answers: otherwise two nodes send in one term.
   */
  void replied(Message.SnapshotReply reply, RaftCore core) {
    long peer = reply.route().from();
    SnapshotSender sender = sending.get(peer);
    long now = context.clock().nanos();
    SnapshotOffer offer = offers.get(peer);
    if (sender != null && core.leads()) {
      sender.replied(reply, context.roundTripNanos(peer), now);
      goOn(peer, sender, core, now);
    } else if (offer != null) {
      offer.replied(reply, now);
    } else if (SnapshotOffer.isRequest(reply) && !waiting.contains(peer)) {
      offer(peer, core, now);
    }
  }

  /**
   * Begins snapshots that are needed, repeats chunks that seem lost, and ends transfers that are
   * complete or not answered. Called at about every tick, while the engine is at the applied index.
   */
  void tick(RaftCore core, Engine engine) {
    if (!core.leads()) {
      waiting.clear();
      offers.clear();
      List.copyOf(sending.keySet()).forEach(this::end);
      if (!following.isEmpty()) {
        following.clear();
        unpin();
      }
      return;
    }
    long now = context.clock().nanos();
    if (!sending.isEmpty() || !following.isEmpty()) {
      advanceTransfers(core, core.status(), now);
    }
    if (!offers.isEmpty()) {
      advanceOffers(core, engine, now);
    }
    if (!waiting.isEmpty() && !writing && !ready(core, core.appliedMark()).isEmpty()) {

      if (context.damage().byReplica().containsKey(options.replica()) && !snapshots.mayBegin()) {
        return; // a stream would meet the same damage
      }
      if (snapshots.mayBegin()
          && context.room().freeBytes() - 2 * liveBytes(engine)
              >= context.limits().freeBytesMin()) {
        if (acquire(context.room().senders())) {
          write(core, engine);
        }
      } else if (acquire(context.room().streams())) {
        stream(core, engine);
      }
    }
  }

  void close() {
    List.copyOf(sending.keySet()).forEach(this::end);
    releasePermit();
    measuring.ifPresent(stream -> context.background().copy(stream::close));
    measuring = Optional.empty();
  }

  private void offer(long peer, RaftCore core, long now) {
    RaftStatus status = core.status();
    // The applied index is before the log's base while this replica restores a snapshot itself.
    if (status.leads()
        && status.members().contains(peer)
        && status.applied() >= status.base()
        && status.applied() > status.matchOf(peer)) {
      offers.put(peer, new SnapshotOffer(core.appliedMark(), status.matchOf(peer), now));
      if (following.remove(peer) != null) {
        unpin();
      }
    }
  }

  private void advanceOffers(RaftCore core, Engine engine, long now) {
    RaftStatus status = core.status();
    for (long peer : List.copyOf(offers.keySet())) {
      SnapshotOffer offer = Objects.requireNonNull(offers.get(peer));
      if (offer.isOver(status.matchOf(peer), now)) {
        offers.remove(peer);
        core.snapshotEnded(peer);
      } else if (offer.isTaken(now)) {
        offers.remove(peer);
        waiting.add(peer);
      } else if (offer.isDue(now)) {
        long estimate = Math.round(snapshotBytesPerLiveByte * liveBytes(engine));
        context.send(offer.chunk(route(peer), core.term(), estimate, now));
      }
    }
  }

  /** After mass deletions the estimate may be 0, though keys are left. */
  private static long liveBytes(Engine engine) {
    return Math.max(engine.liveBytes(), 1 + engine.allocatedBytes() / 16);
  }

  /** A refused snapshot is kept only while it is current, and in nobody's way. */
  private boolean isWorthKeeping(SnapshotSender sender, RaftStatus status) {
    return sender.position().index() == status.applied()
        && permit.filter(held -> held.availablePermits() > 0).isPresent()
        && context.wal().space().usableBytes() - sender.bytes() > context.limits().freeBytesMin();
  }

  private boolean acquire(Semaphore permits) {
    if (permit.isEmpty() && permits.tryAcquire()) {
      permit = Optional.of(permits);
    }
    return permit.isPresent();
  }

  private void releasePermit() {
    permit.ifPresent(Semaphore::release);
    permit = Optional.empty();
  }

  /**
   * A transfer is complete when the core knows that the peer has everything that the snapshot
   * covers. The log after it is kept for longer: otherwise it is compacted before the peer has read
   * it, and the peer needs the next snapshot at once. That may still happen if the log nears its
   * hard limit; the core is told of the end of each transfer and checks this.
   */
  private void advanceTransfers(RaftCore core, RaftStatus status, long now) {
    for (long peer : List.copyOf(sending.keySet())) {
      SnapshotSender sender = Objects.requireNonNull(sending.get(peer));
      boolean arrived =
          sender.isCoveredBy(status.matchOf(peer)) && !status.withoutState().contains(peer);
      if (arrived) {
        following.put(peer, new Follow(status.last(), now + FOLLOW_NANOS));
        logSent(peer, sender, status.term(), now);
      }
      if (arrived || sender.isGivenUp(now) || !status.members().contains(peer)) {
        end(peer);
        core.snapshotEnded(peer);
      } else if (sender.isRefused() && !isWorthKeeping(sender, status)) {
        end(peer);
        offer(peer, core, now);
        core.snapshotEnded(peer);
      } else if (sender.wantsResend(now)) {
        post(sender.chunkAgain(route(peer), core.term(), now));
      } else {
        goOn(peer, sender, core, now);
      }
    }
    if (following.entrySet().removeIf(each -> each.getValue().isOver(status, each.getKey(), now))) {
      unpin();
    }
  }

  private void logSent(long peer, SnapshotSender sender, long term, long now) {
    if (sender.hasSentAll()) {
      context
          .events()
          .snapshotSent(options.shard(), term, peer, sender.bytes(), now - sender.begunAt());
    }
  }

  private void goOn(long peer, SnapshotSender sender, RaftCore core, long now) {
    while (sender.isDue(now)) {
      post(sender.chunk(route(peer), core.term(), now));
    }
  }

  /**
   * The waiting peers that are still reachable and are members in the snapshot's membership.
   * Otherwise a leader that has yet to apply a merge sends a new member the state before the merge,
   * and the new member's node lacks the replica from which it would take over the keys.
   */
  private List<Long> ready(RaftCore core, SnapshotMark mark) {
    RaftStatus status = core.status();
    return waiting.stream()
        .filter(status::isHeard)
        .filter(peer -> mark.membership().all().contains(peer))
        .toList();
  }

  private SnapshotMark pin(RaftCore core, Engine engine) {
    writing = true;
    lastLiveBytes = liveBytes(engine);
    SnapshotMark mark = core.appliedMark();
    pinned = Math.min(pinned, mark.position().index());
    return mark;
  }

  /** For one peer; the next gets a stream of its own. */
  private void stream(RaftCore core, Engine engine) {
    SnapshotMark mark = pin(core, engine);
    var stream = new SnapshotStream(mark, engine.view());
    measuring = Optional.of(stream);
    context
        .background()
        .copy(
            () -> {
              try {
                stream.measure(context.background()::throwIfStopping);
                onReplicaThread.accept(() -> measured(stream, mark, core));
              } catch (EngineException e) {
                e.throwUnlessDamage();
                onReplicaThread.accept(this::notMeasured);
              }
            });
  }

  private void measured(SnapshotStream stream, SnapshotMark mark, RaftCore core) {
    measuring = Optional.empty();
    ready(core, mark).stream()
        .filter(_ -> core.leads())
        .findFirst()
        .ifPresentOrElse(peer -> begin(peer, () -> stream, mark, core), stream::close);
    writing = false;
    unpin();
  }

  /** The engine is damaged. The peers wait for another leader. */
  private void notMeasured() {
    measuring.ifPresent(SnapshotStream::close);
    measuring = Optional.empty();
    writing = false;
    unpin();
  }

  private void write(RaftCore core, Engine engine) {
    SnapshotMark mark = pin(core, engine);
    snapshots.begin(mark, engine.view(), name -> written(name, mark, core), () -> over(mark));
  }

  private void written(String name, SnapshotMark mark, RaftCore core) {
    if (core.leads()) {
      for (long peer : ready(core, mark)) {
        begin(
            peer,
            () -> new SnapshotSource.OfFile(context.disk().open(SnapshotFiles.path(name))),
            mark,
            core);
      }
    }
    over(mark);
  }

  private interface SourceOpener {
    SnapshotSource open() throws IOException;
  }

  private void begin(long peer, SourceOpener source, SnapshotMark mark, RaftCore core) {
    waiting.remove(peer);
    try {
      long now = context.clock().nanos();

      var id = new SnapshotId(now, mark.position());
      SnapshotSource opened = source.open();
      // A stream can repeat only its last chunk.
      var window =
          new SnapshotWindow(
              opened instanceof SnapshotStream ? new AtomicInteger() : context.spareChunks());
      var sender = new SnapshotSender(opened, id, mark, context.limits().chunkBytes(), window, now);
      files.hold(mark.position());
      sending.put(peer, sender);
      snapshotBytesPerLiveByte = (double) sender.bytes() / lastLiveBytes;
      post(sender.chunk(route(peer), core.term(), now));
    } catch (IOException e) {
      throw new UncheckedIOException("a snapshot that was just written can't be read", e);
    }
  }

  /** The snapshot was written, or writing it has failed. */
  private void over(SnapshotMark mark) {
    writing = false;
    files.release(mark.position());
    unpin();
  }

  private void end(long peer) {
    SnapshotSender sender = Objects.requireNonNull(sending.remove(peer));
    sender.close();
    files.release(sender.position());
    unpin();
  }

  private void unpin() {
    if (!writing && sending.isEmpty()) {
      releasePermit();
      clean.run();
      if (following.isEmpty()) {
        pinned = Long.MAX_VALUE;
      }
    }
  }

  private Message.Route route(long peer) {
    return new Message.Route(options.shard(), options.replica(), peer);
  }

  private void post(Message.SnapshotChunk message) {
    context.movedBytes().add(message.bytes().length);
    context.send(message);
  }
}
