package dev.kvorum.kvnode.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.peer.PeerRefusal;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where simulated connections must behave as real ones, or a healed cluster wouldn't recover. */
class SimNetworkTest {

  private static final long LOST_NODE = 42;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aRequestToANodeThatIsLostForGoodIsRefusedAtOnce() {
    assertRefusedAtOnce(cluster.leader(), LOST_NODE);
  }

  /** Otherwise each sweep waits for its timeouts, and those of other shards wait behind it. */
  @Test
  void aRequestToANodeThatRunsWithoutItsDataIsRefusedAtOnce() {
    SimNode node = cluster.leader();
    SimNode lost = cluster.others(node).getFirst();
    long formerId = lost.id();
    lost.wipe();
    cluster.boot(lost);

    assertRefusedAtOnce(node, formerId);
  }

  private void assertRefusedAtOnce(SimNode from, long to) {
    List<PeerResponse> responses = new ArrayList<>();

    cluster.network().peersOf(from).request(to, new byte[] {0}, responses::add);
    cluster.pass(1);

    assertEquals(List.of(new PeerResponse.NotTaken("no lane is open")), responses);
  }

  /** Otherwise the node never greets the real one again, and ignores its refusals for ever. */
  @Test
  void aNodeThatAnImpostorRefusesHasNoConnectionToThatAddress() {
    SimNode node = cluster.leader();
    SimNode other = cluster.others(node).getFirst();
    assertTrue(node.peerPort().isConnectedWith(other));

    cluster.network().impersonate(other, new PeerRefusal(PeerRefusal.Reason.REMOVED, "gone"));
    cluster.pass(1_000);

    assertFalse(node.peerPort().isConnectedWith(other));
  }

  @Test
  void aBrokenConnectionOpensAgainWhenTheOtherNodeIsReachable() {
    SimNode node = cluster.leader();
    SimNode other = cluster.others(node).getFirst();
    cluster.cut(node, other);
    node.peerPort().disconnected(other);
    cluster.pass(100);
    assertFalse(node.peerPort().isConnectedWith(other));

    cluster.mend(node, other);
    cluster.pass(1_000);

    assertTrue(node.peerPort().isConnectedWith(other));
  }
}
