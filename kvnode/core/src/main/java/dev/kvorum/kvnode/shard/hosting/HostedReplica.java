package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.RepairState.Stage;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Running;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.Optional;

/** All that this node knows of the life of one replica. */
record HostedReplica(long id, long shard, ReplicaPhase phase, RepairState repair) {

  Optional<RaftReplica> running() {
    return phase instanceof Running running ? Optional.of(running.replica()) : Optional.empty();
  }

  Optional<Damaged> damage() {
    return repair instanceof Damaged damaged ? Optional.of(damaged) : Optional.empty();
  }

  /** Whether it is to be opened without its engine's files. */
  boolean isWithoutState() {
    return damage()
        .filter(found -> !found.hasState() && found.stage() != Stage.RETRYING)
        .isPresent();
  }
}
