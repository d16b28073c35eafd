package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads the newest values of keys, and writes them to the replicas that lack them until a majority
 * has them. Otherwise one client sees a write that was under way, and the next one the value before
 * it (rule L3).
 */
final class ReadRepair {

  private final CoordinatorContext context;
  private final ShardDescriptor shard;
  private final ReplicaNodes nodes;
  private final long deadlineNanos;
  private Outcome.Refusal refusal = new Outcome.NoQuorum(0, 0);

  ReadRepair(
      CoordinatorContext context, ShardDescriptor shard, ReplicaNodes nodes, long deadlineNanos) {
    this.context = context;
    this.shard = shard;
    this.nodes = nodes;
    this.deadlineNanos = deadlineNanos;
  }

  /** Why {@link #run} has failed. */
  Outcome.Refusal refusal() {
    return refusal;
  }

  /** The values of the first keys; none if no majority is known to have them all. */
  List<RegisterValue> run(ReadGroup group) {
    var round = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    ReplicaRequest request = ReplicaRequest.values(shard, group.bytesMax(), group.keys());
    var reached = new ReachedLimit();
    reached.note(context.calls().askAll(round, _ -> request, deadlineNanos));
    refusal = reached.noQuorum(round.answers().size(), nodes.voters().size());
    if (!round.hasEnough()) {
      return List.of();
    }
    var answers = new ReplicaValues(round.answers());
    List<RegisterValue> newest =
        IntStream.range(0, answers.keyCount()).mapToObj(answers::newest).toList();
    List<Long> holders = new ArrayList<>(round.answers().keySet());
    List<RegisterPage.Row> lacked = new ArrayList<>();
    for (int i = 0; i < newest.size(); i++) {
      int key = i;
      RegisterValue value = newest.get(key);
      if (!answers.allHave(key, value)) {
        lacked.add(new RegisterPage.Row(group.keys().get(key), value));
        holders.removeIf(node -> !answers.has(node, key, value));
      }
    }
    return lacked.isEmpty() || copy(lacked, holders) ? newest : List.of();
  }

  /**
   * @param holders the nodes that have all of the rows
   */
  private boolean copy(List<RegisterPage.Row> rows, List<Long> holders) {
    List<Long> behind = nodes.voters().stream().filter(node -> !holders.contains(node)).toList();
    ReplicaRequest.Store store = context.copy(shard, rows, deadlineNanos);
    var round = new Round<ReplicaReply>(behind, nodes.majority() - holders.size());
    List<ReplicaReply> failures = context.calls().askAll(round, _ -> store, deadlineNanos);
    Optional<Limit> reached =
        failures.stream().flatMap(failure -> failure.reachedLimit().stream()).findFirst();
    refusal =
        reached.isPresent()
            ? new Outcome.Busy(reached.get())
            : new Outcome.NoQuorum(holders.size() + round.answers().size(), nodes.voters().size());
    return round.hasEnough();
  }
}
