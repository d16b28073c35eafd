package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.RegisterValue;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Writes one key of a leaderless shard. First it asks a majority for the key's version, and then
 * sends the write with a higher one to all replicas. Otherwise a node whose clock is behind writes
 * after an acknowledged write, and the older value stays (rule L1).
 *
 * <p>The version is chosen once, and all attempts send the same (rule L2). So a replica may get the
 * write several times, and no attempt can undo a later write.
 */
final class QuorumWrite implements Request<ShardDescriptor, Outcome.OfWrite> {

  private final CoordinatorContext context;
  private final byte[] key;
  private final Optional<byte[]> value;
  private final ConsistencyLevel level;
  private final Supplier<Outcome.Refusal> withoutShard;
  private long version = Version.NONE;
  private boolean mayBeStored;
  private Outcome.Refusal refusal = new Outcome.NoQuorum(0, 0);

  /**
   * @param value empty to delete the key
   * @param withoutShard the outcome if the map has no shard for the key
   */
  QuorumWrite(
      CoordinatorContext context,
      byte[] key,
      Optional<byte[]> value,
      ConsistencyLevel level,
      Supplier<Outcome.Refusal> withoutShard) {
    this.context = context;
    this.key = key;
    this.value = value;
    this.level = level;
    this.withoutShard = withoutShard;
  }

  @Override
  public Attempt<Outcome.OfWrite> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    ReplicaNodes nodes = ReplicaNodes.of(shard, context.node().self(), PartitionKey.hash(key));
    long until = context.attemptUntil(deadlineNanos);
    if (version == Version.NONE) {
      var versions = new Round<ReplicaReply>(nodes.voters(), level.of(nodes));
      List<ReplicaReply> failures =
          context
              .calls()
              .ask(
                  versions,
                  _ -> new ReplicaRequest.GetVersion(shard.id(), shard.epoch(), key),
                  until);
      if (!versions.hasEnough()) {
        return failed(versions, nodes, failures);
      }
      OptionalLong next = context.nextVersion(newestTime(versions));
      if (next.isEmpty()) {
        return new Attempt.Done<>(new Outcome.Busy(), true);
      }
      version = next.getAsLong();
    }
    return store(shard, nodes, until);
  }

  private static long newestTime(Round<ReplicaReply> versions) {
    long newest = 0;
    for (ReplicaReply answer : versions.answers().values()) {
      var found = (ReplicaReply.Found) answer;
      newest = Math.max(newest, Math.max(found.time(), Version.timeOf(found.value().version())));
    }
    return newest;
  }

  private Attempt<Outcome.OfWrite> store(ShardDescriptor shard, ReplicaNodes nodes, long until) {
    ReplicaRequest.Store store =
        context.write(shard, key, new RegisterValue(version, value), until);
    var stored = new Round<ReplicaReply>(nodes.voters(), level.of(nodes));
    List<ReplicaReply> failures = context.calls().askAll(stored, _ -> store, until);
    if (stored.hasEnough()) {
      // Only now: a learner could spread a write that was reported as not done.
      context.calls().tell(nodes.learners(), store, until);
      return new Attempt.Done<>(
          value.isPresent() ? new Outcome.Replaced(version) : new Outcome.Deleted(version), true);
    }
    mayBeStored |=
        !stored.isOver()
            || !stored.answers().isEmpty()
            || failures.stream().anyMatch(ReplicaReply.Unknown.class::isInstance);
    return failed(stored, nodes, failures);
  }

  /** Ends a write if waiting doesn't help. */
  private Attempt<Outcome.OfWrite> failed(
      Round<ReplicaReply> round, ReplicaNodes nodes, List<ReplicaReply> failures) {
    refusal = new Outcome.NoQuorum(round.answers().size(), nodes.voters().size());
    if (!mayBeStored && failures.stream().anyMatch(ReplicaReply.DiskFull.class::isInstance)) {
      return new Attempt.Done<>(new Outcome.DiskFull(), true);
    }
    if (!mayBeStored && failures.stream().anyMatch(ReplicaReply.MemoryFull.class::isInstance)) {
      return new Attempt.Done<>(new Outcome.MemoryFull(), true);
    }
    if (!mayBeStored && failures.stream().anyMatch(ReplicaReply.Busy.class::isInstance)) {
      return new Attempt.Done<>(new Outcome.Busy(), true);
    }
    long full = failures.stream().filter(ReplicaReply.Full.class::isInstance).count();
    return nodes.voters().size() - full < round.needed()
        ? new Attempt.Done<>(new Outcome.Unknown(), false)
        : new Attempt.NoLeader<>();
  }

  @Override
  public Outcome.OfWrite timedOut() {
    return mayBeStored ? new Outcome.Unknown() : refusal;
  }

  @Override
  public Outcome.OfWrite withoutTarget() {
    return mayBeStored ? new Outcome.Unknown() : withoutShard.get();
  }
}
