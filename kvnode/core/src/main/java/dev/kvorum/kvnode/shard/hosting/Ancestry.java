package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether the first keys of a replica come from a parent on its node. Pure.
 *
 * @param recovered where its log began when the node started, or the replica was restarted
 * @param parent in whose engine it begins, until its own files or snapshots have all its keys
 * @param split that a parent here has applied, until the replica is opened
 */
record Ancestry(Optional<LogBase> recovered, Optional<Long> parent, Optional<Split> split) {
  static final Ancestry NONE = new Ancestry(Optional.empty(), Optional.empty(), Optional.empty());

  record Split(ChildOrigin origin, LocalReplica parent) {}

  Ancestry recoveredAt(LogBase base) {
    return new Ancestry(Optional.of(base), base.parent().map(LogBase.Parent::replica), split);
  }

  Ancestry awaiting(Split applied) {
    return new Ancestry(recovered, parent, Optional.of(applied));
  }

  Ancestry begunIn(long replica) {
    return new Ancestry(recovered, Optional.of(replica), split);
  }

  Ancestry withoutSplit() {
    return new Ancestry(recovered, parent, Optional.empty());
  }

  Ancestry independent() {
    return new Ancestry(recovered, Optional.empty(), split);
  }

  /** The replicas whose engines it needs, now or after a crash. */
  Stream<Long> sources() {
    return Stream.concat(parent.stream(), split.map(found -> found.parent().replica()).stream());
  }

  Optional<LogBase.Parent> parentInLog() {
    return recovered.flatMap(LogBase::parent);
  }

  /** Whether its log shows that a split must not make it again. */
  boolean hasOwnLog() {
    return recovered.isPresent() && parentInLog().isEmpty();
  }
}
