package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Leaderless shards: those with leaders are tested by {@link ForwardHandlerTest}. */
class StopSafetyCheckTest {

  private static final ShardDescriptor SHARD =
      new ShardDescriptor(
          5,
          "carts",
          HashRange.ALL,
          1,
          List.of(
              new Placement(1, 10, IntendedRole.VOTER),
              new Placement(2, 20, IntendedRole.VOTER),
              new Placement(3, 30, IntendedRole.VOTER),
              new Placement(4, 40, IntendedRole.LEAVING)),
          ShardChange.NONE,
          ShardPhase.ACTIVE,
          ShardSettings.INITIAL,
          DeletionBounds.NONE,
          ShardComparison.NONE);

  @Test
  void aNodeMayStopWhileAMajorityStaysConnected() {
    assertTrue(StopSafetyCheck.judgeLeaderless(SHARD, 10, 10, Set.of(20L, 30L)).safe());
    assertTrue(StopSafetyCheck.judgeLeaderless(SHARD, 10, 20, Set.of(10L, 30L)).safe());
  }

  /** One that has left counts for nothing. */
  @Test
  void aNodeThatAMajorityNeedsMayNotStop() {
    assertEquals(
        List.of("shard 5: only 1 of its 3 replicas would be left and connected, and 2 are needed"),
        StopSafetyCheck.judgeLeaderless(SHARD, 10, 10, Set.of(20L, 40L)).reasons());
  }
}
