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
import dev.kvorum.kvnode.shard.route.NodeControl.Transfer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Node 1 leads a shard with voters on the nodes 1 to 4. */
class TransferChoiceTest {

  private List<Long> suspects = List.of();

  @Test
  void theVoterThatLacksLeastIsChosenUnlessItIsASuspect() {
    Map<Long, Long> lags = Map.of(1L, 0L, 3L, 9L, 4L, 2L);
    assertEquals(new Transfer.Begun(4), choice(lags, Optional.empty()));
    suspects = List.of(4L);
    assertEquals(new Transfer.Begun(3), choice(lags, Optional.empty()));
  }

  @Test
  void aSilentLaggingOrSuspectVoterIsRefusedWithTheReason() {
    Map<Long, Long> lags = Map.of(1L, 0L, 3L, 10_001L, 4L, 0L);
    suspects = List.of(4L);
    assertRefused("no other voter", choice(lags, Optional.empty()));
    assertRefused("silent", choice(lags, Optional.of(2L)));
    assertRefused("lacks 10001 entries", choice(lags, Optional.of(3L)));
    assertRefused("differs", choice(lags, Optional.of(4L)));
    assertEquals(new Transfer.Begun(1), choice(lags, Optional.of(1L)));
    suspects = List.of(1L, 2L, 3L, 4L);
    assertEquals(new Transfer.Begun(4), choice(lags, Optional.of(4L)));
  }

  private static void assertRefused(String why, Transfer choice) {
    assertTrue(
        choice instanceof Transfer.Refused refused && refused.why().contains(why),
        choice::toString);
  }

  private Transfer choice(Map<Long, Long> lags, Optional<Long> toNode) {
    var shard =
        new ShardDescriptor(
            5,
            "default",
            HashRange.ALL,
            1,
            LongStream.rangeClosed(1, 4)
                .mapToObj(n -> new Placement(n, n, IntendedRole.VOTER))
                .toList(),
            ShardChange.NONE,
            ShardPhase.ACTIVE,
            ShardSettings.INITIAL,
            DeletionBounds.NONE,
            ShardComparison.of(1, 1, suspects, List.of()));
    return TransferChoice.of(shard, new TransferChoice.Leadership(1, lags), toNode);
  }
}
