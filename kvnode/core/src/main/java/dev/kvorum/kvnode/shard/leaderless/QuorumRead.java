package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.PartitionKey;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.RegisterValue;
import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import dev.kvorum.kvnode.shard.route.RequestRetry.Request;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Reads one key of a leaderless shard at a majority of its replicas. The nearest one sends its
 * value, the others only versions. If they differ, the newest value is first written to a majority.
 * Otherwise one client sees a write that was under way, and the next one the value before it (rule
 * L3).
 */
final class QuorumRead implements Request<ShardDescriptor, Outcome.OfRead> {

  private final CoordinatorContext context;
  private final byte[] key;
  private final Supplier<Outcome.Refusal> withoutShard;
  private Outcome.Refusal refusal = new Outcome.NoQuorum(0, 0);

  /**
   * @param withoutShard the outcome if the map has no shard for the key
   */
  QuorumRead(CoordinatorContext context, byte[] key, Supplier<Outcome.Refusal> withoutShard) {
    this.context = context;
    this.key = key;
    this.withoutShard = withoutShard;
  }

  @Override
  public Attempt<Outcome.OfRead> send(ShardDescriptor shard, int attempt, long deadlineNanos) {
    ReplicaNodes nodes = ReplicaNodes.of(shard, context.node().self(), PartitionKey.hash(key));
    return read(shard, nodes, context.attemptUntil(deadlineNanos))
        .<Attempt<Outcome.OfRead>>map(value -> new Attempt.Done<>(outcome(value), true))
        .orElseGet(Attempt.NoLeader::new);
  }

  /** Empty if too few replicas answer. */
  Optional<RegisterValue> read(ShardDescriptor shard, ReplicaNodes nodes, long until) {
    return equalAtMajority(shard, nodes, until).or(() -> readRepair(shard, nodes, until));
  }

  static Outcome.OfRead outcome(RegisterValue found) {
    return found
        .value()
        .<Outcome.OfRead>map(
            value -> new Outcome.Found(value, found.version(), OptionalLong.empty()))
        .orElseGet(() -> new Outcome.Missing(OptionalLong.empty()));
  }

  /** The value, if a majority has the same version. */
  private Optional<RegisterValue> equalAtMajority(
      ShardDescriptor shard, ReplicaNodes nodes, long until) {
    long nearest = nodes.voters().getFirst();
    var round = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    context
        .calls()
        .ask(
            round,
            node ->
                node == nearest
                    ? new ReplicaRequest.GetValue(shard.id(), shard.epoch(), false, key)
                    : new ReplicaRequest.GetVersion(shard.id(), shard.epoch(), key),
            until);
    refusal = new Outcome.NoQuorum(round.answers().size(), nodes.voters().size());
    return round.hasEnough()
        ? Optional.ofNullable(round.answers().get(nearest))
            .map(QuorumRead::value)
            .filter(value -> holders(value, round.answers().values()) == round.answers().size())
        : Optional.empty();
  }

  /** Writes the newest value to the replicas that lack it, until a majority has it. */
  private Optional<RegisterValue> readRepair(
      ShardDescriptor shard, ReplicaNodes nodes, long until) {
    var round = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    context
        .calls()
        .askAll(
            round, _ -> new ReplicaRequest.GetValue(shard.id(), shard.epoch(), false, key), until);
    refusal = new Outcome.NoQuorum(round.answers().size(), nodes.voters().size());
    if (!round.hasEnough()) {
      return Optional.empty();
    }
    Map<Long, ReplicaReply> answers = round.answers();
    RegisterValue newest =
        answers.values().stream()
            .map(QuorumRead::value)
            .max(Comparator.comparingLong(RegisterValue::version))
            .orElseThrow();
    int lacking = nodes.majority() - holders(newest, answers.values());
    return lacking <= 0 || copy(shard, nodes, newest, answers, lacking, until)
        ? Optional.of(newest)
        : Optional.empty();
  }

  private boolean copy(
      ShardDescriptor shard,
      ReplicaNodes nodes,
      RegisterValue newest,
      Map<Long, ReplicaReply> answers,
      int lacking,
      long until) {
    List<Long> behind =
        nodes.voters().stream()
            .filter(node -> !answers.containsKey(node) || !has(answers.get(node), newest))
            .toList();
    ReplicaRequest.Store store = context.copy(shard, key, newest, until);
    var round = new Round<ReplicaReply>(behind, lacking);
    List<ReplicaReply> failures = context.calls().askAll(round, _ -> store, until);
    boolean isBusy =
        failures.stream()
            .anyMatch(why -> why instanceof ReplicaReply.Busy || why instanceof ReplicaReply.Full);
    refusal =
        isBusy
            ? new Outcome.Busy()
            : new Outcome.NoQuorum(
                nodes.majority() - lacking + round.answers().size(), nodes.voters().size());
    return round.hasEnough();
  }

  private static int holders(RegisterValue value, Collection<ReplicaReply> answers) {
    return (int) answers.stream().filter(answer -> has(answer, value)).count();
  }

  private static boolean has(ReplicaReply answer, RegisterValue value) {
    return value(answer).version() == value.version();
  }

  static RegisterValue value(ReplicaReply answer) {
    return ((ReplicaReply.Found) answer).value();
  }

  @Override
  public Outcome.OfRead timedOut() {
    return refusal;
  }

  @Override
  public Outcome.OfRead withoutTarget() {
    return withoutShard.get();
  }
}
