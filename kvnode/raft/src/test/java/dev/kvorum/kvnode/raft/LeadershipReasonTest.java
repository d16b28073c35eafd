package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The status says why a replica leads, or why it stopped. */
class LeadershipReasonTest {

  @Test
  void aReplicaThatNeverLedHasNone() {
    var coreDriver = CoreDriver.withLog(1, 1);
    coreDriver.append(2, new LogPosition(1, 1), 0, 2);
    assertEquals(Optional.empty(), coreDriver.core.status().leadershipReason());
  }

  @Test
  void aReplicaThatHeardNoLeaderIsElected() {
    assertReason(LeadershipReason.ELECTION_TIMEOUT, RoleName.LEADER, CoreDriver.leading());
  }

  @Test
  void theTargetOfATransferIsElected() {
    var coreDriver = CoreDriver.withLog(1, 1);
    coreDriver.receive(new Message.TimeoutNow(coreDriver.from(2), 1));
    coreDriver.receive(new Message.VoteReply(coreDriver.from(2), 2, Message.Verdict.GRANTED));
    assertReason(LeadershipReason.TRANSFER, RoleName.LEADER, coreDriver);
  }

  @Test
  void aLeaderThatNoMajorityAnswersStepsDown() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.pass(700);
    assertReason(LeadershipReason.LOST_QUORUM, RoleName.FOLLOWER, coreDriver);
  }

  @Test
  void aLeaderThatSeesALaterTermStepsDown() {
    var coreDriver = CoreDriver.leading();
    coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(3), 9, 0));
    assertReason(LeadershipReason.NEWER_TERM, RoleName.FOLLOWER, coreDriver);
  }

  @Test
  void aLeaderStepsDownForTheTargetOfItsTransfer() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.core.transferLeadership(2);
    coreDriver.receive(
        new Message.Vote(coreDriver.from(2), 2, new LogPosition(1, 1), Message.Campaign.TRANSFER));
    assertReason(LeadershipReason.TRANSFER, RoleName.FOLLOWER, coreDriver);
  }

  @Test
  void aLaterTermAfterATransferWasGivenUpIsNoTransfer() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.core.transferLeadership(3);
    coreDriver.pass(310);
    coreDriver.receive(new Message.HeartbeatReply(coreDriver.from(2), 9, 0));
    assertReason(LeadershipReason.NEWER_TERM, RoleName.FOLLOWER, coreDriver);
  }

  @Test
  void aLeaderThatIsRemovedStepsDown() {
    var coreDriver = CoreDriver.leading();
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    coreDriver.change(Membership.of(2L, 3L));
    coreDriver.acknowledge(2);
    coreDriver.acknowledge(3);
    assertReason(LeadershipReason.REMOVED, RoleName.FOLLOWER, coreDriver);
  }

  private static void assertReason(
      LeadershipReason reason, RoleName roleName, CoreDriver coreDriver) {
    RaftStatus status = coreDriver.core.status();
    assertEquals(roleName, status.role());
    assertEquals(Optional.of(reason), status.leadershipReason());
  }
}
