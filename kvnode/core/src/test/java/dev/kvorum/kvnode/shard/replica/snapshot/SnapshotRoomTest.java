package dev.kvorum.kvnode.shard.replica.snapshot;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.log.DiskSpaceLimits;
import dev.kvorum.kvnode.log.RealDisk;
import dev.kvorum.kvnode.log.WalOptions;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.shard.machine.NoLineage;
import dev.kvorum.kvnode.shard.machine.OpenEngines;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.SnapshotDiskBudget;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica that lags far behind waits for disk space on both nodes: its snapshot must neither
 * cause refused writes nor end a node.
 */
class SnapshotRoomTest {

  private static final long FREE = TestGroup.SMALL.freeBytesMin();

  private static final SnapshotMark MARK =
      new SnapshotMark(new LogPosition(5, 1), Membership.of(7L));

  @AutoClose private TestGroup group;
  private Member leader;
  private Member behind;

  /** The engines, which can be marked as needed by other replicas. */
  private boolean mayNotBeReplaced;

  private boolean hasPendingChild;

  @BeforeEach
  void leaveOneBehind(@TempDir Path folder) {
    var lineage =
        new NoLineage() {
          @Override
          public boolean isNeeded(Engine engine) {
            return mayNotBeReplaced;
          }

          @Override
          public boolean hasPendingChild(Engine parent) {
            return hasPendingChild;
          }
        };
    group = new TestGroup(folder, 3, EngineUnderTest.ROCKSDB, TestGroup.SMALL, lineage);
    leader = group.leader();
    behind = group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
    long replica = behind.replica.id();
    group.delivers =
        message -> message.route().to() != replica && message.route().from() != replica;
    for (int i = 0; i < 200; i++) {
      group.write(leader, put("key-" + i % 50, "-".repeat(100)));
    }
    group.sent.clear();
  }

  @Test
  void snapshotsLeaveEnoughFreeSpaceForWrites() {
    DiskSpaceLimits guard = DiskSpaceLimits.of(WalOptions.DEFAULTS);
    assertTrue(ReplicaContext.Limits.DEFAULT.freeBytesMin() >= guard.clearBytes());
  }

  @Test
  void aLeaderWithoutRoomSendsItsSnapshotWithoutAFile() {
    leader.disk.faults().limitCapacity(leader.disk.usedBytes() + FREE + 1_000);
    group.delivers =
        _ -> {
          assertEquals(List.of(), leader.snapshots());
          return true;
        };
    catchUp();
  }

  @Test
  void aParentSendsNoSnapshotUntilItsChildIsOpened() {
    hasPendingChild = true;
    group.delivers = _ -> true;
    group.passMillis(60_000);
    assertEquals(0, snapshotsSent());
    hasPendingChild = false;
    catchUp();
    assertEquals(1, snapshotsSent());
  }

  /** The file alone would fit. */
  @Test
  void aReceiverTakesNoSnapshotThatItsEngineHasNoRoomFor() {
    behind.disk.faults().limitCapacity(behind.disk.usedBytes() + FREE + 10_000);
    group.delivers = _ -> true;
    group.passMillis(300_000);
    assertEquals(List.of(), behind.snapshots());
    assertEquals(2, snapshotsSent(), "one with an estimated size, and one with the true size");
    behind.disk.faults().limitCapacity(Long.MAX_VALUE);
    catchUp();
    assertEquals(3, snapshotsSent());
  }

  @Test
  void aSmallerSnapshotTakesThePlaceOfTheOldState() {
    group.delivers = _ -> true;
    for (int i = 0; i < 50; i++) {
      group.write(leader, put("key-" + i, new BigInteger(4_000, new Random(i)).toString(36)));
    }
    catchUp();
    long replica = behind.replica.id();
    group.delivers = message -> message.route().to() != replica;
    group.passMillis(1_000);
    for (int i = 0; i < 200; i++) {
      group.write(leader, put("key-" + i % 50, "-".repeat(100)));
    }
    behind.disk.faults().limitCapacity(behind.disk.usedBytes() + 55_000); // not for two copies
    group.delivers = _ -> true;
    catchUp();
  }

