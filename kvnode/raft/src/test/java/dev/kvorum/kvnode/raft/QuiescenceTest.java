package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.HeartbeatReply;
import dev.kvorum.kvnode.raft.Message.PreVote;
import dev.kvorum.kvnode.raft.Message.PreVoteReply;
import dev.kvorum.kvnode.raft.Message.Quiesce;
import dev.kvorum.kvnode.raft.Message.QuiesceReply;
import dev.kvorum.kvnode.raft.Message.Verdict;
import dev.kvorum.kvnode.raft.Message.Wake;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The conditions for a group's quiescence, and the events that wake it (safety rule 6). */
class QuiescenceTest {

  private static final long LONG = 2_000;

  @Nested
  class OfALeader {

    @Test
    void asksForRestWhenAllHaveEverythingAndNobodyHasAskedForAWhile() {
      var coreDriver = CoreDriver.leading();
      acknowledge(coreDriver, 2, 3);
      passAcknowledged(coreDriver, 900);
      assertTrue(coreDriver.sent(Quiesce.class).isEmpty());
      passAcknowledged(coreDriver, 200);
      Quiesce quiesce = coreDriver.lastSent(Quiesce.class);
      assertEquals(new LogPosition(1, 1), quiesce.last());
      assertEquals(Set.of(2L, 3L), receiversOfRest(coreDriver));
      assertFalse(coreDriver.core.isQuiescent(), "none has agreed");
    }

    @Test
    void restsWhenAllHaveAgreedAndThenSaysNothingAndHoldsNoLease() {
      var coreDriver = asking();
      agree(coreDriver, 2);
      assertFalse(coreDriver.core.isQuiescent());
      assertTrue(coreDriver.leaseLeftMillis() > 0);
      agree(coreDriver, 3);
      assertTrue(coreDriver.core.isQuiescent());
      assertTrue(coreDriver.leaseLeftMillis() <= 0);
      assertEquals(0, coreDriver.core.leaseTerm());
      coreDriver.forgetSent();
      coreDriver.pass(10_000);
      assertTrue(coreDriver.sent(Message.class).isEmpty());
      assertTrue(coreDriver.core.leads());
    }

    @Test
    void doesNotAskWhileOneLags() {
      var coreDriver =
          CoreDriver.leading(CoreDriver.ONE_TWO_THREE.withLearner(4), RaftOptions.DEFAULT);
      acknowledge(coreDriver, 2, 3);
      passAcknowledged(coreDriver, LONG);
      assertTrue(coreDriver.sent(Quiesce.class).isEmpty(), "the learner has nothing");
      coreDriver.acknowledge(4);
      passAcknowledged(coreDriver, 100);
      assertEquals(Set.of(2L, 3L, 4L), receiversOfRest(coreDriver));
    }

    @Test
    void countsNoAgreementFromBeforeTheLastWork() {
      var coreDriver = asking();
      agree(coreDriver, 2);
      Quiesce old = coreDriver.lastSent(Quiesce.class);
      coreDriver.propose(7);
      acknowledge(coreDriver, 2, 3);
      coreDriver.receive(new QuiesceReply(coreDriver.from(3), 1, old.round()));
      assertFalse(coreDriver.core.isQuiescent());
      passAcknowledged(coreDriver, LONG);
      agree(coreDriver, 3);
      coreDriver.receive(new QuiesceReply(coreDriver.from(2), 1, old.round()));
      assertFalse(coreDriver.core.isQuiescent(), "2 agreed to another quiesce");
      agree(coreDriver, 2);
      assertTrue(coreDriver.core.isQuiescent());
    }

    @Test
    void wakesOnWakeReadIndexAndPreVoteMessages() {
      List<Message> wants =
          List.of(
              new Wake(new Message.Route(CoreDriver.SHARD, 2, 1), 1),
              new Message.ReadIndex(new Message.Route(CoreDriver.SHARD, 2, 1), 1, 5),
              new PreVote(new Message.Route(CoreDriver.SHARD, 2, 1), 2, new LogPosition(1, 1)));
      for (Message want : wants) {
        var coreDriver = resting();
        coreDriver.receive(want);
        assertFalse(coreDriver.core.isQuiescent());
        assertEquals(
            2, coreDriver.sent(Heartbeat.class).stream().map(Message::route).distinct().count());
        assertTrue(coreDriver.leaseLeftMillis() <= 0);
      }
    }

    @Test
    void wakesWhenAChangeOfMembersIsPlanned() {
      var coreDriver = resting();
      assertTrue(coreDriver.core.isQuiescent());
      coreDriver.core.keepAwake();
      coreDriver.act();
      assertFalse(coreDriver.core.isQuiescent());
    }

    @Test
    void keepsLeadingForAnElectionTimeoutAfterItWoke() {
      var coreDriver = resting();
      coreDriver.pass(10_000);
      coreDriver.core.read(9);
      coreDriver.act();
      coreDriver.pass(500);
      assertTrue(coreDriver.core.leads());
      coreDriver.pass(200);
      assertFalse(coreDriver.core.leads(), "nobody has answered");
    }

    @Test
    void wakesWhenItsWayToAMemberIsCut() {
      var coreDriver = resting();
      coreDriver.core.disconnected(2);
      coreDriver.act();
      assertFalse(coreDriver.core.isQuiescent());
      assertEquals(
          Set.of(2L),
          coreDriver.sent(Message.Append.class).stream()
              .map(m -> m.route().to())
              .collect(Collectors.toSet()));
    }
  }

  @Nested
  class OfAFollower {

