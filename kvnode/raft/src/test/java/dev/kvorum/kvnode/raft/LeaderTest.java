package dev.kvorum.kvnode.raft;

import static dev.kvorum.kvnode.raft.CoreDriver.ONE_TWO_THREE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Message.Append;
import dev.kvorum.kvnode.raft.Message.AppendRejected;
import dev.kvorum.kvnode.raft.Message.Appended;
import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.TimeoutNow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * How a leader replicates, commits, and leaves (Raft §5.3, §5.4.2; thesis §3.10, §4.1, §4.2.2,
 * §6.2).
 */
class LeaderTest {

  /** Like the default, but an append holds one entry and the cache none. */
  private static final RaftOptions ONE_BY_ONE = RaftVariants.sized(1, 1);

  @Test
  void itsAppendsOvertakeItsOwnSync() { // thesis §10.2.1
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.forgetSent();
    coreDriver.holdDisk();
    coreDriver.propose(7);
    assertEquals(2, coreDriver.lastSent(Append.class).entries().getFirst().index());
    coreDriver.acknowledge(2);
    assertEquals(1, coreDriver.core.status().commit(), "one of three has synced it");
    coreDriver.acknowledge(3);
    assertEquals(2, coreDriver.core.status().commit(), "two of three have, though not itself");
    assertEquals(1, coreDriver.core.status().applied(), "but it applies only what it has synced");
    coreDriver.releaseDisk();
    assertEquals(2, coreDriver.core.status().applied());
  }

