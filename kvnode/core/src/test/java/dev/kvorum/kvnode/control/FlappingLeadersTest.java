package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FlappingLeadersTest {

  private static final long SECOND = 1_000_000_000;

  private final FlappingLeaders leaders = new FlappingLeaders();

  @Test
  void aNodeThatHandsALeadershipOverAgainGetsNoneForAMinute() {
    leaders.recordTransfer(1, 7, 0);
    assertEquals(Set.of(), seen(8, true, 1), "the transfer is still under way");
    assertEquals(Set.of(), seen(7, true, 2));
    assertEquals(Set.of(7L), seen(8, true, 5));
    assertEquals(Set.of(7L), seen(8, true, 64));
    assertEquals(Set.of(), seen(8, true, 65));
  }

  @Test
  void aStopAnAskedTransferAndALateLossDoNotCount() {
    leaders.recordTransfer(1, 7, 0);
    seen(7, true, 1);
    assertEquals(Set.of(), seen(8, false, 2));
    leaders.recordTransfer(1, 7, 3 * SECOND);
    seen(7, true, 4);
    leaders.recordTransfer(1, 8, 5 * SECOND);
    assertEquals(Set.of(), seen(8, true, 6));
    assertEquals(Set.of(), seen(7, true, 70));
  }

  private Set<Long> seen(long leader, boolean sevenIsReachable, long seconds) {
    return leaders.nodes(
        Map.of(1L, new ShardSeen(leader, 1, Map.of(), OptionalLong.empty())),
        Map.of(7L, new NodeSeen(sevenIsReachable, 0), 8L, new NodeSeen(true, 0)),
        seconds * SECOND);
  }
}
