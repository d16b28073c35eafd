package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class NodeViewTest {

  @Test
  void aLeaderlessShardWithOneVoterHasSpareVotersOnlyWhenItLacksThatOne() {
    var shard =
        new ShardDescriptor(
            5,
            "carts",
            HashRange.ALL,
            1,
            List.of(new Placement(1, 10, IntendedRole.VOTER)),
            ShardChange.NONE,
            ShardPhase.ACTIVE,
            ShardSettings.INITIAL,
            DeletionBounds.NONE,
            ShardComparison.NONE);
    assertEquals(OptionalInt.empty(), NodeView.spareVoters(shard, node -> node == 10));
    assertEquals(OptionalInt.of(-1), NodeView.spareVoters(shard, node -> node != 10));
  }
}
