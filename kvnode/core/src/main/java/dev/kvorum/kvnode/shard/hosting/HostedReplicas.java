package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.raft.Invariant;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Absent;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Deleted;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** The records of this node's replicas. Used in the background. */
final class HostedReplicas {

  private final NavigableMap<Long, HostedReplica> byId = new TreeMap<>();

  /** Replicas of which nothing is left. They have no record, and are never opened again. */
  private final LongPredicate hasTombstone;

  HostedReplicas(LongPredicate hasTombstone) {
    this.hasTombstone = hasTombstone;
  }

  /** A live view, in the order of their ids. */
  SequencedCollection<HostedReplica> all() {
    return byId.sequencedValues();
  }

  Optional<HostedReplica> find(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  HostedReplica get(long id) {
    return Objects.requireNonNull(byId.get(id));
  }

  ReplicaPhase phase(long id) {
    return find(id)
        .map(HostedReplica::phase)
        .orElseGet(() -> hasTombstone.test(id) ? new Deleted(false) : new Absent());
  }

  /** The replica has its tombstone, and its files are deleted. */
  void forget(long id) {
    byId.remove(id);
  }

  void addIfAbsent(long id, long shard, ReplicaPhase phase) {
    byId.putIfAbsent(id, new HostedReplica(id, shard, phase, new RepairState.Sound(0)));
  }

  void enter(long id, ReplicaPhase next) {
    HostedReplica before = get(id);
    if (!next.mayFollow(before.phase())) {
      throw new Invariant.Broken(
          "replica %d can become %s after %s".formatted(id, next, before.phase()));
    }
    byId.put(id, new HostedReplica(id, before.shard(), next, before.repair()));
  }

  void enter(long id, RepairState next) {
    HostedReplica before = get(id);
    byId.put(id, new HostedReplica(id, before.shard(), before.phase(), next));
  }
}
