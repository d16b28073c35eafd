package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.leaderless.Round;
import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.RegisterPage;
import dev.kvorum.kvnode.shard.machine.RegisterValue;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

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

  /** Why {@link #run} has left values empty. */
  Outcome.Refusal refusal() {
    return refusal;
  }

  /** The values of the first keys; empty for a key whose value no majority is known to have. */
  List<Optional<RegisterValue>> run(ReadGroup group) {
    var round = new Round<ReplicaReply>(nodes.voters(), nodes.majority());
    ReplicaRequest request = ReplicaRequest.values(shard, group.bytesMax(), group.keys());
    context.calls().askAll(round, _ -> request, deadlineNanos);
    refusal = new Outcome.NoQuorum(round.answers().size(), nodes.voters().size());
    if (!round.hasEnough()) {
      return Collections.nCopies(group.keys().size(), Optional.empty());
    }
    var answers = new ReplicaValues(round.answers());
    List<RegisterPage.Row> newest = newestRows(answers, group);
    List<Long> holders = new ArrayList<>(round.answers().keySet());
    List<RegisterPage.Row> lacked = new ArrayList<>();
    for (int i = 0; i < newest.size(); i++) {
      int key = i;
      RegisterPage.Row row = newest.get(key);
      if (!answers.allHave(key, row.value())) {
        lacked.add(row);
        holders.removeIf(node -> !answers.has(node, key, row.value()));
      }
    }
    boolean isRepaired = lacked.isEmpty() || copy(lacked, holders);
    return newest.stream()
        .map(row -> Optional.of(row.value()).filter(_ -> isRepaired || !lacked.contains(row)))
        .toList();
  }

  /** The first ones, as far as they fit into the group; at least one. */
  private static List<RegisterPage.Row> newestRows(ReplicaValues answers, ReadGroup group) {
    List<RegisterPage.Row> rows = new ArrayList<>();
    int keyCount = answers.keyCount();
    long bytes = 0;
    for (int key = 0; key < keyCount; key++) {
      RegisterValue newest = answers.newest(key);
      bytes += newest.value().map(value -> value.length).orElse(0);
      if (key > 0 && bytes > group.bytesMax()) {
        break;
      }
      rows.add(new RegisterPage.Row(group.keys().get(key), newest));
    }
    return rows;
  }

  /**
   * @param holders the nodes that have all of the rows
   */
  private boolean copy(List<RegisterPage.Row> rows, List<Long> holders) {
    List<Long> behind = nodes.voters().stream().filter(node -> !holders.contains(node)).toList();
    ReplicaRequest.Store store = context.copy(shard, rows, deadlineNanos);
    var round = new Round<ReplicaReply>(behind, nodes.majority() - holders.size());
    List<ReplicaReply> failures = context.calls().askAll(round, _ -> store, deadlineNanos);
    boolean isBusy =
        failures.stream()
            .anyMatch(why -> why instanceof ReplicaReply.Busy || why instanceof ReplicaReply.Full);
    refusal =
        isBusy
            ? new Outcome.Busy()
            : new Outcome.NoQuorum(holders.size() + round.answers().size(), nodes.voters().size());
    return round.hasEnough();
  }
}
