package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Content;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.Optional;

/**
 * A replica of a data shard on this node.
 *
 * @param keyspace its id, as its name may change
 * @param hasFiles whether it was added with the files of its engine
 * @param opened empty until the replica is opened: its engine may have to wait for another one's
 */
record LocalReplica(
    long shard,
    long keyspace,
    long replica,
    TransferringEngine engine,
    boolean hasFiles,
    Optional<Opened> opened) {

  record Opened(RaftReplica raftReplica, KeyValueMachine machine) {}

  LocalReplica with(RaftReplica raftReplica, KeyValueMachine machine) {
    return new LocalReplica(
        shard, keyspace, replica, engine, hasFiles, Optional.of(new Opened(raftReplica, machine)));
  }

  Optional<KeyValueMachine> machine() {
    return opened.map(Opened::machine);
  }

  Optional<RaftReplica> raftReplica() {
    return opened.map(Opened::raftReplica);
  }

  /** The state that it has applied, if it is known at this moment. */
  Optional<ShardState> state() {
    return machine().flatMap(KeyValueMachine::shardState);
  }

  /**
   * Whether it has no state yet and waits for a leader's snapshot. Judged by its log: a received
   * snapshot counts, however long the engine takes to restore it.
   */
  boolean isBlank() {
    return raftReplica().filter(raftReplica -> raftReplica.status().last() == 0).isPresent();
  }

  boolean isWithoutState() {
    return !hasFiles && raftReplica().map(RaftReplica::isStateMissing).orElse(true);
  }

  /** What its open engine knows of the replica from which it still needs keys. */
  Optional<Dependency> dependencyOfEngine() {
    return engine
        .transferNeedingSource()
        .map(
            begun ->
                new Dependency(
                    begun.transfer().source(), begun.transfer().sourceIndex(), begun.index()));
  }

  /**
   * Whether its engine has all keys that it gave away at an index. Empty while its state changes.
   */
  Optional<Boolean> hasKeysOf(long index) {
    return state()
        .map(
            state ->
                state.frozen().filter(frozen -> frozen.index() == index).isPresent()
                    || engine.sweeper().hasOrphanedPairsOf(index));
  }

  Content content(Ancestry ancestry) {
    if (isWithoutState()) {
      return Content.LOST;
    }
    if (engine.transfer().isPresent()) {
      return Content.HALF_TRANSFERRED;
    }
    return ancestry.isChild() && engine.appliedIndex() == 0
        ? Content.UNMADE_CHILD
        : Content.COMPLETE;
  }
}
