package dev.kvorum.kvnode.raft;

import static dev.kvorum.kvnode.raft.CoreDriver.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Windows and timeouts of a group whose members are far from each other. */
class DistantMembersTest {

  private final CoreDriver leader = CoreDriver.leading();

  @BeforeEach
  void commitTheFirstEntry() {
    leader.acknowledge(2);
    leader.acknowledge(3);
    leader.forgetSent();
  }

  @Test
  void nearbyEntriesWaitForTheAppendInFlightAndLeaveTogether() {
    leader.core.setRoundTrips(_ -> 400_000);
    propose(3);
    assertEquals(List.of("2-2"), appendsTo(2));
    appended(2, 2);
    assertEquals(List.of("2-2", "3-4"), appendsTo(2));
  }

  @Test
  void theWindowGrowsWithTheRoundTripToEachPeer() {
    leader.core.setRoundTrips(peer -> peer == 2 ? MILLI : 40 * MILLI);
    propose(100);
    assertEquals(List.of("2-2", "3-3", "4-4"), appendsTo(2));
    assertEquals(64, appendsTo(3).size());
    appended(2, 2);
    assertEquals("5-101", appendsTo(2).getLast());
  }

  @Test
  void bytesInFlightAreBounded() {
    distance(40);
    for (int i = 0; i < 10; i++) {
      leader.core.propose(new byte[400_000]);
      leader.act();
    }
    assertEquals(List.of("2-2", "3-3", "4-4"), appendsTo(2));
  }

  @Test
  void aReplyCommitsOnlyWhatItNames() {
    distance(10);
    propose(3);
    appended(2, 3);
    assertEquals(3, leader.core.commit());
    appended(2, 2);
    assertEquals(3, leader.core.status().matchOf(2));
    assertEquals(3, appendsTo(2).size());
  }

  @Test
  void afterALostAppendOneRejectionCountsAndAllIsSentOnce() {
    distance(10);
    propose(4);
    leader.forgetSent();
    rejected(2, 3, 2);
    rejected(2, 4, 2);
    assertEquals(List.of("3-5"), appendsTo(2));
    appended(2, 5);
    propose(2);
    assertEquals(List.of("3-5", "6-6", "7-7"), appendsTo(2));
  }

  /** Replies to appends of the former connection may still arrive, or never. */
  @Test
  void aRenewedLaneGoesOnFromTheLastAcknowledgedEntry() {
    distance(10);
    propose(4);
    appended(2, 2);
    leader.forgetSent();
    leader.core.disconnected(2);
    propose(1);
    assertEquals(List.of("3-6"), appendsTo(2));
    assertEquals(2, leader.core.commit());
    appended(2, 4);
    assertEquals(4, leader.core.commit());
    assertEquals(List.of("3-6", "5-6"), appendsTo(2));
    appended(2, 6);
    assertEquals(6, leader.core.commit());
  }

  @Test
  void anAppendIsSentAgainLaterWithDistance() {
    leader.core.setRoundTrips(peer -> peer == 2 ? 0 : 100 * MILLI);
    propose(2);
    leader.pass(390);
    assertEquals(List.of("2-2", "2-3"), appendsTo(2));
    assertEquals(List.of("2-2", "3-3"), appendsTo(3));
    leader.pass(10);
    assertEquals(List.of("2-2", "3-3", "2-3"), appendsTo(3));
  }

  @Test
  void aSlowLinkCarriesALargeAppendOnce() {
    proposeLargeEntry();
    leader.pass(450);
    assertEquals(List.of("2-2", "after 2", "after 2"), appendsTo(2));
    appended(2, 2);
    assertEquals(2, leader.core.commit());
  }

  @Test
  void aLargeAppendIsSentAgainEachTimeThePeerLacksIt() {
    proposeLargeEntry();
    for (int loss = 0; loss < 2; loss++) { // the second copy is a probe
      leader.forgetSent();
      leader.pass(250);
      rejected(2, 2, 1);
      assertEquals(List.of("after 2", "2-2"), appendsTo(2));
    }
    appended(2, 2);
    assertEquals(2, leader.core.commit());
  }

  @Test
  void severalRejectedChecksCauseOneCopy() {
    proposeLargeEntry();
    leader.pass(450);
    leader.forgetSent();
    rejected(2, 2, 1);
    rejected(2, 2, 1);
    assertEquals(List.of("2-2"), appendsTo(2));
  }

  private void proposeLargeEntry() {
    leader.core.propose(new byte[100_000]);
    leader.act();
  }

