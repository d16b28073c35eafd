package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.List;
import java.util.Optional;

/** Describes a {@link RecoveryPlan} for the admin API. Pure. */
record SurvivorAnswer(ClusterState state, long nowMillis) {

  static final SurvivorInfo LEADERLESS = new SurvivorInfo(List.of(), List.of(), false, true);

  SurvivorInfo of(RecoveryPlan plan) {
    return new SurvivorInfo(
        plan.parts().stream().map(this::part).toList(),
        plan.refused().stream().map(this::refusal).toList(),
        plan.isFinal(),
        false);
  }

  private SurvivorInfo.Part part(RecoveryPlan.Part part) {
    var fill =
        new SurvivorInfo.Fill(
            part.fill().doneBytes(),
            Optional.of(part.fill().obstacle()).filter(text -> !text.isEmpty()));
    return new SurvivorInfo.Part(
        Labels.id(part.lost().shard().id()),
        part.range().from(),
        part.range().to(),
        part.source().map(source -> source(source, part.bytes())),
        Optional.of(fill).filter(_ -> part.lost().phase() == ShardPhase.REPLACING));
  }

  private SurvivorInfo.Source source(RecoveryPlan.Candidate source, long bytes) {
    Survivor survivor = source.survivor();
    return new SurvivorInfo.Source(
        Labels.id(survivor.replica()),
        nodeOf(survivor),
        survivor.suspect(),
        Optional.of(source.report().end().lastWriteMillis())
            .filter(millis -> millis != 0)
            .map(millis -> Math.max(0, nowMillis - millis)),
        bytes);
  }

  private SurvivorInfo.Refusal refusal(RecoveryPlan.Candidate refused) {
    Survivor survivor = refused.survivor();
    return new SurvivorInfo.Refusal(
        Labels.id(survivor.shard()),
        Labels.id(survivor.replica()),
        nodeOf(survivor),
        refused.isUsable() ? "suspect" : Labels.word(refused.report().condition()));
  }

  private String nodeOf(Survivor survivor) {
    return state.node(survivor.node()).map(NodeInfo::label).orElse("a removed node");
  }
}
