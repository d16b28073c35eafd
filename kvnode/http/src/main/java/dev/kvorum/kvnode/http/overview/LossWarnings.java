package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.text.ShellWord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@link Warnings} about shards whose majority is on dead nodes, or damaged. Pure. */
record LossWarnings(Overview overview, Runbook runbook) {
  /** One for each keyspace. */
  List<Warning> all() {
    Map<Long, NodeHealth> health =
        overview.nodes().stream()
            .collect(Collectors.toMap(OverviewNode::id, OverviewNode::healthOrSound));
    Set<Long> led =
        overview.shards().stream()
            .filter(shard -> shard.leader().isPresent())
            .map(OverviewShard::id)
            .collect(Collectors.toSet());
    return new ShardLoss.Evidence(
            overview.state(),
            _ -> true,
            node -> health.getOrDefault(node, NodeHealth.SOUND),
            led::contains)
        .all().stream().map(this::warning).toList();
  }

  private Warning warning(ShardLoss loss) {
    String name = loss.keyspace().name();
    return new Warning(
        "KvorumShardLost",
        Severity.CRITICAL,
        "Keyspace %s has lost %s.".formatted(name, Wording.count(loss.shards().size(), "shard")),
        loss.ids(),
        loss.silentNodes().stream().map(NodeInfo::id).toList(),
        Step.of(advice(loss), runbook.kvWithFiles("keyspaces recover " + ShellWord.quoted(name))));
  }

  private String advice(ShardLoss loss) {
    if (loss.shards().stream().allMatch(lost -> lost.phase() == ShardPhase.REPLACING)) {
      Recoveries recoveries = overview.state().recoveries();
      return loss.shards().stream().anyMatch(lost -> recoveries.sourceOf(lost.shard()).isPresent())
          ? "New shards are being filled from the surviving replicas. This shows how far they are:"
          : "Empty shards take their place as soon as enough nodes have room.";
    }
    String awaited =
        loss.silentNodes().stream()
            .filter(node -> ShardLoss.mayReturn(overview.state(), node))
            .map(node -> Runbook.likelyName(runbook.deployment(), node))
            .collect(Collectors.joining(", "));
    return (awaited.isEmpty()
            ? "Too few replicas are left for a repair."
            : "Bring %s back if you can.".formatted(awaited))
        + " This shows what is lost and the ways out, and changes nothing:";
  }
}