  @Test
  void oneAppendIsUnderWayToAPeerAndTheRestIsTheNext() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.forgetSent();
    coreDriver.propose(1);
    coreDriver.propose(2);
    coreDriver.propose(3);
    assertEquals(1, appendsTo(coreDriver, 2).size());
    coreDriver.receive(new Appended(coreDriver.from(2), 1, 2, 0));
    assertEquals(
        List.of(3L, 4L),
        appendsTo(coreDriver, 2).getLast().entries().stream().map(Entry::index).toList());
  }

  @Test
  void anEntryOfAnEarlierTermIsCommittedOnlyUnderOneOfTheOwn() { // Raft §5.4.2, figure 8
    var coreDriver = CoreDriver.withLog(2, 1, 2);
    coreDriver.elect();
    coreDriver.receive(new Appended(coreDriver.from(2), 3, 2, 0));
    coreDriver.receive(new Appended(coreDriver.from(3), 3, 2, 0));
    assertEquals(0, coreDriver.core.status().commit());
    coreDriver.receive(new Appended(coreDriver.from(3), 3, 3, 0));
    assertEquals(3, coreDriver.core.status().commit());
  }

  @Test
  void aHeartbeatsCommitIndexIsCappedAtThePeersMatchIndex() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.forgetSent();
    coreDriver.pass(60);
    assertEquals(
        Map.of(2L, 1L, 3L, 0L),
        coreDriver.sent(Heartbeat.class).stream()
            .collect(Collectors.toMap(sent -> sent.route().to(), Heartbeat::commit, Math::max)));
  }

  @Nested
  class Progress_DelayedAndDoubled {

    @Test
    void anAppendWithoutAnswerIsSentAgain() {
      var coreDriver = CoreDriver.leading();
      coreDriver.forgetSent();
      coreDriver.pass(190);
      assertTrue(coreDriver.sent(Append.class).isEmpty());
      coreDriver.pass(30);
      assertEquals(2, coreDriver.sent(Append.class).size());
    }

    @Test
    void anOldAcknowledgementTakesNothingBack() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.acknowledge(2);
      coreDriver.propose(2);
      coreDriver.forgetSent();
      coreDriver.receive(new Appended(coreDriver.from(2), 1, 1, 0));
      assertEquals(2, coreDriver.core.status().match().get(2L));
      assertTrue(appendsTo(coreDriver, 2).isEmpty(), "the one under way is still under way");
    }

    @Test
    void anOldRefusalIsNotActedOn() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.acknowledge(2);
      coreDriver.forgetSent();
      var refused =
          new AppendRejected(coreDriver.from(2), 1, new LogPosition(7, 1), LogPosition.ZERO, 0);
      coreDriver.receive(refused);
      assertTrue(appendsTo(coreDriver, 2).isEmpty());
      assertEquals(2, coreDriver.core.status().match().get(2L));
    }

    @Test
    void aStaleRejectionDoesNotRewindBelowTheMatchIndex() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.forgetSent();
      coreDriver.receive(
          new AppendRejected(coreDriver.from(2), 1, new LogPosition(1, 1), LogPosition.ZERO, 0));
      assertEquals(1, appendsTo(coreDriver, 2).getLast().previous().index());
    }

    @Test
    void aMemberAddedToAQuietGroupIsSentTheLog() {
      var coreDriver =
          new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
      coreDriver.pass(10);
      coreDriver.change(Membership.of(1L).withLearner(2));
      assertEquals(2, coreDriver.lastSent(Append.class).previous().index(), "a probe");
      coreDriver.receive(
          new AppendRejected(coreDriver.from(2), 1, new LogPosition(2, 1), LogPosition.ZERO, 0));
      assertEquals(
          1, coreDriver.fetches.getLast().fromIndex(), "in memory while somebody lacked it");
      coreDriver.core.fetched(coreDriver.fetches.getLast(), List.of(Entry.noop(1, 1)));
      coreDriver.act();
      assertEquals(1, coreDriver.lastSent(Append.class).entries().size());
      coreDriver.acknowledge(2);
      coreDriver.change(Membership.of(1L, 2L));
      assertEquals(2, coreDriver.core.status().commit(), "two must have it");
      coreDriver.acknowledge(2);
      assertEquals(3, coreDriver.core.status().commit());
    }

    @Test
    void aPeerWhoseLaneWasCutIsProbed() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.forgetSent();
      coreDriver.core.disconnected(2);
      coreDriver.act();
      assertEquals(List.of(), appendsTo(coreDriver, 2).getFirst().entries());
    }

    @Test
    void aPeerWithOtherEntriesUpToTheBaseGetsASnapshot() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.acknowledge(2);
      coreDriver.core.compact(2);
      coreDriver.propose(2);
      coreDriver.core.disconnected(3);
      coreDriver.act();
      assertEquals(new LogPosition(2, 1), appendsTo(coreDriver, 3).getLast().previous());
      coreDriver.receive(
          new AppendRejected(
              coreDriver.from(3), 1, new LogPosition(2, 1), new LogPosition(1, 0), 0));
      assertEquals(List.of(3L), coreDriver.snapshotsTo);
      coreDriver.receive(
          new AppendRejected(
              coreDriver.from(3),
              1,
              new LogPosition(1, 1),
              LogPosition.ZERO,
              0)); // of an earlier probe
      coreDriver.pass(250);
      assertEquals(List.of(3L), coreDriver.snapshotsTo, "asked for once");
      coreDriver.core.snapshotEnded(3);
      coreDriver.act();
      assertEquals(List.of(3L), coreDriver.snapshotsTo, "it is asked first what it has");
      assertEquals(new LogPosition(2, 1), appendsTo(coreDriver, 3).getLast().previous());
    }

    /** Otherwise the peer stays behind the log for as long as this leader leads. */
    @Test
    void aPeerWhoseSnapshotTheLogHasOutrunGetsAnother() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.acknowledge(2);
      coreDriver.core.compact(2);
      coreDriver.core.disconnected(3);
      coreDriver.act();
      coreDriver.receive(
          new AppendRejected(coreDriver.from(3), 1, new LogPosition(2, 1), LogPosition.ZERO, 0));
      assertEquals(List.of(3L), coreDriver.snapshotsTo);
      coreDriver.propose(2);
      coreDriver.acknowledge(2);
      coreDriver.core.compact(3);
      coreDriver.receive(new Appended(coreDriver.from(3), 1, 2, 0));
      coreDriver.core.snapshotEnded(3);
      coreDriver.act();
      coreDriver.receive(
          new AppendRejected(
              coreDriver.from(3), 1, new LogPosition(3, 1), new LogPosition(2, 1), 0));
      assertEquals(List.of(3L, 3L), coreDriver.snapshotsTo);
    }

    @Test
    void theEndOfASnapshotDisturbsNoAppendThatIsUnderWayBehindIt() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(3);
      coreDriver.propose(1);
      coreDriver.forgetSent();
      coreDriver.core.snapshotEnded(3);
      coreDriver.act();
      assertEquals(List.of(), appendsTo(coreDriver, 3));
    }

    @Test
    void noSnapshotIsAskedForOneThatIsDownUntilItIsHeardAgain() {
      var coreDriver = CoreDriver.leading();
      for (int i = 0; i < 50; i++) {
        coreDriver.propose(i);
        coreDriver.acknowledge(2);
        coreDriver.pass(10);
      }
      coreDriver.core.compact(40);
      coreDriver.pass(250);
      assertEquals(List.of(), coreDriver.snapshotsTo);
      coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(3), 1, 1));
      assertEquals(List.of(3L), coreDriver.snapshotsTo);
    }
  }

  @Nested
  class Fetches {

    private final CoreDriver coreDriver = CoreDriver.leading(ONE_TWO_THREE, ONE_BY_ONE);

    private void lagBehind() {
      coreDriver.acknowledge(2);
      for (int i = 0; i < 5; i++) {
        coreDriver.propose(i);
        coreDriver.acknowledge(2);
      }
      coreDriver.receive(new Appended(coreDriver.from(3), 1, 1, 0));
    }

    @Test
    void anEntryStaysCachedUntilEveryPeerHasIt() {
      CoreDriver roomy = CoreDriver.leading();
      roomy.acknowledge(2);
      var first = new Effects.IndexRange(1, 1);
      assertEquals(1, roomy.core.cached(first, 1).size(), "3 lacks it");
      roomy.acknowledge(3);
      roomy.propose(2);
      roomy.acknowledge(2);
      assertEquals(2, roomy.core.status().commit());
      assertEquals(List.of(), roomy.core.cached(first, 1));
      assertEquals(1, roomy.core.cached(new Effects.IndexRange(2, 2), 1).size());
    }

    @Test
    void olderEntriesAreAskedForOnceAndSent() {
      lagBehind();
      coreDriver.pass(400);
      assertEquals(List.of(new Effects.Fetch(3, 2, 1)), coreDriver.fetches);
      coreDriver.forgetSent();
      coreDriver.core.fetched(coreDriver.fetches.getFirst(), List.of(CoreDriver.command(2, 1)));
      coreDriver.act();
      assertEquals(2, appendsTo(coreDriver, 3).getFirst().entries().getFirst().index());
    }

    @Test
    void anAnswerAfterCompactionLeadsToASnapshot() {
      lagBehind();
      coreDriver.core.compact(4);
      coreDriver.core.fetched(coreDriver.fetches.getFirst(), List.of());
      coreDriver.act();
      coreDriver.receive(
          new AppendRejected(
              coreDriver.from(3), 1, new LogPosition(4, 1), new LogPosition(1, 1), 0));
      assertEquals(List.of(3L), coreDriver.snapshotsTo);
    }

    @Test
    void fetchedEntriesWithAStaleTermAreDroppedAndFetchedAgain() {
      lagBehind();
      coreDriver.forgetSent();
      coreDriver.core.fetched(coreDriver.fetches.getFirst(), List.of(CoreDriver.command(2, 0)));
      coreDriver.act();
      assertTrue(appendsTo(coreDriver, 3).isEmpty());
      assertEquals(2, coreDriver.fetches.size(), "asked for again");
    }

    @Test
    void fetchedEntriesAreSentOnlyUpToTheFirstTermMismatch() {
      lagBehind();
      coreDriver.forgetSent();
      coreDriver.core.fetched(
          coreDriver.fetches.getFirst(),
          List.of(CoreDriver.command(2, 1), CoreDriver.command(3, 1), CoreDriver.command(4, 0)));
      coreDriver.act();
      var sent = appendsTo(coreDriver, 3).getFirst().entries().stream().map(Entry::index).toList();
      assertEquals(List.of(2L, 3L), sent);
      assertEquals(1, coreDriver.fetches.size(), "not asked for again");
    }

    @Test
    void anAnswerNobodyWaitsForIsDropped() {
      lagBehind();
      coreDriver.forgetSent();
      coreDriver.core.fetched(new Effects.Fetch(2, 3, 1), List.of(CoreDriver.command(3, 1)));
      coreDriver.act();
      assertTrue(appendsTo(coreDriver, 2).isEmpty());
    }
  }

  @Nested
  class Thesis3_10_Transfer {

    @Test
    void theTargetIsToldWhenItHasEverything() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.propose(1);
      coreDriver.core.transferLeadership(2);
      assertFalse(coreDriver.core.acceptsProposals());
      assertTrue(coreDriver.sent(TimeoutNow.class).isEmpty());
      coreDriver.acknowledge(2);
      assertEquals(2, coreDriver.lastSent(TimeoutNow.class).route().to());
    }

    @Test
    void aTransferToADeadReplicaIsGivenUp() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(20);
      coreDriver.acknowledge(2);
      coreDriver.core.transferLeadership(3);
      coreDriver.pass(290);
      assertFalse(coreDriver.core.acceptsProposals());
      coreDriver.pass(20);
      assertTrue(coreDriver.core.acceptsProposals());
    }

    @Test
    void aRepeatedTransferRequestDoesNotChangeTheTransferee() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.core.transferLeadership();
      coreDriver.acknowledge(3);
      coreDriver.core.transferLeadership();
      coreDriver.core.transferLeadership(3);
      coreDriver.acknowledge(3);
      assertEquals(
          Set.of(2L),
          coreDriver.sent(TimeoutNow.class).stream()
              .map(told -> told.route().to())
              .collect(Collectors.toSet()));
      coreDriver.pass(310);
      assertTrue(coreDriver.core.acceptsProposals(), "nor longer than any other");
    }

    @Test
    void leadershipIsHandedOverToNoLearnerAndNoStranger() {
      var coreDriver = CoreDriver.leading(ONE_TWO_THREE.withLearner(4), RaftOptions.DEFAULT);
      coreDriver.core.transferLeadership(4);
      coreDriver.core.transferLeadership(9);
      coreDriver.core.transferLeadership(1);
      assertTrue(coreDriver.core.acceptsProposals());
    }

    @Test
    void theTargetCampaignsWithoutAskingFirst() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new TimeoutNow(coreDriver.from(2), 1));
      assertEquals(Message.Campaign.TRANSFER, coreDriver.lastSent(Message.Vote.class).campaign());
      assertTrue(coreDriver.sent(Message.PreVote.class).isEmpty());
    }

    @Test
    void aSlowDiskIsHandedOverToOneThatHasSyncedMore() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.holdDisk();
      coreDriver.propose(1);
      coreDriver.acknowledge(3);
      coreDriver.passAcknowledged(2_100);
      assertEquals(3, coreDriver.lastSent(TimeoutNow.class).route().to());
    }

    @Test
    void whereAllDisksAreSlowLeadershipStays() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.holdDisk();
      coreDriver.propose(1);
      coreDriver.passAcknowledged(4_000);
      assertTrue(coreDriver.core.acceptsProposals());
      assertTrue(coreDriver.sent(TimeoutNow.class).isEmpty());
    }
  }

  @Nested
  class Thesis6_2_CheckQuorum {

    @Test
    void aLeaderThatHearsNoMajorityStepsDown() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(590);
      assertEquals(RoleName.LEADER, coreDriver.core.status().role());
      coreDriver.pass(20);
      assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
    }

    @Test
    void aLeaderAloneLeadsOn() {
      var coreDriver =
          new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
      coreDriver.pass(60_000);
      assertEquals(RoleName.LEADER, coreDriver.core.status().role());
    }
  }

  private static List<Append> appendsTo(CoreDriver coreDriver, long peer) {
    return coreDriver.sent(Append.class).stream()
        .filter(append -> append.route().to() == peer)
        .toList();
  }
}
