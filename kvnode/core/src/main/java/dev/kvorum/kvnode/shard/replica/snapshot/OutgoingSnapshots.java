package dev.kvorum.kvnode.shard.replica.snapshot;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The snapshots that a replica sends. Only a leader begins a transfer, and it goes on when another
 * replica leads: a snapshot has only committed entries, whoever sends it. Used on the replica
 * thread.
 */
public final class OutgoingSnapshots {

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final Consumer<Runnable> onReplicaThread;
  private final LogRetention retention = new LogRetention();

  /** Peers that need a snapshot that has not begun yet. */
  private final Set<Long> waiting = new LinkedHashSet<>();

  /** Those of them that may lack room, and are told the true size at once. */
  private final Set<Long> needingMeasure = new HashSet<>();

  private final Map<Long, SnapshotTransfer> transfers = new HashMap<>();

  /** Peers without room for a snapshot. */
  private final Map<Long, SnapshotOffer> offers = new HashMap<>();

  /** The engine's live bytes when the last snapshot was begun. */
  private long lastPairBytes = 1;

  private double snapshotBytesPerPairByte = 1;

  public OutgoingSnapshots(
      ReplicaOptions options, ReplicaContext context, Consumer<Runnable> onReplicaThread) {
    this.onReplicaThread = onReplicaThread;
    this.options = options;
    this.context = context;
  }

  /** The log must keep the entries after this index, so that a receiver can continue from there. */
  public long pinned(RaftCore core) {
    if (transfers.isEmpty() && retention.isEmpty()) {
      return Long.MAX_VALUE;
    }
    RaftStatus status = core.status();
    return transfers.values().stream()
        .mapToLong(SnapshotTransfer::index)
        .filter(index -> index >= status.base())
        .reduce(retention.neededAfter(status, context.clock().nanos()), Math::min);
  }

  /** Like {@link #pinned}, and also for the peers that catch up from the log. */
  public long neededAfter(RaftCore core) {
    RaftStatus status = core.status();
    return status.heard().stream()
        .filter(peer -> !offers.containsKey(peer))
        .mapToLong(status::matchOf)
        .filter(match -> match >= status.base())
        .reduce(pinned(core), Math::min);
  }

  public boolean isMeasuring() {
    return transfers.values().stream().anyMatch(SnapshotTransfer::isMeasuring);
  }

  /** Whether {@link #tick} has something to do later. */
  public boolean isBusy() {
    return !waiting.isEmpty() || !offers.isEmpty() || !transfers.isEmpty();
  }

  /**
   * A peer needs a snapshot of the current state, unless it is already being sent one. The next
   * {@link #beginTransfers} begins it.
   */
  public void send(long peer) {
    SnapshotOffer offer = offers.get(peer);
    if (offer != null) {
      offer.needed();
    } else if (!transfers.containsKey(peer)) {
      waiting.add(peer);
    }
  }

  /** A peer asks for its next chunk. */
  public void replied(Message.SnapshotReply reply, RaftCore core) {
    long peer = reply.route().from();
    SnapshotTransfer transfer = transfers.get(peer);
    SnapshotOffer offer = offers.get(peer);
    if (transfer != null && maySend(core)) {
      transfer.replied(reply);
    } else if (offer != null) {
      offer.replied(reply, context.clock().nanos());
    } else if (SnapshotOffer.isRequest(reply) && !waiting.contains(peer)) {
      offer(peer, core);
    }
  }

  /** A peer that has its snapshot needs no other, from whichever replica it came. */
  public void heard(Message.CatchingUp notice, RaftCore core) {
    long peer = notice.route().from();
    retention.heard(notice, context.clock().nanos());
    if (notice.isReceiving()) {
      return;
    }
    SnapshotTransfer transfer = transfers.get(peer);
    if (transfer != null && transfer.index() <= notice.afterIndex()) {
      transfer.arrived();
      end(peer, core);
    } else if (transfer == null && !offers.containsKey(peer)) {
      waiting.remove(peer);
      core.snapshotEnded(peer);
    }
  }

  /** Repeats chunks that seem lost, and ends transfers that are complete or not answered. */
  public void tick(RaftCore core) {
    if (!core.leads()) {
      waiting.clear();
      needingMeasure.clear();
      offers.clear();
    }
    for (long peer : List.copyOf(transfers.keySet())) {
      advance(peer, Objects.requireNonNull(transfers.get(peer)), core);
    }
  }

  /** Called after {@link #tick}, while the engine is at the applied index. */
  public void beginTransfers(RaftCore core, StateMachine machine) {
    Engine engine = machine.engine();
    if (!offers.isEmpty()) {
      advanceOffers(core, engine);
    }
    // A transfer would meet the damage that has ended the last one.
    if (waiting.isEmpty() || context.damage().byReplica().containsKey(options.replica())) {
      return;
    }
    // The snapshot lacks the child's keys, so its receiver loses them. This node may then have the
    // last copy, which only a durable record protects (safety rule D2).
    if (machine.keyValues().filter(KeyValueMachine::hasPendingChild).isPresent()) {
      return;
    }
    for (long peer : ready(core)) {
      RaftStatus status = core.status();
      if (!status.withoutState().contains(peer) && retention.takeReportedProgress(peer, status)) {
        // The core has gone by an answer from before the peer's snapshot, and probes again.
        waiting.remove(peer);
        core.snapshotEnded(peer);
      } else if (isMeta() || context.snapshotSenders().tryAcquire()) {
        begin(peer, core, engine);
      }
    }
  }

  public void close() {
    List.copyOf(transfers.keySet()).forEach(this::close);
  }

