package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.live.FakeNodes.Answer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Changes of a cluster's replication factor. */
@ExtendWith(K3s.class)
class ReplicationLiveTest {
  private static final String CHANGE = "PUT /admin/keyspaces/default";

  @Test
  void itRisesAfterNodesHaveJoinedAndFallsBeforeTheyAreDrained(LiveCluster cluster)
      throws Exception {
    cluster.create(3);
    FakeKeyspaces keyspaces = cluster.nodes().keyspaces();
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      cluster.patchSpec("{\"replicas\":5,\"replicationFactor\":5}");
      assertEquals(
          "shards that have yet to follow replicationFactor 5: 2",
          cluster.awaitReason("Progressing", "Replicating"));
      assertEquals(List.of(0, 1, 2, 3, 4), cluster.nodes().ordinals());
      keyspaces.finishReplication("default");
      cluster.awaitDesiredState();

      cluster.patchSpec("{\"replicas\":3,\"replicationFactor\":3}");
      cluster.awaitReason("Progressing", "Replicating");
      cluster.awaitReconciliation();
      assertEquals(List.of(CHANGE, CHANGE), cluster.nodes().changes());
      keyspaces.finishReplication("default");
      cluster.awaitDesiredState();
      assertEquals(List.of(0, 1, 2), cluster.nodes().ordinals());
    }
  }

  @Test
  void aRefusedFactorIsNamedAndHoldsUpNoRoll(LiveCluster cluster) throws Exception {
    cluster.create(3);
    FakeKeyspaces keyspaces = cluster.nodes().keyspaces();
    keyspaces.refuseFactors(Optional.of(Answer.problem(409, "It can't change.")));
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      cluster.patchSpec("{\"replicationFactor\":1,\"image\":\"kvorum/kvnode:other\"}");
      String why = cluster.awaitReason("Accepted", "ReplicationRefused");
      assertTrue(why.endsWith("It can't change."), why);
      assertEquals(
          3, cluster.nodes().changes().stream().filter(each -> each.endsWith("/permit")).count());

      keyspaces.refuseFactors(Optional.empty());
      cluster.awaitReason("Progressing", "Replicating");
      cluster.await("Accepted", true);
    }
  }
}