  @Test
  void aLeaderKeepsNoOutdatedSnapshotForAReceiverWithoutRoom() {
    behind.disk.faults().limitCapacity(behind.disk.usedBytes() + FREE);
    group.delivers = _ -> true;
    group.passMillis(5_000);
    group.write(leader, put("later", "value"));
    group.passMillis(30_000);
    assertEquals(List.of(), leader.snapshots());
    behind.disk.faults().limitCapacity(Long.MAX_VALUE);
    catchUp();
  }

  /** Each of two snapshots has enough space alone, but not beside the other. */
  @Test
  void spaceReservedByOneReplicaIsUnavailableToAnother() throws IOException {
    var disk = new SimDisk(3);
    disk.faults().limitCapacity(FREE + 1_000);
    var room = new SnapshotDiskBudget(disk, FREE);
    SnapshotDiskBudget.Part one = room.new Part();
    SnapshotDiskBudget.Part other = room.new Part();
    assertTrue(one.reserve(800));
    assertFalse(other.reserve(300));
    assertTrue(one.reserve(700), "a part of it was used");
    assertTrue(other.reserve(300));
    one.end();
    assertTrue(other.reserve(1_000));
  }

  /** As if another replica here copied keys from its engine. */
  @Test
  void aReceiverThatMayNotTakeItYetIsAskedAgainWithoutAnotherOne() {
    mayNotBeReplaced = true;
    group.delivers = _ -> true;
    group.passMillis(60_000);
    assertTrue(behind.replica.status().applied() < leader.replica.status().applied());
    assertEquals(2, snapshotsSent(), "one with an estimated size, and one with the true size");
    mayNotBeReplaced = false;
    catchUp();
  }

  /** A failure on the replica thread would end the node. */
  @Test
  void anInterruptedWriteWhichHasNoMessageIsFollowedByARest(@TempDir Path folder) {
    var clock = new FakeClock();
    SnapshotMaker maker = maker(clock, new RealDisk(folder));
    var failures = new AtomicInteger();
    try {
      maker.begin(
          MARK,
          new DisturbedView(Thread.currentThread()::interrupt),
          _ -> {},
          failures::incrementAndGet);
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertEquals(1, failures.get());
    assertFalse(maker.mayBegin());
    clock.passMillis(5_000);
    assertTrue(maker.mayBegin());
  }

  private static SnapshotMaker maker(FakeClock clock, Disk disk) {
    var context =
        new ReplicaContext(
            clock,
            disk,
            null,
            null,
            new RoundTrips(),
            new ClusterMap(),
            TestQueues.immediate(),
            TestGroup.SMALL,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(clock, new ClusterMap()),
            ComparisonListener.NONE);
    return new SnapshotMaker(1, context, new SnapshotFiles(disk, 7), Runnable::run);
  }

  /** Something happens while it is read. */
  private record DisturbedView(Runnable disturbance) implements View {
    @Override
    public long appliedIndex() {
      return 5;
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      disturbance.run();
      return Optional.empty();
    }

    @Override
    public Cursor scan(KeyRange range, Direction direction) {
      return new MemoryStore().open(7).view().scan(range, direction);
    }

    @Override
    public void close() {}
  }

  private void catchUp() {
    group.until(() -> behind.replica.status().applied() == leader.replica.status().applied());
    group.passMillis(200);
    assertEquals(OpenEngines.content(leader.engine), OpenEngines.content(behind.engine));
  }

  private long snapshotsSent() {
    return group.sent.stream()
        .filter(Message.SnapshotChunk.class::isInstance)
        .map(Message.SnapshotChunk.class::cast)
        .filter(chunk -> chunk.bytes().length > SnapshotOffer.BYTES)
        .map(Message.SnapshotChunk::snapshot)
        .distinct()
        .count();
  }
}
