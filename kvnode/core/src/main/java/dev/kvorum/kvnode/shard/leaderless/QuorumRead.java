package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.RegisterValue;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads the first keys of a group at a majority of their shard's replicas. The nearest one sends
 * its values, the others only versions. Keys whose versions differ need a {@link ReadRepair}.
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
    List<Optional<RegisterValue>> found = read(shard, nodes, context.attemptUntil(deadlineNanos));
    // Keys that need no repair don't wait for a replica that has no room for one.
    boolean isDone =
        refusal instanceof Outcome.Busy
            ? found.stream().anyMatch(Optional::isPresent)
            : found.stream().allMatch(Optional::isPresent);
    return isDone
        ? new Attempt.Done<>(
            found.stream().map(value -> value.map(QuorumRead::outcome).orElse(refusal)).toList(),
            true)
        : new Attempt.NoLeader<>();
  }

  /** Empty if too few replicas answer. */
  static Optional<RegisterValue> readOnce(
      CoordinatorContext context,
      byte[] key,
      ShardDescriptor shard,
      ReplicaNodes nodes,
      long until) {
    return new QuorumRead(context, ReadGroup.of(key), Outcome.NoSuchKeyspace::new)
        .read(shard, nodes, until)
        .getFirst();
  }

  /** The values of the first keys; empty for a key whose value no majority is known to have. */
  private List<Optional<RegisterValue>> read(
      ShardDescriptor shard, ReplicaNodes nodes, long until) {
    List<byte[]> keys = CoordinatorContext.firstOwnedBy(shard, group.keys());
    List<Optional<RegisterValue>> found = equalAtMajority(shard, nodes, keys, until);
    List<Integer> differing =
        IntStream.range(0, found.size()).filter(i -> found.get(i).isEmpty()).boxed().toList();
    if (differing.isEmpty()) {
      return found;
    }
    var repair = new ReadRepair(context, shard, nodes, until);
    List<Optional<RegisterValue>> repaired =
        repair.run(new ReadGroup(differing.stream().map(keys::get).toList(), group.bytesMax()));
    refusal = repair.refusal();
    for (int i = 0; i < repaired.size(); i++) {
      found.set(differing.get(i), repaired.get(i));
    }
    return repaired.size() < differing.size()
        ? found.subList(0, differing.get(repaired.size()))
        : found;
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
    refusal = new Outcome.NoQuorum(round.answers().size(), nodes.voters().size());
    var answers = new ReplicaValues(round.answers());
    if (!round.hasEnough() || !round.answers().containsKey(nearest)) {
      return new ArrayList<>(Collections.nCopies(keys.size(), Optional.empty()));
    }
    return IntStream.range(0, answers.keyCount())
        .mapToObj(
            key ->
                Optional.of(answers.value(nearest, key))
                    .filter(value -> answers.allHave(key, value)))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  @Override
  public List<Outcome.OfRead> timedOut() {
    return Collections.nCopies(group.keys().size(), refusal);
  }

  @Override
  public List<Outcome.OfRead> withoutTarget() {
    return Collections.nCopies(group.keys().size(), withoutShard.get());
  }
}