  @Test
  void aReadDoesNotWaitForTheRoundInFlightNorCountOnIt() {
    distance(10);
    read(7);
    long first = leader.lastSent(Message.Heartbeat.class).round();
    read(8);
    assertEquals(first + 1, leader.lastSent(Message.Heartbeat.class).round());
    leader.receive(new Message.HeartbeatReply(leader.from(2), 1, first));
    assertEquals(List.of(new Effects.ReadReady(7, 1)), leader.reads);
    read(9);
    leader.receive(new Message.HeartbeatReply(leader.from(2), 1, first + 2));
    assertEquals(List.of(7L, 8L, 9L), leader.reads.stream().map(Effects.ReadReady::token).toList());
  }

  @Test
  void noRoundTripLengthensTheLease() {
    leader.core.setRoundTrips(_ -> Long.MAX_VALUE);
    leader.pass(50);
    leader.acknowledge(2);
    assertTrue(leader.leaseLeftMillis() > 200 && leader.leaseLeftMillis() <= 270);
  }

  @Test
  void noRoundTripShortensTheTimeWithoutVotes() {
    CoreDriver follower = CoreDriver.withLog(1, 1);
    follower.core.setRoundTrips(_ -> Long.MIN_VALUE);
    follower.append(1, new LogPosition(1, 1), 1);
    follower.pass(290);
    follower.receive(
        new Message.Vote(follower.from(3), 2, new LogPosition(1, 1), Message.Campaign.TIMEOUT));
    assertEquals(List.of(), follower.sent(Message.VoteReply.class));
    assertEquals(List.of(), follower.sent(Message.PreVote.class));
  }

  @Test
  void aLeaderWaitsForAFarVoterWhileTheNearOneIsDown() {
    leader.core.setRoundTrips(peer -> peer == 2 ? MILLI : 700 * MILLI);
    leader.pass(1_900);
    assertTrue(leader.core.leads());
    leader.pass(200);
    assertFalse(leader.core.leads());
  }

  @Test
  void aCandidateWaitsForAFarVoterWhileTheNearOneIsDown() {
    CoreDriver candidate = CoreDriver.withLog(1, 1);
    candidate.core.setRoundTrips(peer -> peer == 2 ? MILLI : 700 * MILLI);
    candidate.passUntilSent(Message.PreVote.class);
    candidate.receive(new Message.PreVoteReply(candidate.from(3), 2, Message.Verdict.GRANTED));
    candidate.pass(700);
    candidate.receive(new Message.VoteReply(candidate.from(3), 2, Message.Verdict.GRANTED));
    assertTrue(candidate.core.leads());
  }

  @Test
  void aFollowerFarFromAMajorityCampaignsLater() {
    CoreDriver follower = CoreDriver.withLog(1, 1);
    follower.core.setRoundTrips(peer -> peer == 2 ? 900 * MILLI : 200 * MILLI);
    follower.append(1, new LogPosition(1, 1), 1);
    follower.forgetSent();
    follower.pass(690);
    assertEquals(List.of(), follower.sent(Message.PreVote.class));
    follower.pass(310);
    assertFalse(follower.sent(Message.PreVote.class).isEmpty());
  }

  @Test
  void aReadIndexReplyCommitsOnlyEntriesFromTheCurrentLeader() {
    CoreDriver follower = CoreDriver.withLog(1, 1, 1, 1);
    follower.receive(new Message.ReadIndexReply(follower.from(2), 2, 7, 3));
    assertEquals(0, follower.core.commit(), "its entries may be of another leader");
    follower.append(2, new LogPosition(1, 1), 0, 2);
    assertEquals(2, follower.core.commit());
    follower.append(2, new LogPosition(2, 2), 0, 2, 2);
    assertEquals(3, follower.core.commit());
  }

  private void distance(long millis) {
    leader.core.setRoundTrips(_ -> millis * MILLI);
  }

  private void propose(int count) {
    IntStream.range(0, count).forEach(leader::propose);
  }

  private void read(long token) {
    leader.core.read(token);
    leader.act();
  }

  private void appended(long peer, long match) {
    leader.receive(new Message.Appended(leader.from(peer), 1, match, 0));
  }

  private void rejected(long peer, long previous, long last) {
    leader.receive(
        new Message.AppendRejected(
            leader.from(peer), 1, new LogPosition(previous, 1), new LogPosition(last, 1), 0));
  }

  /** The first and last index of each, or the index before an empty one. */
  private List<String> appendsTo(long peer) {
    return leader.sent(Message.Append.class).stream()
        .filter(append -> append.route().to() == peer)
        .map(
            append ->
                append.entries().isEmpty()
                    ? "after " + append.previous().index()
                    : append.entries().getFirst().index()
                        + "-"
                        + append.entries().getLast().index())
        .toList();
  }
}
