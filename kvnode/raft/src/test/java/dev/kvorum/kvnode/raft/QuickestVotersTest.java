package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.HeartbeatReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which peers a leader asks when reads follow each other closely. */
class QuickestVotersTest {

  private CoreDriver leader = CoreDriver.leading();

  @Test
  void theNextReadAsksOnlyTheVoterThatAnsweredFirst() {
    leader.acknowledge(2);
    assertEquals(List.of(2L, 3L), read(1));
    answer(3, 2);
    assertEquals(List.of(3L), read(2));
    assertEquals(1, leader.reads.size(), "the second read needs its own answer");
    answer(3);
    assertEquals(2, leader.reads.size());
  }

  @Test
  void aReadAfterAPauseAsksAllPeers() {
    readAnsweredBy(3);
    leader.pass(50);
    assertEquals(List.of(2L, 3L), read(2));
  }

  @Test
  void aSilentVoterDelaysAReadByFiveMillisecondsAndIsReplaced() {
    leader.pass(10); // the next heartbeat is then far away
    readAnsweredBy(3);
    assertEquals(List.of(3L), read(2));
    long asked = leader.millis();
    assertEquals(List.of(), askedAt(asked + 4));
    assertEquals(List.of(2L), askedAt(asked + 5));
    long round = leader.lastSent(Heartbeat.class).round();
    assertEquals(List.of(), askedAt(asked + 6), "each peer is asked only once");
    leader.receive(new HeartbeatReply(leader.from(2), 1, round));
    assertEquals(2, leader.reads.size());
    assertEquals(List.of(2L), read(3));
  }

  @Test
  void heartbeatsStillReachTheOtherFollower() {
    readAnsweredBy(3);
    long began = leader.millis();
    int heartbeats = 0;
    for (int millis = 1; millis <= 200; millis++) {
      if (askedAt(began + millis).contains(2L)) {
        heartbeats++;
      }
      assertEquals(List.of(3L), read(1 + millis));
      answer(3);
    }
    assertEquals(4, heartbeats);
  }

  @Test
  void aLeaderOfFiveAsksTwoVotersAndNoLearner() {
    leader =
        CoreDriver.leading(Membership.of(1L, 2L, 3L, 4L, 5L).withLearner(6), RaftOptions.DEFAULT);
    leader.acknowledge(2);
    leader.acknowledge(3);
    read(1);
    answer(6, 5, 3, 2);
    assertEquals(List.of(3L, 5L), read(2));
  }

  private void readAnsweredBy(long peer) {
    leader.acknowledge(2);
    read(1);
    answer(peer);
  }

  /** Returns the peers that the leader has asked. */
  private List<Long> read(long token) {
    leader.forgetSent();
    leader.core.read(token);
    leader.act();
    return asked();
  }

  private List<Long> askedAt(long millis) {
    leader.forgetSent();
    leader.setClock(millis);
    return asked();
  }

  private List<Long> asked() {
    return leader.sent(Heartbeat.class).stream().map(each -> each.route().to()).sorted().toList();
  }

  private void answer(long... peers) {
    long round = leader.lastSent(Heartbeat.class).round();
    for (long peer : peers) {
      leader.receive(new HeartbeatReply(leader.from(peer), 1, round));
    }
  }
}
