package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Effects.ReadReady;
import dev.kvorum.kvnode.raft.Message.Appended;
import dev.kvorum.kvnode.raft.Message.Heartbeat;
import dev.kvorum.kvnode.raft.Message.HeartbeatReply;
import dev.kvorum.kvnode.raft.Message.ReadIndex;
import dev.kvorum.kvnode.raft.Message.ReadIndexReply;
import dev.kvorum.kvnode.raft.Message.ReadRefused;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * When a read may be answered, and how long a lease lasts (Raft §8; thesis §6.4; safety rule 5).
 */
class ReadTest {

  @Nested
  class Section8_ReadIndex {

    @Test
    void aNewLeaderServesReadsOnlyAfterCommittingAnEntryOfItsTerm() {
      var coreDriver = CoreDriver.leading();
      read(coreDriver, 5);
      coreDriver.pass(20);
      acknowledgeRound(coreDriver, 2);
      assertTrue(coreDriver.reads.isEmpty());
      coreDriver.acknowledge(2);
      acknowledgeRound(coreDriver, 2);
      assertEquals(List.of(new ReadReady(5, 1)), coreDriver.reads);
    }

    @Test
    void onlyARoundThatBeganAfterTheReadAnswersIt() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(60);
      long before = coreDriver.lastSent(Heartbeat.class).round();
      read(coreDriver, 5);
      coreDriver.receive(new HeartbeatReply(coreDriver.from(2), 1, before));
      assertTrue(coreDriver.reads.isEmpty());
      acknowledgeRound(coreDriver, 2);
      assertEquals(1, coreDriver.reads.size());
    }

