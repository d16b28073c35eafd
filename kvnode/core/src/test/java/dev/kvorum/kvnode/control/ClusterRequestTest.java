package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.control.NodeReport.Traffic;
import dev.kvorum.kvnode.control.ObservedCluster.ReplicaSummary;
import dev.kvorum.kvnode.control.ObservedCluster.ShardSummary;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterRequestTest {

  private static final ObservedCluster VIEW =
      new ObservedCluster(
          List.of(new BlockedOperation("for a node", List.of(1L, 2L))),
          Map.of(-1L, new NodeSeen(false, 700)),
          Map.of(1L, new ShardSummary(-1, Map.of(5L, new ReplicaSummary(true, 9, true, 0)))),
          Map.of(3L, new OperationImpact(5, 1, 2, 3, 4)),
          List.of(),
          List.of(),
          List.of());

  private final NodeReporter nodeReporter =
      new NodeReporter(
          new LocalShards(Clock.SYSTEM, () -> true),
          Set::of,
          () -> false,
          () -> 0,
          back -> new Traffic(1, 0, 0, back, 0));

  private final List<byte[]> replies = new ArrayList<>();
  private int prepared;

  @Test
  void requestsHaveTheirBytes() {
    assertBytes("810700000000000000", new ClusterRequest.GetNodeReport(7));
    assertBytes("8201000000000000000200000000000000", new ClusterRequest.TransferLeadership(1, 2));
    assertBytes("920600000000000000", new ClusterRequest.Ping());
    assertBytes("8d", new ClusterRequest.GetBootstrapStatus());
    assertBytes("90", new ClusterRequest.GetClusterView());
  }

  private static void assertBytes(String hex, ClusterRequest clusterRequest) {
    byte[] payload = HexFormat.of().parseHex(hex);
    assertEquals(clusterRequest, ClusterRequest.decode(payload));
    assertArrayEquals(payload, clusterRequest.encode());
  }

  @Test
  void otherRequestsAreNotDecodedAndCutOnesAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> ClusterRequest.decode(new byte[] {1}));
    assertThrows(
        IllegalArgumentException.class,
        () -> ClusterRequest.decode(new byte[] {(byte) 0x81, 1, 2}));
  }

  @Test
  void onlyTheCoordinatorReturnsItsViewOfTheCluster() {
    assertEquals(0, handle(new ClusterRequest.GetClusterView()).length);
    nodeReporter.setClusterView(Optional.of(VIEW));
    assertEquals(
        VIEW, MetaJson.decode(handle(new ClusterRequest.GetClusterView()), ObservedCluster.class));
    nodeReporter.setClusterView(Optional.empty());
    assertEquals(0, handle(new ClusterRequest.GetClusterView()).length);
  }

  @Test
  void aReportLooksBackAsFarAsItIsAsked() {
    NodeReport report =
        MetaJson.decode(handle(new ClusterRequest.GetNodeReport(1_234)), NodeReport.class);
    assertEquals(1_234, report.traffic().longestPauseMillis());
  }

  @Test
  void aNodeAnswersOnceItIsPreparedForALevel() {
    assertEquals(0, handle(new ClusterRequest.PrepareLevel(FeatureLevel.NEWEST)).length);
    assertEquals(FeatureLevel.NEWEST, prepared);
    byte[] later = new ClusterRequest.PrepareLevel(FeatureLevel.NEWEST + 1).encode();
    assertThrows(IllegalArgumentException.class, () -> ClusterRequest.decode(later));
  }

  private byte[] handle(ClusterRequest clusterRequest) {
    Reply reply = replies::add;
    new ClusterRequestHandler(
            new LocalShards(Clock.SYSTEM, () -> true),
            new ClusterMap(),
            nodeReporter,
            NodePressure.withoutPeers(),
            new ClusterClock(Clock.SYSTEM, 1, ClusterClock.DEFAULT_OUTAGE_LIMIT),
            new RunningTimes(),
            new JoinQueue(),
            (level, then, _) -> {
              prepared = level;
              then.run();
            })
        .handle(7, clusterRequest.encode(), reply);
    return replies.getLast();
  }
}
