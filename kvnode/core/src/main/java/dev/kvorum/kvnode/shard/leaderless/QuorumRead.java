package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Reads the first keys of a group at a majority of their shard's replicas. The nearest one sends
 * its values, the others only versions. Keys whose versions differ need a {@link ReadRepair}.
 *
 * <p>Several keys get one attempt, and their result may be empty. So no key waits for another one
 * that can't be repaired.
 */
final class QuorumRead implements Request<ShardDescriptor, List<Outcome.OfRead>> {

  private final CoordinatorContext context;
  private final ReadGroup group;
  private final Supplier<Outcome.Refusal> withoutShard;
  private Outcome.Refusal refusal = new Outcome.NoQuorum(0, 0);

  /**
   * @param group of different keys
   * @param withoutShard the outcome if the map has no shard for the first key
   */
  QuorumRead(CoordinatorContext context, ReadGroup group, Supplier<Outcome.Refusal> withoutShard) {
    this.context = context;
    this.group = group;
    this.withoutShard = withoutShard;
  }

  @Override
  public Attempt<List<Outcome.OfRead>> send(
      ShardDescriptor shard, int attempt, long deadlineNanos) {
    ReplicaNodes nodes =
        ReplicaNodes.of(shard, context.node().self(), PartitionKey.hash(group.keys().getFirst()));
    List<RegisterValue> found = read(shard, nodes, context.attemptUntil(deadlineNanos));
    if (found.isEmpty() && group.keys().size() == 1) {
      return new Attempt.NoLeader<>();
    }
    List<Outcome.OfRead> outcomes = new ArrayList<>(found.size());
    found.forEach(value -> outcomes.add(outcome(value)));
    return new Attempt.Done<>(outcomes, true);
  }

  /** Empty if too few replicas answer. */
  static Optional<RegisterValue> readOnce(
      CoordinatorContext context,
      byte[] key,
      ShardDescriptor shard,
      ReplicaNodes nodes,
      long until) {
    return new QuorumRead(context, ReadGroup.of(key), Outcome.NoSuchKeyspace::new)
        .read(shard, nodes, until).stream().findFirst();
  }

  /** The values of the first keys, as far as a majority has them. */
  private List<RegisterValue> read(ShardDescriptor shard, ReplicaNodes nodes, long until) {
    List<byte[]> keys = CoordinatorContext.firstOwnedBy(shard, group.keys());
    List<Optional<RegisterValue>> equal = equalAtMajority(shard, nodes, keys, until);
    List<byte[]> differing = new ArrayList<>();
    for (int key = 0; key < equal.size(); key++) {
      if (equal.get(key).isEmpty()) {
        differing.add(keys.get(key));
      }
    }
    Deque<RegisterValue> repaired = new ArrayDeque<>();
    if (!differing.isEmpty()) {
      var repair = new ReadRepair(context, shard, nodes, until);
      repaired.addAll(repair.run(new ReadGroup(differing, group.bytesMax())));
      refusal = repair.refusal();
    }
    List<RegisterValue> found = new ArrayList<>(equal.size());
    for (Optional<RegisterValue> value : equal) {
      if (value.isEmpty() && repaired.isEmpty()) {
        break;
      }
      found.add(value.orElseGet(repaired::remove));
    }
    return found;
  }

  static Outcome.OfRead outcome(RegisterValue found) {
    return found
        .value()
        .<Outcome.OfRead>map(
            value -> new Outcome.Found(value, found.version(), OptionalLong.empty()))
        .orElseGet(() -> new Outcome.Missing(OptionalLong.empty()));
  }

  /** The values of the first keys, each if a majority has the same version. */
  private List<Optional<RegisterValue>> equalAtMajority(
      ShardDescriptor shard, ReplicaNodes nodes, List<byte[]> keys, long until) {
    long nearest = nodes.voters().getFirst();
    var round = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    context
        .calls()
        .ask(
            round,
            node ->
                node == nearest
                    ? ReplicaRequest.values(shard, group.bytesMax(), keys)
                    : new ReplicaRequest.GetVersions(
                        shard.id(), shard.epoch(), group.bytesMax(), keys),
            until);
    var answers = new ReplicaValues(round.answers());
    if (!round.hasEnough() || !round.answers().containsKey(nearest)) {
      return Collections.nCopies(keys.size(), Optional.empty());
    }
    List<Optional<RegisterValue>> equal = new ArrayList<>(keys.size());
    for (int key = 0, count = answers.keyCount(); key < count; key++) {
      RegisterValue value = answers.value(nearest, key);
      equal.add(answers.allHave(key, value) ? Optional.of(value) : Optional.empty());
    }
    return equal;
  }

  @Override
  public List<Outcome.OfRead> timedOut() {
    return List.of(refusal);
  }

  @Override
  public List<Outcome.OfRead> withoutTarget() {
    return Collections.nCopies(group.keys().size(), withoutShard.get());
  }
}
