package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;

/** How far a replica is on its way from the map to its deletion. The internals have a diagram. */
sealed interface ReplicaPhase {

  /**
   * @param keeping how the engine's content survives a restart
   * @param seed for the replica's random choices, different at each start
   */
  record ReplicaEngine(Engine engine, ReplicaOptions.Keeping keeping, long seed) {}

  /** Its engine is open. */
  sealed interface WithEngine extends ReplicaPhase {
    ReplicaEngine opened();
  }

  /** It isn't in the log. */
  record Absent() implements ReplicaPhase {}

  /** It is in the log, and its engine is closed. */
  record Recovered() implements ReplicaPhase {}

  /** It may wait for another replica here, or for disk space. */
  record Prepared(ReplicaEngine opened, boolean startsFromLog) implements WithEngine {}

  record Running(ReplicaEngine opened, RaftReplica replica) implements WithEngine {}

  /** It ends its work, and is then opened again. */
  record Stopping(ReplicaEngine opened) implements WithEngine {}

  /** It ends its work, and is then deleted. */
  record Removing(ReplicaEngine opened) implements WithEngine {}

  /**
   * @param hasLeftFiles whether its engine had no room to note the deletion
   */
  record Deleted(boolean hasLeftFiles) implements ReplicaPhase {}

  /** Whether it is in the log, and yet to be started. */
  default boolean startsFromLog() {
    return this instanceof Recovered;
  }

  default boolean awaitsStart() {
    return this instanceof Absent || this instanceof Recovered || this instanceof Prepared;
  }

  default boolean mayFollow(ReplicaPhase before) {
    return switch (this) {
      case Absent _ -> before instanceof Prepared && !before.startsFromLog();
      case Recovered _ -> before.awaitsStart();
      case Prepared _ -> before.awaitsStart() || before instanceof Stopping;
      case Running _ -> before instanceof Prepared;
      case Stopping _, Removing _ -> before instanceof Running;
      case Deleted _ -> !(before instanceof Running || before instanceof Stopping);
    };
  }
}
