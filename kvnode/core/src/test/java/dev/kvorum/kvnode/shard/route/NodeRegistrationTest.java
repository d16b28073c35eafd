package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.NodeCommand.NodeBooted;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a start is registered by a node (999) whose map never shows it. */
class NodeRegistrationTest {

  private static final long SELF = 999;
  private static final PeerResponse APPLIED =
      new PeerResponse.Replied(ReplyCodec.encode(new Outcome.Replaced(1)));
  private static final PeerResponse REFUSED =
      new PeerResponse.Replied(ReplyCodec.encode(new Outcome.Busy(Limit.UNKNOWN)));

  private final FakePeers peers = new FakePeers();

  @Test
  void aStartIsRegisteredOnceEvenIfThisNodesReplicaLags() {
    assertEquals(1, requestsOf(true, List.of(APPLIED)));
  }

  @Test
  void aNewClusterIsFormedFirst() {
    assertEquals(2, requestsOf(false, List.of(APPLIED, APPLIED)));
  }

  @Test
  void aRefusedRegistrationIsRetried() {
    assertEquals(4, requestsOf(false, List.of(REFUSED, APPLIED, REFUSED, APPLIED)));
  }

  private int requestsOf(boolean isFormed, List<PeerResponse> responses) {
    var map = new ClusterMap();
    TestGroup.learnAtFloor(map, TestGroup.record(3, 3, 1));
    Deque<PeerResponse> left = new ArrayDeque<>(responses);
    peers.script = (_, _) -> left.removeFirst();
    var context =
        new NodeContext(SELF, map, new LocalShards(Clock.SYSTEM, () -> true), peers, Clock.SYSTEM);
    var router =
        new Router(
            context,
            _ -> false,
            new DeadlineWatch(Clock.SYSTEM),
            new RetryStats(),
            Thread::startVirtualThread,
            1);
    var registration =
        new NodeRegistration(
            new NodeBooted(SELF, 7, "host:7080", ""), map, router, () -> isFormed, Clock.SYSTEM);
    assertTimeoutPreemptively(Duration.ofSeconds(30), registration::run);
    return peers.asked.size();
  }
}
