package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A cluster with three shards of 4 GiB. */
class CopySummaryTest {

  private ClusterState state = FormedCluster.of(3, 3, 1, 2, 3);

  @Test
  void aRebuildIsShownBetweenItsSnapshotsAndNotAfterThem() {
    var done = new CopyProgress(Kind.REBUILD, 1, new ByteProgress(1L << 30, 0));
    assertEquals(List.of(), texts(List.of(), new CopyReport(3, done, 0)));
    state = new NodeJoined(4, 2, 1, "c:1", "").applyUnversioned(state);
    assertEquals(
        List.of("node 2 copies 4 shards from other nodes: 1.0 GiB done, 8.0 GiB to go"),
        texts(List.of(), new CopyReport(4, done, 0)));
  }

  @Test
  void aRebuildIncludesTheReplicasOfTheFormerNodeThatHaveNotBegun() {
    state = new NodeJoined(4, 2, 1, "c:1", "").applyUnversioned(state);
    assertEquals(
        List.of(
            "node 2 copies 4 shards from other nodes: 1.0 GiB done, 11.0 GiB to go, about 11 min left"),
        texts(List.of(), report(4, Kind.REBUILD, 1)));
  }

  @Test
  void aRebuildIncludesTheReplicasThatAwaitASnapshot() {
    long waiting = state.shard(2).orElseThrow().replicaOn(3).orElseThrow();
    assertEquals(
        List.of(
            "node 2 copies 2 shards from other nodes: 1.0 GiB done, 7.0 GiB to go, about 7 min left"),
        texts(List.of(waiting), report(3, Kind.REBUILD, 1)));
  }

  @Test
  void aRestoreThatHasChangedNodesIsCountedOnce() {
    assertEquals(
        List.of("a restore loads keyspace default: 3.0 GiB done, 1.0 GiB to go, about 60 s left"),
        texts(List.of(), report(1, Kind.RESTORE, 2), report(2, Kind.RESTORE, 3)));
  }

  @Test
  void anInstallationThatHasNotBegunWaits() {
    var queued = observed(List.of(), report(3, Kind.INSTALLATION, 0));
    String text = CopySummary.ofShard(1, _ -> true, state, queued).orElseThrow().text(state);
    assertEquals("the new replica waits to install its snapshot (step 2 of 2)", text.split(":")[0]);
  }

  private List<String> texts(List<Long> behind, CopyReport... reports) {
    return CopySummary.allOf(state, observed(behind, reports)).stream()
        .map(summary -> summary.text(state))
        .toList();
  }

  private Optional<ObservedCluster> observed(List<Long> behind, CopyReport... reports) {
    Map<Long, ShardSummary> shards = new HashMap<>();
    for (long shard = 1; shard <= 3; shard++) {
      long leader = state.shard(shard).orElseThrow().replicaOn(1).orElseThrow();
      shards.put(
          shard, new ShardSummary(1, Map.of(leader, new ReplicaSummary(true, 0, false, 4L << 30))));
    }
    return Optional.of(
        new ObservedCluster(
            List.of(), Map.of(), shards, Map.of(), List.of(), behind, List.of(reports)));
  }

  /** Of shard 1, at a gibibyte a minute. */
  private static CopyReport report(long node, Kind kind, long gibibytes) {
    var bytes = new ByteProgress(gibibytes << 30, 4L << 30);
    return new CopyReport(node, new CopyProgress(kind, 1, bytes), (4 - gibibytes) * 60_000);
  }
}
