package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.LossCommand;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Asks the nodes for their survivors and successors, and makes a {@link RecoveryPlan}. */
record RecoveryPlanner(CutRequestSender calls) {

  private static final long REPORT_NANOS = Duration.ofSeconds(3).toNanos();

  RecoveryPlan plan(ClusterState state, ShardLoss loss) {
    List<Long> silent = loss.silentNodes().stream().map(NodeInfo::id).toList();
    List<Survivor> survivors = new ArrayList<>(state.recoveries().survivorsOf(loss.keyspace()));
    List<Long> toFence = loss.shardsToFence().stream().map(ShardDescriptor::id).toList();
    survivors.addAll(Survivor.leftBy(state, loss.keyspace(), toFence, silent));
    List<CutReply> replies =
        calls.send(
            survivors.stream()
                .map(each -> new RecoveryRequest.Describe(each.replica()).to(each.node()))
                .toList(),
            REPORT_NANOS);
    List<RecoveryPlan.Candidate> candidates = new ArrayList<>();
    for (int i = 0; i < survivors.size(); i++) {
      SurvivorReport report =
          replies.get(i) instanceof CutReply.Page(byte[] encoded)
              ? SurvivorReport.decode(encoded)
              : SurvivorReport.of(SurvivorReport.Condition.SILENT);
      candidates.add(new RecoveryPlan.Candidate(survivors.get(i), report));
    }
    return RecoveryPlan.of(state, loss, candidates, fills(state, loss));
  }

  private Map<Long, FillReport> fills(ClusterState state, ShardLoss loss) {
    long usableNodes = state.nodes().stream().filter(node -> node.state().isUsable()).count();
    int replicas = loss.keyspace().replicationFactor();
    Map<Long, FillReport> reports = new HashMap<>();
    List<Long> replaced = new ArrayList<>();
    List<CutRequestSender.Call> asked = new ArrayList<>();
    for (ShardLoss.Lost lost : loss.shards()) {
      ShardDescriptor shard = lost.shard();
      if (LossCommand.Found.isDue(state, shard) && usableNodes < replicas) {
        reports.put(
            shard.id(),
            new FillReport(0, "it needs %d nodes that take replicas".formatted(replicas)));
      }
      for (ShardDescriptor successor : state.withSameRange(shard).stream().toList()) {
        for (long node : successor.nodes()) {
          replaced.add(shard.id());
          asked.add(new RecoveryRequest.GetProgress(successor.id()).to(node));
        }
      }
    }
    List<CutReply> replies = calls.send(asked, REPORT_NANOS);
    for (int i = 0; i < replies.size(); i++) {
      if (replies.get(i) instanceof CutReply.Page(byte[] encoded)) {
        reports.merge(replaced.get(i), FillReport.decode(encoded), FillReport::and);
      }
    }
    return reports;
  }
}
