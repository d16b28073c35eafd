package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftCore;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotOffer;
import java.time.Duration;

/**
 * Decides which entries a replica takes while its disk is {@link DiskSpace#FULL}. Meta takes all.
 * Used on the replica thread.
 *
 * <p>A follower drops appends, as a network may, and asks for a {@link SnapshotOffer} instead. It
 * still votes and answers heartbeats. If its group doesn't commit without it, it takes entries
 * after all. Otherwise a majority of full disks could never commit the deletions that free them.
 */
final class DiskAdmission {
  /** A waiting group gets this part of the reserve at a time. */
  private static final int ALLOWANCE_DIVISOR = 32;

  /** Longer than a leader takes to send entries or a chunk again. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final ReplicaOptions options;
  private final ReplicaContext context;
  private final DiskSpaceMonitor space;

  /** Bytes of entries that are taken although the disk is full. */
  private long allowanceBytes;

  /** A dropped entry, of which this replica watches whether the others commit it. */
  private long watchedIndex;

  private long watchedTerm;
  private long watchedSinceNanos;
  private long behindUntilNanos;
  private long nextTransferNanos;

  DiskAdmission(ReplicaOptions options, ReplicaContext context) {
    this.options = options;
    this.context = context;
    space = context.wal().space();
    behindUntilNanos = context.clock().nanos();
    nextTransferNanos = behindUntilNanos;
  }

  /** Whether to give an append to the core. */
  boolean admits(Message.Append append, RaftCore core, long now) {
    DiskSpace state = state();
    if (!state.isFull()
        || beginsATerm(append, core)
        || state == DiskSpace.FULL && isNeededByGroup(append, now)) {
      behindUntilNanos = now;
      return true;
    }
    fallsBehind(now);
    context.send(SnapshotOffer.request(append.route().back(), core.term()));
    return false;
  }

  /** Whether to propose a write. A leader that can't asks another replica to lead. */
  boolean admits(PendingWrite write, RaftCore core, long now) {
    if (!isExhausted() || write.isOfShard() || !core.acceptsProposals()) {
      return true;
    }
    handOver(core, now);
    return false;
  }

  /** Only once in a while: if all disks are full, leadership moves in circles. */
  void handOver(RaftCore core, long now) {
    if (now - nextTransferNanos >= 0) {
      nextTransferNanos = now + PAUSE_NANOS;
      core.transferLeadership();
    }
  }

  /** Entries or a snapshot found no room. */
  void fallsBehind(long now) {
    behindUntilNanos = now + PAUSE_NANOS;
  }

  /** Whether reads would wait in vain for this replica. */
  boolean isBehind(long now) {
    return now - behindUntilNanos < 0;
  }

  boolean isExhausted() {
    return state() == DiskSpace.EXHAUSTED;
  }

  DiskSpace state() {
    return options.shard() == ShardDescriptor.META ? DiskSpace.OK : space.space();
  }

  /** An election alone leaves no replica behind, and so reads go on however full the disks are. */
  private boolean beginsATerm(Message.Append append, RaftCore core) {
    return !append.entries().isEmpty()
        && append.entries().stream().allMatch(entry -> entry.kind() == EntryKind.NOOP)
        && append.previous().index() <= core.status().last();
  }

  private boolean isNeededByGroup(Message.Append append, long now) {
    if (allowanceBytes <= 0) {
      if (append.commit() >= watchedIndex || append.term() != watchedTerm) {
        watchedTerm = append.term();
        watchedIndex = append.previous().index() + append.entries().size();
        watchedSinceNanos = now;
      }
      if (now - watchedSinceNanos < options.raft().resendNanos()) {
        return false;
      }
      watchedSinceNanos = now;
      allowanceBytes = space.limits().reserveBytes() / ALLOWANCE_DIVISOR;
    }
    allowanceBytes -= append.entries().stream().mapToLong(Entry::sizeBytes).sum();
    return true;
  }
}
