package dev.kvorum.kvnode.shard.replica.snapshot;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.machine.OpenEngines;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Snapshots for replicas that have fallen behind the log, and their files. */
class SnapshotTransferTest {

  @TempDir private Path folder;
  private TestGroup group;

  @AfterEach
  void close() {
    if (group != null) {
      group.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaBehindTheLogGetsASnapshotAndTheRest(EngineUnderTest kind) {
    Member leader = leaderOf(kind, 3);
    Member behind = followers(leader).getFirst();
    leaveBehind(leader, Set.of(behind.replica.id()));
    rejoin(leader);
    assertTrue(chunks().stream().anyMatch(chunk -> chunk.offset() > 0), "in more than one piece");
    group.write(leader, put("after", "all"));
    assertSameEverywhere();
    assertEquals(
        kind == EngineUnderTest.MEMORY ? 1 : 0,
        leader.snapshots().size(),
        "no file is written for a peer");
    assertEquals(
        kind == EngineUnderTest.MEMORY ? 1 : 0,
        behind.snapshots().size(),
        "the received snapshot goes when the engine has it, however few writes come");
  }

  @Test
  void twoThatLagGetTheirSnapshotsSideBySide() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 5);
    Set<Long> behind =
        followers(leader).subList(0, 2).stream()
            .map(member -> member.replica.id())
            .collect(Collectors.toSet());
    leaveBehind(leader, behind);
    rejoin(leader);
    assertEquals(
        behind, chunks().stream().map(chunk -> chunk.route().to()).collect(Collectors.toSet()));
    assertEquals(1, chunks().stream().map(chunk -> chunk.snapshot().position()).distinct().count());
    assertSameEverywhere();
  }

  @Test
  void nothingIsWrittenForANodeThatIsDown() {
    Member leader = leaderOf(EngineUnderTest.ROCKSDB, 3);
    Member down = followers(leader).getFirst();
    down.kill();
    for (int i = 0; i < 200; i++) {
      group.write(leader, put("key-" + i % 50, "-".repeat(100)));
    }
    group.passMillis(30_000);
    assertTrue(leader.replica.status().base() > 100, "the log is compacted without it");
    assertEquals(List.of(), chunks());
    assertEquals(List.of(), leader.snapshots());
    down.open();
    rejoin(leader);
    assertSameEverywhere();
  }

