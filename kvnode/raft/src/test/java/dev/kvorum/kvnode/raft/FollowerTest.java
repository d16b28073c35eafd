package dev.kvorum.kvnode.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Message.AppendRejected;
import dev.kvorum.kvnode.raft.Message.Appended;
import dev.kvorum.kvnode.raft.Message.SnapshotChunk;
import dev.kvorum.kvnode.raft.Message.SnapshotId;
import dev.kvorum.kvnode.raft.RaftCore.SnapshotVerdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * How a follower handles appends, commit indexes and snapshots (Raft §5.3; safety rules 11, 12 and
 * 14).
 */
class FollowerTest {

  private static final Membership FOUR = Membership.of(1L, 2L, 3L, 4L);

  @Test
  void refusesEntriesBehindAPositionItLacksAndSaysWhereToLook() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 4, 4);
    coreDriver.append(5, new LogPosition(9, 5), 0, 5);
    assertEquals(new LogPosition(4, 4), coreDriver.lastSent(AppendRejected.class).hint());
    coreDriver.append(5, new LogPosition(4, 5), 0, 5);
    assertEquals(
        new LogPosition(3, 4),
        coreDriver.lastSent(AppendRejected.class).hint(),
        "below what was refused");
    coreDriver.append(5, new LogPosition(4, 3), 0, 5);
    assertEquals(
        new LogPosition(2, 1),
        coreDriver.lastSent(AppendRejected.class).hint(),
        "past terms the leader lacks");
  }

  @Test
  void aConflictingEntryAndAllThatFollowGiveWay() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 4, 4);
    coreDriver.append(5, new LogPosition(2, 1), 0, 5);
    assertEquals(3, coreDriver.core.status().last());
    assertEquals(3, coreDriver.lastSent(Appended.class).match());
  }

  @Test
  void anOldAppendTakesNothingAway() {
    var coreDriver = CoreDriver.withLog(5, 1, 1);
    coreDriver.append(5, new LogPosition(2, 1), 0, 5, 5, 5);
    coreDriver.append(5, new LogPosition(2, 1), 0, 5);
    assertEquals(5, coreDriver.core.status().last());
    assertEquals(3, coreDriver.lastSent(Appended.class).match());
  }

  @Test
  void aCommittedEntryIsNeverReplaced() {
    var coreDriver = CoreDriver.withLog(5, 1, 1);
    coreDriver.append(5, new LogPosition(2, 1), 2);
    assertThrows(Contradiction.class, () -> coreDriver.append(6, new LogPosition(1, 1), 0, 6));
  }

  @Test
  void theCommitIndexReachesNoFurtherThanTheAppendMatched() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 4, 4);
    coreDriver.append(5, new LogPosition(2, 1), 9);
    assertEquals(2, coreDriver.core.status().commit(), "later entries may be foreign");
  }

  @Test
  void aHeartbeatTellsTheCommitIndexEvenToOneThatHasJustRestarted() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 4, 4);
    coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 5, 4, 1));
    assertEquals(4, coreDriver.core.status().commit());
  }

  @Test
  void entriesAreAcknowledgedWhenTheyAreSynced() {
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(1, 1), 2, 5);
    assertTrue(coreDriver.sent(Appended.class).isEmpty());
    assertEquals(1, coreDriver.core.status().applied(), "and applied no earlier, though committed");
    coreDriver.releaseDisk();
    assertEquals(2, coreDriver.lastSent(Appended.class).match());
    assertEquals(2, coreDriver.core.status().applied());
  }

  @Test
  void aHeartbeatIsAnsweredWhileTheDiskIsBusy() {
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(1, 1), 0, 5);
    coreDriver.receive(new Message.Heartbeat(coreDriver.from(2), 5, 0, 8));
    assertEquals(8, coreDriver.lastSent(Message.HeartbeatReply.class).round());
  }

  @Test
  void acknowledgementsThatStillWaitForTheDiskAreDroppedWithTheirTerm() {
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(1, 1), 0, 5);
    coreDriver.append(5, new LogPosition(2, 5), 0, 5); // waits for the next sync
    coreDriver.append(6, new LogPosition(1, 1), 0, 6, 6);
    coreDriver.syncOnce();
    coreDriver.releaseDisk();
    assertEquals(
        List.of(2L, 3L), coreDriver.sent(Appended.class).stream().map(Appended::match).toList());
    assertEquals(
        List.of(5L, 6L), coreDriver.sent(Appended.class).stream().map(Appended::term).toList());
  }

  @Test
  void persistedIsIgnoredForAnEntryThatWasTruncatedSince() { // safety rule 11
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(1, 1), 0, 5, 5);
    coreDriver.append(6, new LogPosition(1, 1), 0, 6);
    coreDriver.syncOnce();
    assertEquals(1, coreDriver.core.status().persisted());
    coreDriver.releaseDisk();
    assertEquals(2, coreDriver.core.status().persisted());
  }

  @Test
  void aMembershipChangeRevertsWhenItsEntryIsTruncated() { // safety rule 15
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.receive(
        new Message.Append(
            coreDriver.from(2),
            5,
            new LogPosition(1, 1),
            List.of(CoreDriver.membership(2, 5, FOUR)),
            0,
            1));
    assertEquals(FOUR, coreDriver.core.status().members());
    coreDriver.append(6, new LogPosition(1, 1), 0, 6);
    assertEquals(CoreDriver.ONE_TWO_THREE, coreDriver.core.status().members());
  }

  @Test
  void aSnapshotBecomesTheBeginningOfTheLogAndIsAcknowledgedWhenNoted() {
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    var mark = new SnapshotMark(new LogPosition(9, 4), FOUR);
    assertEquals(SnapshotVerdict.INSTALLED, receive(coreDriver, mark));
    assertEquals(Optional.of(mark), coreDriver.lastPersist.orElseThrow().snapshot());
    assertTrue(coreDriver.sent(Appended.class).isEmpty());
    coreDriver.releaseDisk();
    assertEquals(9, coreDriver.lastSent(Appended.class).match());
    assertEquals(FOUR, coreDriver.core.status().members());
    assertEquals(9, coreDriver.core.status().base());
  }

  @Test
  void untilASnapshotIsNotedNothingThatItReplacedIsAcknowledged() {
    var coreDriver = CoreDriver.withLog(5, 1, 2, 2, 2);
    coreDriver.holdDisk();
    receive(coreDriver, new SnapshotMark(new LogPosition(9, 4), FOUR));
    coreDriver.append(5, new LogPosition(2, 1), 0, 1);
    assertTrue(coreDriver.sent(Appended.class).isEmpty(), "the disk has other entries there");
    coreDriver.releaseDisk();
    assertEquals(9, coreDriver.core.status().persisted());
  }

  @Test
  void aWriteInFlightBeforeASnapshotDoesNotAdvanceThePersistedIndex() {
    var coreDriver = CoreDriver.withLog(5, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(1, 1), 0, 5, 5);
    receive(coreDriver, new SnapshotMark(new LogPosition(9, 5), FOUR));
    coreDriver.syncOnce();
    assertEquals(0, coreDriver.core.status().persisted());
    coreDriver.releaseDisk();
    assertEquals(9, coreDriver.core.status().persisted());
  }

  @Test
  void aSnapshotInsideTheLogKeepsLaterEntriesAndTheirMembership() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 1);
    coreDriver.receive(
        new Message.Append(
            coreDriver.from(2),
            5,
            new LogPosition(3, 1),
            List.of(CoreDriver.membership(4, 5, FOUR)),
            0,
            1));
    assertEquals(
        SnapshotVerdict.INSTALLED,
        receive(coreDriver, new SnapshotMark(new LogPosition(2, 1), CoreDriver.ONE_TWO_THREE)));
    assertEquals(4, coreDriver.core.status().last());
    assertEquals(FOUR, coreDriver.core.status().members());
  }

  @Test
  void aSnapshotThatTheLogHasOutrunIsAcknowledgedAndDropped() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 1);
    coreDriver.append(5, new LogPosition(3, 1), 3);
    coreDriver.forgetSent();
    assertEquals(
        SnapshotVerdict.OUTRUN, receive(coreDriver, new SnapshotMark(new LogPosition(2, 1), FOUR)));
    assertEquals(2, coreDriver.lastSent(Appended.class).match());
    assertEquals(CoreDriver.ONE_TWO_THREE, coreDriver.core.status().members());
  }

  @Test
  void aCompactionOvertakesASnapshotThatWaitsForTheDisk() {
    var coreDriver = CoreDriver.withLog(5, 1, 1, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(3, 1), 0, 5); // under way: the snapshot's mark has to wait
    receive(coreDriver, new SnapshotMark(new LogPosition(2, 1), CoreDriver.ONE_TWO_THREE));
    coreDriver.core.applied(2);
    coreDriver.append(5, new LogPosition(3, 1), 3);
    assertEquals(new LogPosition(3, 1), coreDriver.core.compact(3).position());
    coreDriver.append(5, new LogPosition(4, 5), 3, 5);
    coreDriver.syncOnce();
    assertEquals(Optional.empty(), coreDriver.lastPersist.orElseThrow().snapshot());
  }

  /** Otherwise the node would halt when its log is to begin with that snapshot. */
  @Test
  void aSnapshotCountsAsPersistedThoughLaterEntriesAreReplaced() {
    CoreDriver coreDriver = CoreDriver.withLog(5, 1, 1);
    coreDriver.holdDisk();
    coreDriver.append(5, new LogPosition(2, 1), 2, 5); // under way: the snapshot has to wait
    receive(coreDriver, new SnapshotMark(new LogPosition(10, 5), CoreDriver.ONE_TWO_THREE));
    coreDriver.append(5, new LogPosition(10, 5), 10, 5, 5);
    coreDriver.syncOnce(); // now the snapshot and the entry after it are under way
    coreDriver.append(6, new LogPosition(10, 5), 10, 6);
    coreDriver.syncOnce();
    coreDriver.core.applied(10);
    assertEquals(new LogPosition(10, 5), coreDriver.core.compact(10).position());
  }

  private static SnapshotVerdict receive(CoreDriver coreDriver, SnapshotMark mark) {
    var id = new SnapshotId(1, mark.position());
    var last =
        new SnapshotChunk(
            coreDriver.from(2),
            coreDriver.core.status().term(),
            id,
            mark.membership(),
            0,
            1,
            new byte[1]);
    SnapshotVerdict verdict = coreDriver.core.snapshotReceived(mark, last);
    coreDriver.act();
    return verdict;
  }
}