  /**
   * The waiting peers that are still reachable and are members in the snapshot's membership.
   * Otherwise a leader that has yet to apply a merge sends a new member the state before the merge,
   * and the new member's node lacks the replica from which it would take over the keys.
   */
  private List<Long> ready(RaftCore core) {
    RaftStatus status = core.status();
    SnapshotMark mark = core.appliedMark();
    return waiting.stream()
        .filter(status::isHeard)
        .filter(peer -> mark.membership().all().contains(peer))
        .filter(peer -> !retention.isReceiving(peer, status, context.clock().nanos()))
        .toList();
  }

  private void begin(long peer, RaftCore core, Engine engine) {
    waiting.remove(peer);
    lastPairBytes = pairBytes(engine);
    var header = new SnapshotTransfer.Header(route(peer), core.term(), core.appliedMark());
    var transfer = new SnapshotTransfer(header, engine.view(), context, onReplicaThread);
    transfers.put(peer, transfer);
    if (needingMeasure.remove(peer)) {
      transfer.beginWithMeasure();
    } else {
      transfer.beginWithEstimate(estimatedBytes(engine));
    }
  }

  /**
   * A transfer is complete when the core knows that the peer has everything that the snapshot
   * covers. The log after it is kept for longer: otherwise it is compacted before the peer has read
   * it, and the peer needs the next snapshot at once.
   */
  private void advance(long peer, SnapshotTransfer transfer, RaftCore core) {
    RaftStatus status = core.status();
    if (status.leads()
        && status.matchOf(peer) >= transfer.index()
        && !status.withoutState().contains(peer)) {
      retention.sent(peer, transfer.index(), context.clock().nanos());
      transfer.arrived();
      end(peer, core);
    } else if (transfer.isGivenUp()
        || isOvertaken(peer, transfer, status)
        || !status.members().contains(peer)
        || !maySend(core)) {
      end(peer, core);
    } else if (transfer.isRefused() && !isBeingChecked(peer, transfer, status)) {
      refused(peer, transfer, core);
    } else {
      transfer.advance();
    }
  }

  /** A peer that checks a snapshot of one chunk asks for that chunk again, as a sign of life. */
  private boolean isBeingChecked(long peer, SnapshotTransfer transfer, RaftStatus status) {
    return !transfer.hasBegun() && retention.isReceiving(peer, status, context.clock().nanos());
  }

  /** Whether the log is compacted so far that the peer would need another snapshot at once. */
  private static boolean isOvertaken(long peer, SnapshotTransfer transfer, RaftStatus status) {
    return status.leads() && Math.max(transfer.index(), status.matchOf(peer)) < status.base();
  }

  /** A peer that has dropped a part may have restarted. One that takes nothing lacks room. */
  private void refused(long peer, SnapshotTransfer transfer, RaftCore core) {
    end(peer, core);
    if (transfer.needsMeasure() && !transfer.hasBegun()) {
      needingMeasure.add(peer);
    } else if (!transfer.hasBegun()) {
      offer(peer, core);
    }
  }

  /** A suspect hands its leadership over, so that its data isn't copied. */
  private boolean maySend(RaftCore core) {
    if (core.leads()) {
      return true;
    }
    OptionalLong node = context.map().nodeOf(options.replica());
    return node.isPresent()
        && context
            .map()
            .shard(options.shard())
            .filter(shard -> !shard.isSuspect(node.getAsLong()))
            .isPresent();
  }

  /** The core checks whether the peer is still behind the log. */
  private void end(long peer, RaftCore core) {
    close(peer);
    core.snapshotEnded(peer);
  }

  private void close(long peer) {
    SnapshotTransfer transfer = Objects.requireNonNull(transfers.remove(peer));
    if (!transfer.isMeasuring()) {
      snapshotBytesPerPairByte = (double) transfer.bytes() / lastPairBytes;
    }
    transfer.close();
    if (!isMeta()) {
      context.snapshotSenders().release();
    }
  }

  /** Its snapshots are small, and must not wait for those of large shards. */
  private boolean isMeta() {
    return options.shard() == ShardDescriptor.META;
  }

  private void offer(long peer, RaftCore core) {
    RaftStatus status = core.status();
    // The applied index is before the log's base while this replica restores a snapshot itself.
    if (status.leads()
        && status.members().contains(peer)
        && status.applied() >= status.base()
        && status.applied() > status.matchOf(peer)) {
      long now = context.clock().nanos();
      offers.put(peer, new SnapshotOffer(core.appliedMark(), status.matchOf(peer), now));
      retention.forget(peer);
    }
  }

  private void advanceOffers(RaftCore core, Engine engine) {
    RaftStatus status = core.status();
    long now = context.clock().nanos();
    for (long peer : List.copyOf(offers.keySet())) {
      SnapshotOffer offer = Objects.requireNonNull(offers.get(peer));
      if (offer.isOver(status.matchOf(peer), now)) {
        offers.remove(peer);
        core.snapshotEnded(peer);
      } else if (offer.isTaken(now)) {
        offers.remove(peer);
        waiting.add(peer);
        needingMeasure.add(peer);
      } else if (offer.isDue(now)) {
        context.send(offer.chunk(route(peer), core.term(), estimatedBytes(engine), now));
      }
    }
  }

  private long estimatedBytes(Engine engine) {
    return Math.round(snapshotBytesPerPairByte * pairBytes(engine));
  }

  /** After mass deletions the estimate may be 0, though keys are left. */
  private static long pairBytes(Engine engine) {
    return Math.max(engine.pairBytes(), 1 + engine.allocatedBytes() / 16);
  }

  private Message.Route route(long peer) {
    return new Message.Route(options.shard(), options.replica(), peer);
  }
}
