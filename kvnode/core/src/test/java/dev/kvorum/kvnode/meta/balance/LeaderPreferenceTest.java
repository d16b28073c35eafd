package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.NodeCommand.NodeBooted;
import dev.kvorum.kvnode.meta.SetLeaderZones;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where leaders go, by round trips and preferred zones. Nodes 100 to 102 are in zones a to c. */
class LeaderPreferenceTest {

  private final BalancerFixture cluster = new BalancerFixture(3, 3, 6);

  @BeforeEach
  void placeInZones() {
    for (int i = 0; i < 3; i++) {
      cluster.does(new NodeBooted(100 + i, 9, "h:1", "abc".substring(i, i + 1)));
    }
  }

  @Test
  void zonesOfOneRegionShareTheLeaders() {
    distances(500, 2_000, 2_400);
    assertEquals(List.of(2L, 2L, 2L), settled());
    assertEquals(List.of("", "", ""), objections());
  }

  @Test
  void aFarNodeLeadsNothingAndTheOthersShareEvenly() {
    distances(2_000, 40_000, 40_000);
    assertEquals(List.of(3L, 3L, 0L), settled());
    assertEquals(
        List.of("", "", "its round trip to a majority is 40.0 ms, and another node's is 2.0 ms"),
        objections());
  }

  @Test
  void theRestartOfANearNodeSendsNoLeaderFarAway() {
    distances(2_000, 40_000, 40_000);
    cluster.silent.add(100L);
    cluster.leaders.replaceAll((_, _) -> 101L);
    assertEquals(List.of(0L, 6L, 0L), settled());
  }

  @Test
  void aRoundTripBetweenBothMarginsMovesNoLeaderEitherWay() {
    distances(2_000, 6_000, 6_000);
    assertEquals(List.of(2L, 2L, 2L), settled());
    distances(2_000, 7_100, 7_100);
    assertEquals(List.of(3L, 3L, 0L), settled());
    distances(2_000, 4_600, 4_600);
    assertEquals(List.of(3L, 3L, 0L), settled());
    distances(2_000, 4_400, 4_400);
    assertEquals(List.of(2L, 2L, 2L), settled());
  }

  @Test
  void aBusyNodeThatMeasuresTooMuchIsNotFar() {
    distances(300, 300, 300);
    cluster.roundTrips.put(102L, Map.of(100L, 50_000L, 101L, 50_000L));
    cluster.roundTrips.put(101L, Map.of(100L, 300L, 102L, 300L));
    assertEquals(List.of(2L, 2L, 2L), settled());
  }

  @Test
  void preferredZonesWinOverRoundTrips() {
    distances(2_000, 40_000, 40_000);
    cluster.does(new SetLeaderZones(List.of("c")));
    assertEquals(List.of(0L, 0L, 6L), settled());
    assertEquals("it is outside the preferred zones (c)", objections().getFirst());
    cluster.does(new SetLeaderZones(List.of("c", "b")));
    assertEquals(List.of(0L, 6L, 0L), settled());
  }

  @Test
  void othersLeadWhileThePreferredZoneIsAway() {
    cluster.does(new SetLeaderZones(List.of("c")));
    cluster.silent.add(102L);
    cluster.leaders.replaceAll((_, _) -> 100L);
    assertEquals(List.of(3L, 3L, 0L), settled());
  }

  @Test
  void aPreferredNodeWarmsUpAndCatchesUpFirst() {
    cluster.does(new SetLeaderZones(List.of("c")));
    cluster.warmingUp.add(102L);
    assertEquals(List.of(2L, 2L, 2L), settled());
    cluster.warmingUp.clear();
    cluster.state.shards().forEach(shard -> cluster.behind.add(shard.replicaOn(102).orElseThrow()));
    assertEquals(List.of(2L, 2L, 2L), settled());
  }

  @Test
  void aFlappingNodeGetsNothingFromOneThatWarmsUpAndTheStatusSaysSo() {
    cluster.does(new SetLeaderZones(List.of("c")));
    cluster.leaders.replaceAll((_, _) -> 100L);
    cluster.warmingUp.add(100L);
    cluster.flapping.add(102L);
    assertEquals(List.of(6L, 0L, 0L), settled());
    String outside = "it is outside the preferred zones (c)";
    String kept =
        "; it leads for now, as the better nodes are warming up or have just lost a leadership";
    assertEquals(List.of(outside + kept, outside, ""), objections());
    cluster.flapping.clear();
    assertEquals(List.of(0L, 0L, 6L), settled());
  }

  @Test
  void aZoneWithoutNodesIsRefusedWithThoseThatExist() {
    assertEquals(
        "no node is in zone 'd': the nodes are in a, b, c",
        new SetLeaderZones(List.of("a", "d")).refusal(cluster.state).orElseThrow().why());
  }

  private void distances(long ab, long ac, long bc) {
    cluster.roundTrips.put(100L, Map.of(101L, ab, 102L, ac));
    cluster.roundTrips.put(101L, Map.of(102L, bc));
  }

  /** Carries out transfers until none is due; returns how many shards each node leads. */
  private List<Long> settled() {
    for (int steps = 0; ; steps++) {
      assertTrue(steps < 20, "the leaders keep moving");
      if (!(LeaderBalancer.next(
                  new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES))
              .orElse(null)
          instanceof BalancerStep.TransferLeader transfer)) {
        return Stream.of(100L, 101L, 102L).map(this::ledBy).toList();
      }
      cluster.leaders.put(transfer.shard(), transfer.toNode());
    }
  }

  private long ledBy(long node) {
    return cluster.leaders.entrySet().stream()
        .filter(shard -> shard.getKey() != 0 && shard.getValue() == node)
        .count();
  }

  private List<String> objections() {
    return Balancer.plan(cluster.state, cluster.observation(), BalancerFixture.RULES)
        .leaderEligibility()
        .stream()
        .map(LeaderEligibility::objection)
        .toList();
  }
}