    @Test
    void agreesAndCampaignsNoMore() {
      var coreDriver = CoreDriver.withLog(1, 1, 1);
      quiesce(coreDriver, new LogPosition(2, 1));
      assertEquals(1, coreDriver.sent(QuiesceReply.class).size());
      assertEquals(2, coreDriver.core.commit());
      coreDriver.pass(10_000);
      assertTrue(coreDriver.core.isQuiescent());
      assertTrue(coreDriver.sent(PreVote.class).isEmpty());
    }

    @Test
    void doesNotAgreeWhereItsLogEndsElsewhere() {
      for (LogPosition other :
          List.of(new LogPosition(1, 1), new LogPosition(3, 1), new LogPosition(2, 2))) {
        var coreDriver = CoreDriver.withLog(2, 1, 1);
        coreDriver.receive(new Quiesce(coreDriver.from(2), 2, other, 4));
        assertFalse(coreDriver.core.isQuiescent());
        assertTrue(coreDriver.sent(QuiesceReply.class).isEmpty());
        assertEquals(4, coreDriver.lastSent(HeartbeatReply.class).round());
        assertEquals(0, coreDriver.core.commit());
      }
    }

    @Test
    void refusesItsVoteAndWakesItsLeader() {
      var coreDriver = restingFollower();
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(2, 1)));
      assertEquals(Verdict.REFUSED, coreDriver.lastSent(PreVoteReply.class).verdict());
      assertEquals(2, coreDriver.lastSent(Wake.class).route().to());
      assertFalse(coreDriver.core.isQuiescent());
      coreDriver.receive(
          new Message.Vote(coreDriver.from(3), 2, new LogPosition(2, 1), Message.Campaign.TIMEOUT));
      assertTrue(coreDriver.sent(Message.VoteReply.class).isEmpty());
      coreDriver.pass(310);
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(2, 1)));
      assertEquals(Verdict.GRANTED, coreDriver.lastSent(PreVoteReply.class).verdict());
    }

    @Test
    void campaignsSoonAfterItsLeadersNodeIsLostAndGrantsVotesToo() {
      var coreDriver = restingFollower();
      coreDriver.core.disconnected(2);
      coreDriver.pass(90);
      assertFalse(coreDriver.sent(PreVote.class).isEmpty());
      coreDriver = restingFollower();
      coreDriver.core.disconnected(2);
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(2, 1)));
      assertEquals(Verdict.GRANTED, coreDriver.lastSent(PreVoteReply.class).verdict());
    }

    @Test
    void keepsItsPromiseThoughItsLeadersNodeIsLostAtOnce() {
      var coreDriver = CoreDriver.withLog(1, 1, 1);
      quiesce(coreDriver, new LogPosition(2, 1));
      coreDriver.core.disconnected(2);
      coreDriver.pass(250);
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(2, 1)));
      assertEquals(Verdict.REFUSED, coreDriver.lastSent(PreVoteReply.class).verdict());
      assertTrue(coreDriver.sent(PreVote.class).isEmpty());
    }

    @Test
    void isNotDisturbedByTheLossOfAnother() {
      var coreDriver = restingFollower();
      coreDriver.core.disconnected(3);
      coreDriver.pass(1_000);
      assertTrue(coreDriver.core.isQuiescent());
    }

    @Test
    void asksItsLeaderForAReadAndCampaignsWhereNoAnswerComes() {
      var coreDriver = restingFollower();
      coreDriver.core.read(5);
      coreDriver.act();
      assertEquals(5, coreDriver.lastSent(Message.ReadIndex.class).token());
      assertFalse(coreDriver.core.isQuiescent());
      coreDriver.pass(610);
      assertFalse(coreDriver.sent(PreVote.class).isEmpty());
    }
  }

  private static CoreDriver asking() {
    var coreDriver = CoreDriver.leading();
    acknowledge(coreDriver, 2, 3);
    passAcknowledged(coreDriver, 1_100);
    return coreDriver;
  }

  private static CoreDriver resting() {
    var coreDriver = asking();
    agree(coreDriver, 2);
    agree(coreDriver, 3);
    coreDriver.pass(LONG);
    coreDriver.forgetSent();
    return coreDriver;
  }

  private static CoreDriver restingFollower() {
    var coreDriver = CoreDriver.withLog(1, 1, 1);
    quiesce(coreDriver, new LogPosition(2, 1));
    coreDriver.pass(LONG);
    coreDriver.forgetSent();
    return coreDriver;
  }

  private static void quiesce(CoreDriver coreDriver, LogPosition last) {
    coreDriver.receive(new Quiesce(coreDriver.from(2), 1, last, 4));
  }

  private static void agree(CoreDriver coreDriver, long peer) {
    coreDriver.receive(
        new QuiesceReply(coreDriver.from(peer), 1, coreDriver.lastSent(Quiesce.class).round()));
  }

  private static void acknowledge(CoreDriver coreDriver, long... peers) {
    for (long peer : peers) {
      coreDriver.acknowledge(peer);
    }
  }

  /** Advances the time while replica 2 acknowledges everything. */
  private static void passAcknowledged(CoreDriver coreDriver, long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      coreDriver.pass(50);
      long round =
          coreDriver.sent(Message.FromLeader.class).stream()
              .mapToLong(QuiescenceTest::round)
              .max()
              .orElse(0);
      coreDriver.receive(new HeartbeatReply(coreDriver.from(2), 1, round));
    }
  }

  private static long round(Message message) {
    return switch (message) {
      case Heartbeat beat -> beat.round();
      case Quiesce quiesce -> quiesce.round();
      default -> 0;
    };
  }

  private static Set<Long> receiversOfRest(CoreDriver coreDriver) {
    return coreDriver.sent(Quiesce.class).stream()
        .map(quiesce -> quiesce.route().to())
        .collect(Collectors.toSet());
  }
}
