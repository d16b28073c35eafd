package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Writes keys of one leaderless shard, all with the same outcome. First it asks a majority for the
 * keys' versions, and then sends the writes with higher ones to all replicas. Otherwise a node
 * whose clock is behind writes after an acknowledged write, and the older value stays (rule L1).
 *
 * <p>The versions are chosen once, and all attempts send the same (rule L2). So a replica may get a
 * write several times, and no attempt can undo a later write.
 */
final class QuorumWrite implements Request<ShardDescriptor, Outcome.OfWrite> {

  /** The values that a replica reads for their versions, in one round. */
  private static final int READ_BYTES_MAX = 4 << 20;

  private final CoordinatorContext context;
  private final List<Command.Write> writes;
  private final List<byte[]> keys;
  private final ConsistencyLevel level;
  private final Supplier<Outcome.Refusal> withoutShard;

  /** How many of the first keys a majority has told the versions of. */
  private int askedKeys;

  /** The latest time in those answers. */
  private long knownTime;

  /** Empty until the versions are chosen. */
  private List<RegisterPage.Row> rows = List.of();

  private boolean mayBeStored;
  private Outcome.Refusal refusal = new Outcome.NoQuorum(0, 0);

  /**
   * @param writes puts and deletions of different keys. If they are stored, the outcome is an
   *     {@link Outcome.GroupWritten}
   * @param withoutShard the outcome if the map has no shard for the first key
   */
  QuorumWrite(
      CoordinatorContext context,
      List<Command.Write> writes,
      ConsistencyLevel level,
      Supplier<Outcome.Refusal> withoutShard) {
    this.context = context;
    this.writes = writes;
    keys = writes.stream().map(Command::key).toList();
    this.level = level;
    this.withoutShard = withoutShard;
  }

  @Override
  public Attempt<Outcome.OfWrite> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    // The change to read-only begins an epoch, so a node with an old map finds no majority (rule
    // L6).
    if (shard.settings().readOnly()) {
      return new Attempt.Done<>(mayBeStored ? new Outcome.Unknown() : new Outcome.ReadOnly(), true);
    }
    if (CoordinatorContext.firstOwnedBy(shard, keys).size() < keys.size()) {
      return new Attempt.Done<>(
          mayBeStored ? new Outcome.Unknown() : new Outcome.Busy(Limit.SHARD_SPLIT), false);
    }
    ReplicaNodes nodes =
        ReplicaNodes.of(shard, context.node().self(), PartitionKey.hash(keys.getFirst()));
    while (askedKeys < keys.size()) {
      var versions = new Round<ReplicaReply>(nodes.voters(), level.of(nodes));
      var request =
          new ReplicaRequest.GetVersions(
              shard.id(), shard.epoch(), READ_BYTES_MAX, keys.subList(askedKeys, keys.size()));
      List<ReplicaReply> failures =
          context.calls().ask(versions, _ -> request, context.attemptUntil(deadlineNanos));
      if (!versions.hasEnough()) {
        return failed(versions, nodes, failures);
      }
      knownTime = Math.max(knownTime, newestTime(versions));
      askedKeys += new ReplicaValues(versions.answers()).keyCount();
    }
    if (rows.isEmpty()) {
      rows = withVersionsAbove(knownTime, deadlineNanos);
    }
    return rows.isEmpty()
        ? new Attempt.Done<>(new Outcome.Busy(Limit.VERSION_CLOCK), true)
        : store(shard, nodes, context.attemptUntil(deadlineNanos));
  }

  private static long newestTime(Round<ReplicaReply> versions) {
    long newest = 0;
    for (ReplicaReply answer : versions.answers().values()) {
      var found = (ReplicaReply.Found) answer;
      if (Version.isValidTime(found.time())) {
        newest = Math.max(newest, found.time());
      }
      for (RegisterValue value : found.values()) {
        newest = Math.max(newest, Version.timeOf(value.version()));
      }
    }
    return newest;
  }

  /** Empty if this node can't give versions now. */
  private List<RegisterPage.Row> withVersionsAbove(long time, long deadlineNanos) {
    List<RegisterPage.Row> versioned = new ArrayList<>(writes.size());
    for (Command.Write write : writes) {
      OptionalLong version = context.nextVersion(time, deadlineNanos);
      if (version.isEmpty()) {
        return List.of();
      }
      Optional<byte[]> value =
          write instanceof Command.Put put ? Optional.of(put.value()) : Optional.empty();
      versioned.add(
          new RegisterPage.Row(write.key(), new RegisterValue(version.getAsLong(), value)));
    }
    return versioned;
  }

  private Attempt<Outcome.OfWrite> store(ShardDescriptor shard, ReplicaNodes nodes, long until) {
    ReplicaRequest.Store store = context.write(shard, rows, until);
    var stored = new Round<ReplicaReply>(nodes.voters(), level.of(nodes));
    List<ReplicaReply> failures = context.calls().askAll(stored, _ -> store, until);
    if (stored.hasEnough()) {
      // Only now: a learner could spread a write that was reported as not done.
      context.calls().tell(nodes.learners(), store, until);
      return new Attempt.Done<>(
          new Outcome.GroupWritten(rows.stream().map(QuorumWrite::outcome).toList()), true);
    }
    mayBeStored |=
        !stored.isOver()
            || !stored.answers().isEmpty()
            || failures.stream().anyMatch(ReplicaReply.Unknown.class::isInstance);
    return failed(stored, nodes, failures);
  }

  private static Outcome outcome(RegisterPage.Row stored) {
    long version = stored.value().version();
    return stored.isDeletion() ? new Outcome.Deleted(version) : new Outcome.Replaced(version);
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
    for (ReplicaReply failure : failures) {
      if (!mayBeStored && failure instanceof ReplicaReply.Busy(Limit limit)) {
        return new Attempt.Done<>(new Outcome.Busy(limit), true);
      }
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
