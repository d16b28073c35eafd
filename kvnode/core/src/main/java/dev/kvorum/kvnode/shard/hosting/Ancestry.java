package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import java.util.Optional;

/**
 * Whether the first keys of a replica come from a parent on its node. Pure.
 *
 * @param recovered where its log began when the node started, or the replica was restarted
 * @param split that a parent here has applied, until the replica is opened
 */
record Ancestry(Optional<LogBase> recovered, Optional<Split> split) {
  static final Ancestry NONE = new Ancestry(Optional.empty(), Optional.empty());

  record Split(ChildOrigin origin, LocalReplica parent) {
    LogBase.Parent inParent() {
      return new LogBase.Parent(parent.replica(), origin.index());
    }

    Dependency dependency() {
      return Dependency.onParent(inParent());
    }
  }

  Ancestry recoveredAt(LogBase base) {
    return new Ancestry(Optional.of(base), split);
  }

  Ancestry awaiting(Split applied) {
    return new Ancestry(recovered, Optional.of(applied));
  }

  Ancestry withoutSplit() {
    return new Ancestry(recovered, Optional.empty());
  }

  /** Whether a split makes its first state, if its engine is empty. */
  boolean isChild() {
    return split.isPresent() || parentInLog().isPresent();
  }

  Optional<LogBase.Parent> parentInLog() {
    return recovered.flatMap(LogBase::parent);
  }

  /** Whether its log shows that a split must not make it again. */
  boolean hasOwnLog() {
    return recovered.isPresent() && parentInLog().isEmpty();
  }
}
