package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Message.Campaign;
import dev.kvorum.kvnode.raft.Message.PreVote;
import dev.kvorum.kvnode.raft.Message.PreVoteReply;
import dev.kvorum.kvnode.raft.Message.Verdict;
import dev.kvorum.kvnode.raft.Message.Vote;
import dev.kvorum.kvnode.raft.Message.VoteReply;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Which candidate gets a vote, and when the vote is sent (Raft §5.1, §5.2, §5.4.1; thesis §9.6;
 * safety rule 4).
 */
class ElectionTest {

  private static final LogPosition EMPTY_LOG = LogPosition.ZERO;

  @Nested
  class Section5_1_Terms {

    @Test
    void aReplicaThatSeesALaterTermFollowsIt() {
      var coreDriver = CoreDriver.leading();
      coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(3), 9, 0));
      assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
      assertEquals(9, coreDriver.core.status().term());
    }

    @Test
    void aLeaderOfAnEarlierTermIsToldOfTheLaterOne() {
      var coreDriver = CoreDriver.withLog(5, 1);
      coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 4, 0, 3));
      assertEquals(5, coreDriver.lastSent(Message.HeartbeatReply.class).term());
    }

    @Test
    void aCandidateThatHearsALeaderOfItsTermFollowsIt() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.receive(new PreVoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
      coreDriver.append(2, new LogPosition(1, 1), 0, 2);
      assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
      assertEquals(2, coreDriver.core.status().leader());
    }
  }

  @Nested
  class Section5_2_Votes {

    @Test
    void aVoteIsGivenToOneCandidateATerm() {
      var coreDriver = CoreDriver.withLog(1, 1);
      assertEquals(Verdict.GRANTED, vote(coreDriver, 2, 2, new LogPosition(1, 1)));
      assertEquals(Verdict.REFUSED, vote(coreDriver, 3, 2, new LogPosition(9, 1)));
      assertEquals(Verdict.GRANTED, vote(coreDriver, 2, 2, new LogPosition(1, 1)), "asked again");
    }

    @Test
    void aVoteIsRememberedAcrossARestart() {
      var coreDriver =
          new CoreDriver(
              1,
              RaftOptions.DEFAULT,
              CoreDriver.restored(CoreDriver.ONE_TWO_THREE, new HardState(2, 2), 1));
      coreDriver.setClock(300);
      assertEquals(Verdict.REFUSED, vote(coreDriver, 3, 2, new LogPosition(9, 1)));
      assertEquals(Verdict.GRANTED, vote(coreDriver, 2, 2, new LogPosition(1, 1)));
    }

    @Test
    void aFreshReplicaVotesAtOnceAndARestartedReplicaWaits() { // safety rule 4
      var fresh =
          new CoreDriver(1, RaftOptions.DEFAULT, InitialStates.founder(CoreDriver.ONE_TWO_THREE));
      fresh.receive(new PreVote(fresh.from(2), 1, LogPosition.FOUNDING));
      assertEquals(Verdict.GRANTED, fresh.lastSent(PreVoteReply.class).verdict());
      assertEquals(Verdict.GRANTED, vote(fresh, 2, 1, LogPosition.FOUNDING));
      var restarted =
          new CoreDriver(
              1,
              RaftOptions.DEFAULT,
              CoreDriver.restored(CoreDriver.ONE_TWO_THREE, new HardState(1, 0)));
      restarted.receive(new PreVote(restarted.from(2), 2, LogPosition.FOUNDING));
      assertEquals(Verdict.REFUSED, restarted.lastSent(PreVoteReply.class).verdict());
    }

    @Test
    void aFreshReplicaRefusesPreVotesOnceItHasHeardALeader() {
      var fresh =
          new CoreDriver(1, RaftOptions.DEFAULT, InitialStates.founder(CoreDriver.ONE_TWO_THREE));
      fresh.receive(new Message.Heartbeat(fresh.from(2), 1, 0, 1));
      fresh.receive(new PreVote(fresh.from(3), 2, LogPosition.FOUNDING));
      assertEquals(Verdict.REFUSED, fresh.lastSent(PreVoteReply.class).verdict());
    }

    @Test
    void anEagerReplicaCampaignsAtItsFirstTickUnlessALeaseMayCountOnIt() {
      RestoredState founding = InitialStates.founder(CoreDriver.ONE_TWO_THREE);
      assertEquals(RoleName.PRE_CANDIDATE, roleAtFirstTick(founding));
      RestoredState restarted = CoreDriver.restored(CoreDriver.ONE_TWO_THREE, new HardState(1, 0));
      assertEquals(RoleName.FOLLOWER, roleAtFirstTick(restarted));
    }

    private RoleName roleAtFirstTick(RestoredState restoredState) {
      var eager =
          new RaftCore(
              1,
              1,
              RaftOptions.DEFAULT,
              restoredState,
              new StartOptions(0, 1, StartOptions.FirstCampaign.IMMEDIATE));
      eager.tick(0);
      return eager.status().role();
    }

    @Test
    void aCandidateRepeatsUnansweredVoteRequestsEveryHeartbeat() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.forgetSent();
      coreDriver.pass(100);
      assertEquals(4, coreDriver.sent(PreVote.class).size());
      coreDriver.receive(new PreVoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      coreDriver.forgetSent();
      coreDriver.receive(new VoteReply(coreDriver.from(2), 2, Verdict.REFUSED));
      coreDriver.pass(100);
      assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
      assertEquals(2, coreDriver.sent(Vote.class).size());
      assertTrue(coreDriver.sent(Vote.class).stream().allMatch(vote -> vote.route().to() == 3));
    }

    @Test
    void aNewcomerVotesAndNeverCampaigns() { // safety rule 15
      var newcomer = new CoreDriver(1, RaftOptions.DEFAULT, InitialStates.newcomer());
      newcomer.pass(5_000);
      assertEquals(RoleName.FOLLOWER, newcomer.core.status().role());
      assertEquals(Verdict.GRANTED, vote(newcomer, 2, 4, new LogPosition(9, 3)));
    }

    @Test
    void aVoteLeavesWhenItIsSynced() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.holdDisk();
      coreDriver.receive(new Vote(coreDriver.from(2), 2, new LogPosition(1, 1), Campaign.TIMEOUT));
      assertTrue(coreDriver.sent(VoteReply.class).isEmpty());
      coreDriver.releaseDisk();
      assertEquals(Verdict.GRANTED, coreDriver.lastSent(VoteReply.class).verdict());
    }

    @Test
    void aVoteCastDuringASyncWaitsForTheNext() {
      var coreDriver = CoreDriver.withLog(2, 1);
      coreDriver.holdDisk();
      coreDriver.receive(
          new Message.HeartbeatReply(
              coreDriver.from(3), 3, 0)); // a later term goes to the disk, without a reply
      coreDriver.receive(new Vote(coreDriver.from(2), 3, new LogPosition(1, 1), Campaign.TIMEOUT));
      coreDriver.syncOnce();
      assertTrue(coreDriver.sent(VoteReply.class).isEmpty(), "the synced state had no vote in it");
      coreDriver.releaseDisk();
      assertEquals(1, coreDriver.sent(VoteReply.class).size());
    }

    @Test
    void theOwnVoteCountsWhenItIsSynced() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.holdDisk();
      coreDriver.receive(new PreVoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      assertTrue(coreDriver.sent(Vote.class).isEmpty(), "nobody is asked before");
      coreDriver.receive(new VoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
      coreDriver.releaseDisk();
      assertEquals(RoleName.LEADER, coreDriver.core.status().role());
    }

    @Test
    void aSlowDiskDoesNotUseUpTheTimeToAnswer() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.holdDisk();
      coreDriver.receive(new PreVoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      coreDriver.pass(2_000);
      coreDriver.releaseDisk();
      coreDriver.pass(100);
      assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
      coreDriver.receive(new VoteReply(coreDriver.from(3), 2, Verdict.GRANTED));
      assertEquals(RoleName.LEADER, coreDriver.core.status().role());
    }

    @Test
    void aSingleReplicaLeadsAtOnceHoweverSlowItsFirstSync() {
      var coreDriver =
          new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
      coreDriver.holdDisk();
      coreDriver.pass(10);
      assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
      coreDriver.pass(3_000);
      coreDriver.releaseDisk();
      assertEquals(RoleName.LEADER, coreDriver.core.status().role());
      assertEquals(1, coreDriver.core.status().term());
    }
  }

  @Nested
  class Section5_4_1_UpToDate {

    @Test
    void aLogThatEndsWithALaterTermIsMoreUpToDateThoughShorter() {
      assertEquals(
          Verdict.GRANTED, vote(CoreDriver.withLog(3, 1, 1, 2), 2, 4, new LogPosition(1, 3)));
      assertEquals(Verdict.REFUSED, vote(CoreDriver.withLog(3, 1, 3), 2, 4, new LogPosition(9, 2)));
    }

    @Test
    void ofTwoLogsThatEndWithOneTermTheLongerIsMoreUpToDate() {
      assertEquals(
          Verdict.REFUSED, vote(CoreDriver.withLog(3, 1, 1, 2), 2, 4, new LogPosition(2, 2)));
      assertEquals(
          Verdict.GRANTED, vote(CoreDriver.withLog(3, 1, 1, 2), 2, 4, new LogPosition(3, 2)));
    }
  }

  @Nested
  class Thesis9_6_PreVote {

    @Test
    void aPreVoteChangesNobodysTerm() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new PreVote(coreDriver.from(2), 7, new LogPosition(1, 1)));
      assertEquals(Verdict.GRANTED, coreDriver.lastSent(PreVoteReply.class).verdict());
      assertEquals(7, coreDriver.lastSent(PreVoteReply.class).term());
      assertEquals(1, coreDriver.core.status().term());
      coreDriver.passUntilSent(PreVote.class);
      assertEquals(1, coreDriver.core.status().term());
      assertEquals(Optional.empty(), coreDriver.lastPersist);
    }

    @Test
    void aReplicaCutOffAsksForEverAndNeverRaisesItsTerm() {
      var coreDriver = CoreDriver.withLog(4, 1);
      coreDriver.pass(60_000);
      assertEquals(4, coreDriver.core.status().term());
    }

    @Test
    void aRefusalTeachesALaterTerm() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.receive(new PreVoteReply(coreDriver.from(2), 6, Verdict.REFUSED));
      assertEquals(6, coreDriver.core.status().term());
    }

    @Test
    void ofTwoThatAskAtOneMomentTheLowerGoesFirst() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.passUntilSent(PreVote.class);
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(1, 1)));
      assertEquals(Verdict.REFUSED, coreDriver.lastSent(PreVoteReply.class).verdict());
      coreDriver.receive(new PreVote(coreDriver.from(3), 2, new LogPosition(2, 1)));
      assertEquals(
          Verdict.GRANTED,
          coreDriver.lastSent(PreVoteReply.class).verdict(),
          "a longer log goes first anyway");
    }
  }

  @Nested
  class Safety4_NoVoteWithinALease {

    @Test
    void afterProcessStartNobodyIsVotedForBeforeALeaseHasEnded() {
      var coreDriver =
          new CoreDriver(
              1,
              RaftOptions.DEFAULT,
              CoreDriver.restored(CoreDriver.ONE_TWO_THREE, new HardState(1, 0), 1));
      coreDriver.setClock(290);
      assertEquals(Optional.empty(), voteIfAnswered(coreDriver, Campaign.TIMEOUT));
      assertEquals(Verdict.REFUSED, preVote(coreDriver));
      coreDriver.setClock(300);
      assertEquals(Verdict.GRANTED, preVote(coreDriver));
      assertEquals(Optional.of(Verdict.GRANTED), voteIfAnswered(coreDriver, Campaign.TIMEOUT));
    }

    @Test
    void afterContactWithALeaderNobodyIsVotedForBeforeItsLeaseHasEnded() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 1, 0, 1));
      coreDriver.setClock(590);
      assertEquals(Optional.empty(), voteIfAnswered(coreDriver, Campaign.TIMEOUT));
      assertEquals(1, coreDriver.core.status().term(), "not even the term is taken");
      assertEquals(Verdict.REFUSED, preVote(coreDriver));
      coreDriver.setClock(600);
      assertEquals(Optional.of(Verdict.GRANTED), voteIfAnswered(coreDriver, Campaign.TIMEOUT));
    }

    @Test
    void aTransferIsExempt() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 1, 0, 1));
      assertEquals(Optional.of(Verdict.GRANTED), voteIfAnswered(coreDriver, Campaign.TRANSFER));
    }

    @Test
    void aClosedLaneMayLetItCampaignEarlierButNeverGrantEarlier() {
      var coreDriver = CoreDriver.withLog(1, 1);
      coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 1, 0, 1));
      coreDriver.core.disconnected(2);
      assertEquals(Verdict.REFUSED, preVote(coreDriver));
      coreDriver.setClock(590);
      assertTrue(coreDriver.sent(PreVote.class).isEmpty());
      coreDriver.pass(90);
      assertTrue(
          coreDriver.sent(PreVote.class).size() >= 2,
          "within a quarter of the spread of election timeouts");
    }

    @Test
    void aDeposedLeaderVotesForNobodyWhileItsLeaseMayHaveBeenRead() {
      var coreDriver = CoreDriver.leading();
      coreDriver.acknowledge(2);
      coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(3), 9, 0));
      assertEquals(Verdict.REFUSED, vote(coreDriver, 3, 9, new LogPosition(9, 9)));
    }

    private Verdict preVote(CoreDriver coreDriver) {
      coreDriver.receive(
          new PreVote(
              coreDriver.from(3), coreDriver.core.status().term() + 1, new LogPosition(9, 1)));
      return coreDriver.lastSent(PreVoteReply.class).verdict();
    }

    private Optional<Verdict> voteIfAnswered(CoreDriver coreDriver, Campaign campaign) {
      coreDriver.forgetSent();
      coreDriver.receive(
          new Vote(
              coreDriver.from(3),
              coreDriver.core.status().term() + 1,
              new LogPosition(9, 1),
              campaign));
      return coreDriver.sent(VoteReply.class).stream().map(VoteReply::verdict).findFirst();
    }
  }

  @Test
  void aMessageToAReplicaThatWasHereBeforeIsDropped() { // safety rule 2
    var coreDriver = CoreDriver.withLog(1, 1);
    coreDriver.receive(
        new Vote(
            new Message.Route(CoreDriver.SHARD, 2, 77),
            5,
            new LogPosition(9, 1),
            Campaign.TRANSFER));
    assertEquals(1, coreDriver.core.status().term());
  }

  @Test
  void aLearnerNeverCampaignsButVotesWhenAsked() { // safety rule 15
    var members = Membership.of(2L, 3L).withLearner(1);
    var coreDriver = new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(members));
    coreDriver.pass(5_000);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
    assertEquals(Verdict.GRANTED, vote(coreDriver, 2, 1, EMPTY_LOG));
  }

  private static Verdict vote(CoreDriver coreDriver, long candidate, long term, LogPosition last) {
    coreDriver.receive(new Vote(coreDriver.from(candidate), term, last, Campaign.TIMEOUT));
    return coreDriver.lastSent(VoteReply.class).verdict();
  }
}
