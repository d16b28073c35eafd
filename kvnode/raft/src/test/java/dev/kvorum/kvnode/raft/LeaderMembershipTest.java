package dev.kvorum.kvnode.raft;

import static dev.kvorum.kvnode.raft.CoreDriver.ONE_TWO_THREE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Message.Append;
import dev.kvorum.kvnode.raft.Message.TimeoutNow;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a leader changes the members of its group, itself among them (Raft thesis §4). */
class LeaderMembershipTest {

  @Test
  void noChangeBeforeAnOwnEntryIsCommittedNorDuringAnother() {
    var coreDriver = CoreDriver.leading();
    assertTrue(coreDriver.refusal(ONE_TWO_THREE.withLearner(5)).isPresent());
    coreDriver.acknowledge(2);
    assertTrue(coreDriver.refusal(ONE_TWO_THREE.withLearner(5)).isEmpty());
    coreDriver.change(ONE_TWO_THREE.withLearner(4));
    assertTrue(coreDriver.refusal(ONE_TWO_THREE.withLearner(5)).isPresent());
  }

  @Test
  void aChangeOfTwoVotersOrToNoneIsABug() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    assertThrows(Invariant.Broken.class, () -> coreDriver.change(Membership.of(1L)));
    var alone = new CoreDriver(1, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L)));
    alone.pass(10);
    assertThrows(Invariant.Broken.class, () -> alone.change(Membership.of().withLearner(1)));
  }

  @Test
  void aChangeThatWasDecidedOnOlderMembersIsRefused() { // safety rule 16
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.core.changeMembership(ONE_TWO_THREE.withLearner(4).at(9));
    coreDriver.act();
    coreDriver.acknowledge(2);
    assertTrue(coreDriver.core.refusal(ONE_TWO_THREE.at(9)).isPresent());
    assertTrue(coreDriver.core.refusal(ONE_TWO_THREE.at(10)).isEmpty());
    assertEquals(9, coreDriver.core.status().committedEpoch());
  }

  @Test
  void aLearnerVotesOnlyWhenItFollowsClosely() { // thesis §4.2.1
    var coreDriver = CoreDriver.leading();
    Membership four = ONE_TWO_THREE.withVoter(4);
    coreDriver.acknowledge(2);
    assertTrue(coreDriver.refusal(four).isPresent(), "not a member");
    coreDriver.change(ONE_TWO_THREE.withLearner(4));
    coreDriver.acknowledge(2);
    assertTrue(coreDriver.refusal(four).isPresent(), "it was never heard");
    coreDriver.acknowledge(4);
    assertEquals(Set.of(1L, 2L, 4L), coreDriver.core.status().caughtUp());
    assertTrue(coreDriver.refusal(four).isEmpty());
    coreDriver.passAcknowledged(400);
    assertTrue(coreDriver.refusal(four).isPresent(), "it has gone silent");
  }

  @Test
  void aVoterIsRemovedOnlyWhileAMajorityOfTheOthersAnswers() { // safety rule 15
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    assertTrue(coreDriver.refusal(Membership.of(1L, 3L)).isEmpty());

    coreDriver.pass(400);
    coreDriver.acknowledge(2);

    assertTrue(coreDriver.refusal(Membership.of(1L, 3L)).isPresent(), "3 has gone silent");
    assertTrue(coreDriver.refusal(Membership.of(1L, 2L)).isEmpty());
  }

  @Test
  void aLaggingLearnerIsNotCaughtUpThoughItAnswersHeartbeats() { // thesis §4.2.1
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.change(ONE_TWO_THREE.withLearner(4));
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(4);
    for (int i = 0; i < 10; i++) {
      coreDriver.propose(i);
      coreDriver.acknowledge(2);
      coreDriver.passAcknowledged(50);
      coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(4), 1, 1));
    }
    assertFalse(coreDriver.core.isCaughtUp(4));
    coreDriver.acknowledge(4);
    assertTrue(coreDriver.core.isCaughtUp(4));
    coreDriver.propose(1);
    assertTrue(coreDriver.core.isCaughtUp(4), "entries in flight don't count against it");
  }

  @Test
  void aRemovedLeaderLetsTheBestOfTheOthersCampaignAtOnce() { // thesis §4.2.2
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    coreDriver.acknowledge(2);
    assertTrue(coreDriver.sent(TimeoutNow.class).isEmpty());
    coreDriver.acknowledge(3);
    assertEquals(1, coreDriver.sent(TimeoutNow.class).size());
    assertTrue(coreDriver.leaseLeftMillis() <= 0);
  }

  /** Otherwise two replicas campaign in the same term, and both may lose. */
  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void aRemovedLeaderSendsTimeoutNowOnlyToItsTransferee(long transferee) {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    coreDriver.acknowledge(transferee);
    coreDriver.core.transferLeadership(transferee);
    coreDriver.acknowledge(5 - transferee);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
    assertEquals(
        Set.of(transferee),
        coreDriver.sent(TimeoutNow.class).stream()
            .map(told -> told.route().to())
            .collect(Collectors.toSet()));
  }

  @Test
  void aRemovedLeaderManagesAGroupWithoutItselfUntilThatIsCommitted() { // thesis §4.2.2
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    coreDriver.acknowledge(2);
    assertEquals(RoleName.LEADER, coreDriver.core.status().role(), "its own copy does not count");
    coreDriver.acknowledge(3);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
    coreDriver.pass(5_000);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
  }

  @Test
  void aLeaderAcceptsNoProposalAfterItsOwnRemoval() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    assertEquals(RoleName.LEADER, coreDriver.core.status().role());
    assertFalse(coreDriver.core.acceptsProposals());
  }

  @Test
  void aReplicaCampaignsWhileItsOwnRemovalIsUncommitted() { // thesis §4.2.2
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    coreDriver.pass(1_000);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role(), "check-quorum");
    coreDriver.passUntilSent(Message.PreVote.class);
    coreDriver.forgetSent();
    coreDriver.passUntilSent(Message.PreVote.class);
    coreDriver.receive(new Message.PreVoteReply(coreDriver.from(2), 2, Message.Verdict.GRANTED));
    assertEquals(
        RoleName.PRE_CANDIDATE, coreDriver.core.status().role(), "its own vote does not count");
    coreDriver.receive(new Message.PreVoteReply(coreDriver.from(3), 2, Message.Verdict.GRANTED));
    assertEquals(RoleName.CANDIDATE, coreDriver.core.status().role());
  }

  @Test
  void theLastVoterWaitsForTheLeaseOfOneWhoseRemovalItCannotKnowToBeCommitted() {
    var coreDriver = CoreDriver.withLog(1, 1);
    var alone = List.of(CoreDriver.membership(2, 1, Membership.of(1L)));
    coreDriver.receive(new Append(coreDriver.from(2), 1, new LogPosition(1, 1), alone, 1, 1));
    coreDriver.pass(290);
    assertEquals(RoleName.FOLLOWER, coreDriver.core.status().role());
    coreDriver.pass(400);
    assertEquals(RoleName.LEADER, coreDriver.core.status().role());
  }
}
