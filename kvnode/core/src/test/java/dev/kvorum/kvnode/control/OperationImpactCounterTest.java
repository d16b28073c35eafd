package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.control.NodeReport.ShardBytes;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OperationImpactCounterTest {

  private static final long AT_MILLIS = 1_000;

  private final OperationImpactCounter impactCounter = new OperationImpactCounter();
  private long atMillis = AT_MILLIS;
  private final ClusterState calm = FormedCluster.of(1, 1, 1, 2);
  private final ClusterState busy =
      new WantShards("default", 2, "", OperationImpact.NONE, 0).next(calm);

  @Test
  void requestsBeforeAnOperationAreNotCounted() {
    count(busy, report(100, 3, 50, 1000), report(10, 0, 0, 0));
    assertEquals(
        new OperationImpact(AT_MILLIS, 7, 1, 20, 34),
        count(busy, report(105, 4, 20, 1030), report(12, 0, 5, 4)).get(1L));
    assertEquals(Map.of(), count(calm, report(110, 4, 0, 1030)), "it has ended");
  }

  @Test
  void aReportIsCountedOnce() {
    count(busy, report(1, 0, 0, 0));
    count(busy, report(2, 0, 9, 0));
    assertEquals(
        new OperationImpact(AT_MILLIS, 1, 0, 9, 0), count(busy, report(2, 0, 9, 0)).get(1L));
  }

  @Test
  void theRoundInWhichAnOperationIsFirstSeenIsBeforeIt() {
    count(calm, report(1, 0, 0, 0));
    assertEquals(OperationImpact.since(AT_MILLIS), count(busy, report(50, 9, 900, 7)).get(1L));
  }

  @Test
  void aNodeThatStartedAnewCountsFromNothing() {
    count(busy, report(100, 3, 0, 1000));
    assertEquals(
        new OperationImpact(AT_MILLIS, 4, 1, 2, 5), count(busy, report(4, 1, 2, 5)).get(1L));
  }

  @Test
  void aNewCoordinatorBeginsAtZero() {
    count(busy, report(1, 0, 0, 0));
    count(busy, report(5, 0, 0, 0));
    impactCounter.forget();
    atMillis += 500;
    assertEquals(OperationImpact.since(AT_MILLIS + 500), count(busy, report(9, 0, 0, 0)).get(1L));
  }

  @Test
  void anOperationCountsOnlyTheBytesOfItsShards() {
    count(busy, report(1, 0, 0, 1000, new ShardBytes(1, 400), new ShardBytes(9, 600)));
    NodeReport later = report(1, 0, 0, 1530, new ShardBytes(1, 430), new ShardBytes(9, 1100));
    assertEquals(30, count(busy, later).get(1L).bytesMoved());
    NodeReport restarted = report(0, 0, 0, 12, new ShardBytes(1, 5), new ShardBytes(9, 7));
    assertEquals(35, count(busy, restarted).get(1L).bytesMoved());
  }

  private Map<Long, OperationImpact> count(ClusterState state, NodeReport... reports) {
    Map<Long, NodeReport> byNode = new HashMap<>();
    for (NodeReport report : reports) {
      byNode.put(1L + byNode.size(), report);
    }
    return impactCounter.count(byNode, state, atMillis);
  }

  private static NodeReport report(long requests, long failed, long pauseMillis, long bytes) {
    return report(requests, failed, pauseMillis, bytes, new ShardBytes(1, bytes));
  }

  private static NodeReport report(
      long requests, long failed, long pauseMillis, long bytes, ShardBytes... moved) {
    return new NodeReport(
        false,
        List.of(),
        Map.of(),
        new Traffic(requests, failed, failed, pauseMillis, bytes),
        List.of(),
        false,
        NodeCapacity.UNKNOWN,
        List.of(),
        List.of(moved));
  }
}
