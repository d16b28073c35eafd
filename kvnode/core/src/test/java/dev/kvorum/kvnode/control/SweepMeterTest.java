package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SweepMeterTest {

  private final SweepMeter meter = new SweepMeter();

  @Test
  void aLeaderlessLearnerIsAsFarAsItsSizeSays() {
    ClusterState state = FormedCluster.of(1, 3, 100, 101, 102, 103);
    var nodes = new KeyspaceCommand.ShardNodes(List.of(100L, 102L, 103L));
    state =
        new KeyspaceCommand.Create(
                "carts",
                EngineKind.MEMORY,
                List.of(nodes),
                0,
                0,
                0,
                0,
                KeyspaceMode.LEADERLESS,
                HistoryKeeps.KEYS)
            .applyUnversioned(state);
    ShardDescriptor made = state.allShardsOf("carts").findFirst().orElseThrow();
    long shard = made.id();
    state = new StepCompleted(shard, made.epoch(), 0).applyUnversioned(state);
    long epoch = state.shard(shard).orElseThrow().epoch();
    state = new AddLearner(shard, epoch, 101, 0).applyUnversioned(state);

    at(0, state, shard, 100);
    var copy =
        new CopyProgress(CopyProgress.Kind.REBUILD, shard, new ByteProgress(200 << 20, 500 << 20));
    assertEquals(List.of(new CopyReport(101, copy, 30_000)), at(10, state, shard, 200));
  }

  /** The voters compare their keys meanwhile, too. */
  private List<CopyReport> at(int second, ClusterState state, long id, long learnerMebibytes) {
    ShardDescriptor shard = state.shard(id).orElseThrow();
    var replicas =
        Map.of(
            shard.replicaOn(100).orElseThrow(), new ReplicaSummary(true, 0, true, 500 << 20),
            shard.replicaOn(101).orElseThrow(),
                new ReplicaSummary(true, 0, true, learnerMebibytes << 20));
    return meter.report(
        state, Map.of(id, new ShardSummary(100, replicas)), Duration.ofSeconds(second).toNanos());
  }
}