    @Test
    void readsThatComeDuringARoundShareTheNext() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      read(coreDriver, 5);
      long first = coreDriver.lastSent(Heartbeat.class).round();
      read(coreDriver, 6);
      read(coreDriver, 7);
      assertEquals(first, coreDriver.lastSent(Heartbeat.class).round());
      acknowledgeRound(coreDriver, 2);
      acknowledgeRound(coreDriver, 2);
      assertEquals(List.of(5L, 6L, 7L), coreDriver.reads.stream().map(ReadReady::token).toList());
      assertEquals(first + 1, coreDriver.lastSent(Heartbeat.class).round());
    }

    @Test
    void aFollowerAsksItsLeader() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Heartbeat(coreDriver.from(2), 1, 1, 1));
      read(coreDriver, 5);
      assertEquals(5, coreDriver.lastSent(ReadIndex.class).token());
      coreDriver.receive(new ReadIndexReply(coreDriver.from(2), 1, 5, 9));
      assertEquals(
          List.of(new ReadReady(5, 9)), coreDriver.reads, "to be answered when 9 is applied");
    }

    @Test
    void aFollowerOfThreeNeedsNoRoundAsItAndItsLeaderAreAMajority() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.forgetSent();
      coreDriver.receive(new ReadIndex(coreDriver.from(3), 1, 8));
      assertEquals(1, coreDriver.lastSent(ReadIndexReply.class).index());
      assertEquals(List.of(), coreDriver.sent(Heartbeat.class));
    }

    @Test
    void aFollowerOfFourIsAnsweredAfterARound() {
      var coreDriver = CoreDriver.leading(Membership.of(1L, 2L, 3L, 4L), RaftOptions.DEFAULT);
      coreDriver.acknowledge(2);
      coreDriver.acknowledge(3);
      coreDriver.receive(new ReadIndex(coreDriver.from(3), 1, 8));
      assertEquals(List.of(), coreDriver.sent(ReadIndexReply.class));
      acknowledgeRound(coreDriver, 2);
      assertEquals(List.of(), coreDriver.sent(ReadIndexReply.class));
      acknowledgeRound(coreDriver, 4);
      assertEquals(coreDriver.core.commit(), coreDriver.lastSent(ReadIndexReply.class).index());
    }

    @Test
    void aLearnerThatAsksCountsForNoMajority() {
      var coreDriver =
          CoreDriver.leading(CoreDriver.ONE_TWO_THREE.withLearner(4), RaftOptions.DEFAULT);
      coreDriver.acknowledge(2);
      coreDriver.receive(new ReadIndex(coreDriver.from(4), 1, 8));
      assertEquals(List.of(), coreDriver.sent(ReadIndexReply.class));
      acknowledgeRound(coreDriver, 2);
      assertEquals(1, coreDriver.lastSent(ReadIndexReply.class).index());
    }

    @Test
    void aReadIndexRequestFromANonMemberIsRefused() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.receive(new ReadIndex(coreDriver.from(4), 1, 8));
      assertEquals(8, coreDriver.lastSent(ReadRefused.class).token());
      assertEquals(List.of(), coreDriver.sent(ReadIndexReply.class));
    }

    @Test
    void aRefusalComesToTheDriverAndEndsNothingElse() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Heartbeat(coreDriver.from(2), 1, 1, 1));
      coreDriver.core.receive(new ReadRefused(coreDriver.from(2), 1, 5));
      assertEquals(List.of(5L), coreDriver.core.effects().readsRefused());
      assertEquals(2, coreDriver.core.leader());
    }

    @Test
    void nobodyIsAnsweredBeforeAnOwnEntryIsCommitted() {
      var coreDriver = CoreDriver.leading();
      coreDriver.receive(new ReadIndex(coreDriver.from(3), 1, 8));
      assertEquals(List.of(), coreDriver.sent(ReadIndexReply.class));
      coreDriver.acknowledge(2);
      acknowledgeRound(coreDriver, 2);
      assertEquals(1, coreDriver.lastSent(ReadIndexReply.class).index());
    }

    @Test
    void aRequestToReadLengthensNoLease() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(30);
      long left = coreDriver.leaseLeftMillis();
      coreDriver.receive(new ReadIndex(coreDriver.from(3), 1, 8));
      assertEquals(left, coreDriver.leaseLeftMillis());
    }

    @Test
    void aSingleReplicaAnswersAtOnce() {
      var coreDriver =
          new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
      coreDriver.pass(10);
      read(coreDriver, 5);
      assertEquals(List.of(new ReadReady(5, 1)), coreDriver.reads);
    }

    @Test
    void aReadUnderWayIsAnsweredWhenTheOnlyOtherVoterIsRemoved() {
      var coreDriver = CoreDriver.leading(Membership.of(1L, 2L), RaftOptions.DEFAULT);
      coreDriver.acknowledge(2);
      read(coreDriver, 5);
      coreDriver.change(Membership.of(1L));
      coreDriver.pass(60);
      assertEquals(1, coreDriver.reads.size());
    }
  }

  @Nested
  class Safety5_Lease {

    @Test
    void countsFromWhenTheRoundWasSentAndNotFromItsAnswer() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(60);
      long sent = coreDriver.lastSent(Heartbeat.class).round();
      long left = coreDriver.leaseLeftMillis();
      coreDriver.pass(40);
      coreDriver.receive(new HeartbeatReply(coreDriver.from(2), 1, sent));
      assertTrue(
          coreDriver.leaseLeftMillis() <= 270 - 40,
          "left " + coreDriver.leaseLeftMillis() + " after " + left);
    }

    @Test
    void needsAnOwnEntryCommitted() {
      var coreDriver = CoreDriver.leading();
      coreDriver.pass(20);
      acknowledgeRound(coreDriver, 2);
      assertEquals(0, coreDriver.leaseLeftMillis());
      coreDriver.acknowledge(2);
      assertTrue(coreDriver.leaseLeftMillis() > 200);
    }

    @Test
    void endsBeforeAnybodyWhoAcknowledgedWouldVote() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.pass(20);
      acknowledgeRound(coreDriver, 2);
      assertTrue(coreDriver.leaseLeftMillis() <= 270);
      coreDriver.pass(280);
      assertTrue(coreDriver.leaseLeftMillis() <= 0);
    }

    @Test
    void endsAtATransferForTheRestOfTheTerm() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.core.transferLeadership(3);
      coreDriver.act();
      assertEquals(0, coreDriver.leaseLeftMillis());
      coreDriver.pass(350);
      acknowledgeRound(coreDriver, 2);
      assertTrue(coreDriver.core.acceptsProposals(), "the transfer was given up");
      assertEquals(0, coreDriver.leaseLeftMillis());
    }

    @Test
    void isNobodysButTheLeaders() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Heartbeat(coreDriver.from(2), 1, 1, 1));
      assertEquals(0, coreDriver.leaseLeftMillis());
    }

    @Test
    void ofASingleReplicaLastsAsLongAsItIsAsked() {
      var coreDriver =
          new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
      for (int i = 0; i < 10; i++) {
        read(coreDriver, i);
        coreDriver.pass(500);
        assertTrue(coreDriver.leaseLeftMillis() > 200);
      }
    }

    @Test
    void anAcknowledgementOfAppendsProvesItsRoundToo() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      read(coreDriver, 5);
      coreDriver.receive(
          new Appended(coreDriver.from(2), 1, 1, coreDriver.lastSent(Heartbeat.class).round()));
      assertEquals(1, coreDriver.reads.size());
    }
  }

  /**
   * A leader without other members needs no read index, see {@link
   * Leader#isOnlyMemberWithAllApplied}.
   */
  @Nested
  class Alone {

    private final CoreDriver coreDriver =
        new CoreDriver(1, RaftOptions.DEFAULT, InitialStates.founder(Membership.of(1L)));

    @Test
    void hasAllAppliedOnceItsOwnEntryIs() {
      assertFalse(coreDriver.core.isOnlyMemberWithAllApplied(), "it leads nobody yet");
      coreDriver.pass(10);
      assertTrue(coreDriver.core.isOnlyMemberWithAllApplied());
    }

    @Test
    void hasNotAllAppliedUntilTheLogBeforeItsTermIs() {
      var restoredState = CoreDriver.restored(Membership.of(1L), new HardState(1, 1), 1, 1);
      var restarted = new CoreDriver(1, RaftOptions.DEFAULT, restoredState);
      restarted.holdDisk();
      restarted.setClock(10);
      restarted.syncOnce(); // its vote, by which it is elected
      assertTrue(restarted.core.leads());
      assertFalse(restarted.core.isOnlyMemberWithAllApplied(), "its own entry is not on disk");
      restarted.releaseDisk();
      assertTrue(restarted.core.isOnlyMemberWithAllApplied());
    }

    @Test
    void goesOnKnowingAllWhileItRests() {
      coreDriver.pass(60_000);
      assertTrue(coreDriver.core.isQuiescent());
      assertTrue(coreDriver.core.isOnlyMemberWithAllApplied());
    }

    /**
     * The learner may then read at the commit index, which can be ahead of the applied index here.
     */
    @Test
    void isOneOfManyAsSoonAsItTakesALearner() {
      coreDriver.pass(10);
      coreDriver.core.changeMembership(Membership.of(1L).withLearner(2).at(1));
      assertFalse(
          coreDriver.core.isOnlyMemberWithAllApplied(), "before the entry that says so leaves");
      coreDriver.act();
      assertFalse(coreDriver.core.isOnlyMemberWithAllApplied());
    }

    @Test
    void growsToThreeAndShrinksBack() {
      coreDriver.pass(10);
      change(Membership.of(1L, 2L));
      change(Membership.of(1L, 2L, 3L));
      assertFalse(coreDriver.core.isOnlyMemberWithAllApplied());
      change(Membership.of(1L, 2L));
      coreDriver.holdDisk();
      coreDriver.core.changeMembership(Membership.of(1L).at(9));
      coreDriver.act();
      assertFalse(
          coreDriver.core.isOnlyMemberWithAllApplied(),
          "entries shared with the other may not be applied yet");
      coreDriver.releaseDisk();
      assertTrue(coreDriver.core.isOnlyMemberWithAllApplied());
    }

    @Test
    void knowsNothingOfALaterTerm() {
      coreDriver.pass(10);
      coreDriver.receive(new Heartbeat(coreDriver.from(2), 9, 0, 1));
      assertFalse(coreDriver.core.isOnlyMemberWithAllApplied());
    }

    /** Adds a new voter as a learner first. */
    private void change(Membership next) {
      Membership now = coreDriver.core.status().members();
      List<Long> newcomers = next.voters().stream().filter(voter -> !now.contains(voter)).toList();
      for (long newcomer : newcomers) {
        propose(now.withLearner(newcomer).at(now.epoch() + 1));
      }
      propose(next.at(now.epoch() + 2));
    }

    private void propose(Membership next) {
      coreDriver.core.changeMembership(next);
      coreDriver.act();
      long last = coreDriver.core.status().last();
      next.all().stream()
          .filter(member -> member != coreDriver.id)
          .forEach(member -> coreDriver.receive(new Appended(coreDriver.from(member), 1, last, 0)));
      assertEquals(last, coreDriver.core.status().applied());
    }
  }

  private static void read(CoreDriver coreDriver, long token) {
    coreDriver.core.read(token);
    coreDriver.act();
  }

  private static void acknowledgeRound(CoreDriver coreDriver, long peer) {
    long round = coreDriver.lastSent(Heartbeat.class).round();
    coreDriver.receive(
        new HeartbeatReply(coreDriver.from(peer), coreDriver.core.status().term(), round));
  }
}
