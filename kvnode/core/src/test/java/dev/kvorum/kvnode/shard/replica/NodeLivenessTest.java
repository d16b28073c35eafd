package dev.kvorum.kvnode.shard.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeLivenessTest {

  private static final long MILLI = FakeClock.MILLI;

  private final class Counting implements Peers {
    @Override
    public void send(long node, Message message) {
      throw new AssertionError("a pulse is for no shard");
    }

    @Override
    public void pulse(long node) {
      pulses.add(node);
    }

    @Override
    public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
      throw new AssertionError("nobody is asked");
    }
  }

  private final List<Long> pulses = new ArrayList<>();
  private final List<Long> silent = new ArrayList<>();
  private final ClusterMap map = new ClusterMap();
  private long now = -5_000 * MILLI;
  private final EventLog events = new EventLog(new FakeClock(), map);
  private final NodeLiveness nodeLiveness =
      new NodeLiveness(100, map, events, RaftOptions.DEFAULT, now);

  NodeLivenessTest() {
    map.update(ClusterMap.initialState(TestGroup.record(3, 3, 1)));
  }

  @Test
  void goesToEachOtherNodeThreeTimesInTheShortestElectionTimeout() {
    pass(310);
    assertEquals(List.of(101L, 102L, 101L, 102L, 101L, 102L, 101L, 102L), pulses);
  }

  @Test
  void aNodeThatIsHeardNoMoreIsToldOnce() {
    for (int i = 0; i < 10; i++) {
      nodeLiveness.heard(101);
      nodeLiveness.heard(102);
      pass(100);
    }
    for (int i = 0; i < 10; i++) {
      nodeLiveness.heard(102);
      pass(100);
    }
    assertEquals(List.of(101L), silent);
    nodeLiveness.heard(101);
    pass(700);
    assertEquals(List.of(101L, 102L, 101L), silent);
  }

  @Test
  void silenceCountsFromTheLastMessageAndIsAnEventAsIsItsEnd() {
    long heardAt = now;
    nodeLiveness.heard(101);
    nodeLiveness.heard(999); // no member
    pass(2_000);
    assertEquals(Map.of(101L, heardAt), nodeLiveness.silentSinceNanos());

    nodeLiveness.heard(101);
    pass(10);
    assertEquals(Map.of(), nodeLiveness.silentSinceNanos());
    assertEquals(
        List.of("node-silent node=101", "node-back node=101 millis=2000"),
        events.recent().after(0).stream().map(each -> each.kind() + " " + each.fields()).toList());
  }

  @Test
  void aNodeThatWasNeverHeardIsNotMissed() {
    pass(5_000);
    assertEquals(List.of(), silent);
  }

  @Test
  void aPauseOfThisNodeIsNoSilenceOfOthers() {
    nodeLiveness.heard(101);
    pass(100);
    now += 10_000 * MILLI;
    pass(300);
    assertEquals(List.of(), silent);
    pass(300);
    assertEquals(List.of(101L), silent);
  }

  @Test
  void repeatedPausesHideNoDeadNode() {
    nodeLiveness.heard(101);
    for (int i = 0; i < 2; i++) {
      pass(250);
      now += 150 * MILLI;
    }
    pass(10);
    assertEquals(List.of(101L), silent);
  }

  private void pass(long millis) {
    for (long end = now + millis * MILLI; now < end; now += 10 * MILLI) {
      nodeLiveness.tick(now, new Counting(), silent::add);
    }
  }
}