  @Test
  void everyChunkAndReplyMayComeTwiceOrNotAtAll() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 3);
    Member behind = followers(leader).getFirst();
    leaveBehind(leader, Set.of(behind.replica.id()));
    var count = new int[1];
    group.delivers =
        message -> {
          boolean ofSnapshot =
              message instanceof Message.SnapshotChunk || message instanceof Message.SnapshotReply;
          if (ofSnapshot && ++count[0] % 5 == 0) {
            group.member(0).replica.deliver(message); // for another replica, or a duplicate
          }
          return !ofSnapshot || count[0] % 3 != 0;
        };
    group.until(() -> behind.replica.status().applied() == leader.replica.status().applied());
    assertSameEverywhere();
  }

  /**
   * Otherwise the sender has ended and the core still waits for it, and the peer gets nothing as
   * long as this leader leads.
   */
  @Test
  void aSnapshotThatTheLogHasOutrunIsFollowedByAnother() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 3);
    Member behind = followers(leader).getFirst();
    leaveBehind(leader, Set.of(behind.replica.id()));
    long snapshot = holdBackTheEndOfTheSnapshot();
    for (int i = 0; leader.replica.status().base() <= snapshot; i++) {
      assertTrue(i < 1_000, "on its way to the hard limit the log goes on without the peer");
      group.write(leader, put("key-" + i % 50, "-".repeat(100)));
    }
    rejoin(leader);
    assertTrue(chunks().stream().anyMatch(chunk -> chunk.snapshot().position().index() > snapshot));
    assertSameEverywhere();
  }

  /**
   * An acknowledgement counts only for its term, its replicas and its index: one with a lower index
   * is a late reply about an earlier snapshot.
   */
  @Test
  void anAppendedOfAnotherTermOrReplicaOrOfLessEndsNoSnapshot() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 3);
    Member behind = followers(leader).getFirst();
    Member other = followers(leader).getLast();
    leaveBehind(leader, Set.of(behind.replica.id()));
    long snapshot = holdBackTheEndOfTheSnapshot();
    long term = leader.replica.status().term();
    leader.replica.deliver(new Message.Appended(route(behind, leader), term - 1, snapshot, 0));
    leader.replica.deliver(new Message.Appended(route(behind, other), term, snapshot, 0));
    leader.replica.deliver(
        new Message.Appended(route(behind, leader), term, behind.replica.status().last(), 0));
    group.passMillis(100);
    group.sent.clear();
    rejoin(leader);
    assertEquals(
        Set.of(snapshot),
        chunks().stream()
            .map(chunk -> chunk.snapshot().position().index())
            .collect(Collectors.toSet()),
        "it goes on");
    assertSameEverywhere();
  }

  /** Otherwise two nodes send in one term, and the receiver halts on that. */
  @Test
  void aLeaderThatSteppedDownAnswersNoReceiver() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 3);
    Member behind = followers(leader).getFirst();
    leaveBehind(leader, Set.of(behind.replica.id()));
    group.delivers = message -> !(message instanceof Message.SnapshotReply);
    group.until(() -> !chunks().isEmpty());
    Message.SnapshotChunk chunk = chunks().getLast();
    long term = leader.replica.status().term() + 1;
    var fromNext =
        new Message.Route(chunk.route().shard(), behind.replica.id(), leader.replica.id());
    leader.replica.deliver(new Message.Heartbeat(fromNext, term, 0, 1));
    leader.replica.deliver(
        new Message.SnapshotReply(chunk.route().back(), term, chunk.snapshot(), 1));
    group.sent.clear();
    group.settle();
    assertEquals(List.of(), chunks());
  }

  @Test
  void aReceiverWithoutRoomIsTriedAgainLater() {
    Member leader = leaderOf(EngineUnderTest.MEMORY, 3);
    Member behind = followers(leader).getFirst();
    leaveBehind(leader, Set.of(behind.replica.id()));
    behind.disk.faults().limitCapacity(behind.disk.usedBytes() + 600);
    group.delivers = _ -> true;
    group.passMillis(1_000);
    assertTrue(behind.replica.status().applied() < leader.replica.status().applied());
    behind.disk.faults().limitCapacity(Long.MAX_VALUE);
    rejoin(leader);
    assertSameEverywhere();
  }

  /** The sender has died, and the next leader's log still has the entries. */
  @Test
  void aPartialSnapshotIsDeletedOnceTheLogCoversIt() {
    Member leader = leaderOf(EngineUnderTest.ROCKSDB, 3);
    Member receiver = followers(leader).getFirst();
    receiveHalf(leader, receiver, receiver.replica.status().last() + 2);
    group.write(leader, put("a", "1"));
    group.passMillis(1_000);
    assertEquals(1, receiver.snapshots().size(), "as long as it may be needed");
    group.write(leader, put("b", "2"));
    group.passMillis(1_000);
    assertEquals(List.of(), receiver.snapshots());
  }

  @Test
  void halfASnapshotGoesWhenNobodyGoesOnWithIt() {
    Member leader = leaderOf(EngineUnderTest.ROCKSDB, 3);
    Member receiver = followers(leader).getFirst();
    receiveHalf(leader, receiver, 900);
    group.passMillis(59_000);
    assertEquals(1, receiver.snapshots().size());
    assertTrue(receiver.replica.wantsTicks(), "though the group rests");
    group.passMillis(2_000);
    assertEquals(List.of(), receiver.snapshots());
    assertTrue(!receiver.replica.wantsTicks());
  }

  /** Otherwise the logs of all shards on the node grow meanwhile, until they refuse all writes. */
  @Test
  void theLogIsCompactedWhileALargeShardIsCopied() {
    Member leader = leaderOf(EngineUnderTest.ROCKSDB, 3);
    leaveBehind(leader, Set.of(followers(leader).getFirst().replica.id()));
    group.holdsCopies = true;
    group.delivers = _ -> true;
    group.passMillis(1_000);
    for (int i = 0; i < 1_000; i++) {
      assertFalse(
          group.write(leader, put("key-" + i % 50, "-".repeat(100)))
              instanceof WriteResult.Ended(Outcome.Busy _));
    }
    assertEquals(List.of(), chunks(), "nothing was copied");
    group.holdsCopies = false;
    rejoin(leader);
    assertSameEverywhere();
  }

  @Test
  void aHeldSnapshotSurvivesCleanup() throws IOException {
    var disk = new SimDisk(1);
    var files = new SnapshotFiles(disk, 7);
    var other = new SnapshotFiles(disk, 77);
    var logPosition = new LogPosition(9, 2);
    for (String name :
        List.of(
            files.nameOf(logPosition),
            files.incoming(logPosition),
            "r7-1-1.snap",
            other.nameOf(logPosition))) {
      disk.create(SnapshotFiles.path(name)).close();
    }
    files.hold(logPosition);
    files.hold(logPosition);
    files.release(logPosition);
    files.keepOnly(LogBase.State.IN_ENGINE, Runnable::run);
    assertEquals(List.of("r7-9-2.incoming", "r7-9-2.snap", "r77-9-2.snap"), disk.list("snapshots"));
    files.release(logPosition);
    files.keepOnly(new LogBase.State.InSnapshot(files.nameOf(logPosition)), Runnable::run);
    assertEquals(List.of("r7-9-2.snap", "r77-9-2.snap"), disk.list("snapshots"));
  }

  @ParameterizedTest
  @EnumSource
  void manyCompactionsLeaveOneFileAtMost(EngineUnderTest kind) {
    Member alone = leaderOf(kind, 1);
    for (int i = 0; i < 300; i++) {
      group.write(alone, put("key-" + i % 40, "v".repeat(100)));
    }
    group.passMillis(100);
    assertTrue(
        alone.replica.status().base() > 100, "compacted up to " + alone.replica.status().base());
    assertTrue(alone.wal.retainedBytes() < 2 * TestGroup.SMALL.logBytesSoft());
    assertEquals(kind == EngineUnderTest.MEMORY ? 1 : 0, alone.snapshots().size());
  }

  private Member leaderOf(EngineUnderTest kind, int replicas) {
    group = new TestGroup(folder, replicas, kind, TestGroup.SMALL);
    return group.leader();
  }

  private List<Member> followers(Member leader) {
    return group.members.stream().filter(member -> member != leader).toList();
  }

  private void leaveBehind(Member leader, Set<Long> replicas) {
    group.delivers =
        message ->
            !replicas.contains(message.route().to()) && !replicas.contains(message.route().from());
    long last = leader.replica.status().last();
    for (int i = 0; i < 200; i++) {
      group.write(leader, put("key-" + i % 50, "value-" + i + "-".repeat(100)));
    }
    group.passMillis(50);
    assertTrue(leader.replica.status().base() > last, "the log begins after what they have");
    group.sent.clear();
  }

  private void receiveHalf(Member leader, Member receiver, long index) {
    long term = leader.replica.status().term();
    receiver.replica.deliver(
        new Message.SnapshotChunk(
            route(leader, receiver),
            term,
            new Message.SnapshotId(7, new LogPosition(index, term)),
            leader.replica.status().members(),
            0,
            200,
            new byte[100]));
    group.settle();
  }

  /** Sends a snapshot of which all chunks but the last one arrive; returns its index. */
  private long holdBackTheEndOfTheSnapshot() {
    group.delivers =
        message ->
            !(message instanceof Message.SnapshotChunk chunk
                && chunk.offset() + chunk.bytes().length == chunk.total());
    group.until(() -> group.sent.stream().anyMatch(message -> !group.delivers.test(message)));
    return chunks().getLast().snapshot().position().index();
  }

  private Message.Route route(Member from, Member to) {
    return new Message.Route(group.shard.id(), from.replica.id(), to.replica.id());
  }

  private void rejoin(Member leader) {
    group.delivers = _ -> true;
    group.until(
        () ->
            group.members.stream()
                .allMatch(
                    member ->
                        member.replica.status().applied() == leader.replica.status().applied()));
  }

  private void assertSameEverywhere() {
    group.passMillis(200);
    List<String> expected = OpenEngines.content(group.member(0).engine);
    for (Member member : group.members) {
      assertEquals(expected, OpenEngines.content(member.engine));
    }
  }

  private List<Message.SnapshotChunk> chunks() {
    return group.sent.stream()
        .filter(Message.SnapshotChunk.class::isInstance)
        .map(Message.SnapshotChunk.class::cast)
        .toList();
  }
}
