package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Rule 2 of {@code docs/internals/safety.md}: a replica id is never used again. */
class ReplacedReplicaTest {

  /**
   * Otherwise:
   *
   * <ol>
   *   <li>Replica 3 is removed, and its node gets a new, empty replica.
   *   <li>A late reply of the old replica says that it has the whole log.
   *   <li>The leader counts it for the empty replica, and commits an entry that only one disk of
   *       three has.
   * </ol>
   */
  @Test
  void rule2_aLateReplyOfARemovedReplicaCountsForNobody() {
    CoreDriver leader = CoreDriver.leading();
    leader.acknowledge(2);
    change(leader, Membership.of(1L, 2L));
    change(leader, Membership.of(1L, 2L).withLearner(4));
    leader.acknowledge(4);
    change(leader, Membership.of(1L, 2L, 4L));
    long before = leader.core.status().matchOf(4);
    leader.propose(7);
    long committed = leader.core.commit();
    long last = leader.core.status().last();
    assertTrue(committed < last);
    leader.receive(new Message.Appended(leader.from(3), leader.core.term(), last, 1));
    assertEquals(committed, leader.core.commit());
    assertEquals(before, leader.core.status().matchOf(4));
    leader.receive(new Message.Appended(leader.from(4), leader.core.term(), last, 1));
    assertEquals(last, leader.core.commit(), "the new one's own reply counts");
  }

  /** The same in the other direction: the new replica ignores messages to the old one. */
  @Test
  void rule2_aNewReplicaIgnoresMessagesToTheReplicaItReplaced() {
    var empty =
        new CoreDriver(4, RaftOptions.DEFAULT, CoreDriver.nothing(Membership.of(1L, 2L, 4L)));
    empty.setClock(300);
    var toTheOld = new Message.Route(CoreDriver.SHARD, 2, 3);
    empty.receive(
        new Message.Append(
            toTheOld, 5, LogPosition.ZERO, java.util.List.of(CoreDriver.command(1, 5)), 1, 1));
    empty.receive(new Message.Vote(toTheOld, 6, new LogPosition(1, 5), Message.Campaign.TIMEOUT));
    assertEquals(0, empty.core.term());
    assertEquals(0, empty.core.status().last());
  }

  private static void change(CoreDriver leader, Membership next) {
    leader.change(next);
    leader.acknowledge(2);
    assertEquals(leader.core.status().last(), leader.core.commit());
  }
}
