package dev.kvorum.kvnode.shard.hosting;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.machine.OpenEngines;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.background.TestQueues;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.context.ReplicaOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaOpenerTest {

  private static final long FOUNDING = dev.kvorum.kvnode.raft.LogPosition.FOUNDING.index();

  @TempDir private Path folder;
  @AutoClose private TestGroup group;

  /**
   * At any point: before, during and after the compaction of the log, with the engine at the log's
   * beginning or ahead of it.
   */
  @ParameterizedTest
  @EnumSource
  void aReplicaComesBackFromACrashWithAllThatWasAnswered(EngineUnderTest kind) {
    Member alone = alone(kind);
    var random = new SplittableRandom(7);
    long answered = 0;
    for (int crash = 0; crash < 12; crash++) {
      for (int writes = random.nextInt(1, 60); writes > 0; writes--) {
        assertEquals(
            ++answered,
            version(group.write(alone, put("counter", "v".repeat(random.nextInt(200))))));
      }
      group.holdsBackground = random.nextBoolean();
      group.offer(alone, put("unanswered", "v"));
      for (int turns = random.nextInt(5); turns > 0; turns--) {
        alone.replica.doWork();
        alone.replica.apply();
        alone.wal.doWork(group.clock.nanos());
      }
      group.holdsBackground = false;
      alone.kill();
      alone.open();
      group.leader();
      answered = version(group.write(alone, put("counter", "after crash " + crash)));
    }
    assertTrue(alone.replica.status().base() > FOUNDING, "it was compacted");
    assertTrue(alone.snapshots().size() <= 1, alone.snapshots().toString());
  }

  @Test
  void anEngineThatLostItsFilesIsRefused() {
    Member alone = alone(EngineUnderTest.ROCKSDB);
    fillUntilCompacted(alone);
    alone.kill();
    var elsewhere = new OpenEngines(folder.resolve("elsewhere"));
    var empty = elsewhere.open(EngineUnderTest.MEMORY);
    alone.open();
    var refused = assertThrows(EngineException.class, () -> open(alone, empty));
    assertTrue(refused.isDamage());
    assertTrue(
        refused.getMessage().contains("its engine holds only up to 0"), refused.getMessage());
    elsewhere.close();
  }

  @Test
  void anEngineBeyondTheEndOfItsLogIsRefused() {
    Member alone = alone(EngineUnderTest.MEMORY);
    var elsewhere = new OpenEngines(folder.resolve("elsewhere"));
    var ahead = elsewhere.open(EngineUnderTest.MEMORY);
    ahead.apply(new dev.kvorum.kvnode.engine.Batch(1_000));
    alone.kill();
    alone.open();
    var refused = assertThrows(IllegalStateException.class, () -> open(alone, ahead));
    assertTrue(
        refused.getMessage().contains("its engine holds up to entry 1000"), refused.getMessage());
    assertTrue(alone.disk.exists("wal/damaged"));
    elsewhere.close();
  }

  @Test
  void aSnapshotThatIsGoneOrDamagedIsRefused() {
    Member alone = alone(EngineUnderTest.MEMORY);
    fillUntilCompacted(alone);
    alone.kill();
    String path = "snapshots/" + alone.snapshots().getFirst();
    alone.disk.flipBit(path, 8 * 100);
    var damaged = assertThrows(EngineException.class, alone::open);
    assertTrue(damaged.getMessage().contains("damaged"), damaged.getMessage());
    alone.disk.delete(path);
    var gone = assertThrows(EngineException.class, alone::open);
    assertTrue(gone.getMessage().endsWith("restored: the file is gone"), gone.getMessage());
  }

  @Test
  void partialSnapshotFilesAreDeletedAfterACrash() throws java.io.IOException {
    Member alone = alone(EngineUnderTest.MEMORY);
    fillUntilCompacted(alone);
    String kept = alone.snapshots().getFirst();
    long replica = alone.replica.id();
    alone.kill();
    alone.disk.create("snapshots/r" + replica + "-9-9.part").close();
    alone.disk.create("snapshots/r" + replica + "-9-8.incoming").close();
    alone.disk.create("snapshots/r" + replica + "99-9-8.snap").close();
    alone.open();
    assertEquals(java.util.List.of(kept, "r" + replica + "99-9-8.snap"), alone.snapshots());
  }

  @Test
  void aStartThatFindsTheDiskFullKeepsItsLogForTheNextAttempt() {
    Member alone = alone(EngineUnderTest.MEMORY);
    fillUntilCompacted(alone);
    var full =
        new DelegatingEngine(new MemoryStore().open(1)) {
          @Override
          public void restore(Iterator<KeyValue> pairs, long index) {
            throw new EngineException(EngineException.Reason.DISK_FULL, "no space");
          }
        };
    ReplicaOpener opener = opener(alone);
    assertThrows(EngineException.class, () -> open(opener, alone, full));
    assertEquals(
        alone.replica.status().term(),
        open(opener, alone, new MemoryStore().open(1)).status().term());
  }

  private void open(Member member, Engine engine) {
    open(opener(member), member, engine);
  }

  private ReplicaOpener opener(Member member) {
    var context =
        new ReplicaContext(
            group.clock,
            member.disk,
            member.wal,
            null,
            new RoundTrips(),
            group.map,
            TestQueues.immediate(),
            TestGroup.SMALL,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(group.clock, group.map),
            ComparisonListener.NONE);
    return new ReplicaOpener(context, _ -> {}, dev.kvorum.kvnode.raft.RaftOptions.DEFAULT);
  }

  private RaftReplica open(ReplicaOpener opener, Member member, Engine engine) {
    return opener.open(
        new ReplicaOpener.Opening(
            group.shard,
            group.shard.replicaOn(member.node).orElseThrow(),
            new ReplicaOpener.Origin.Founder(),
            ReplicaOptions.Keeping.IN_ENGINE,
            1,
            StartOptions.FirstCampaign.AFTER_TIMEOUT),
        engine,
        (opened, _) -> ScriptedLog.machine(opened));
  }

  private Member alone(EngineUnderTest kind) {
    group = new TestGroup(folder, 1, kind, TestGroup.SMALL);
    return group.leader();
  }

  private void fillUntilCompacted(Member alone) {
    for (int i = 0; alone.replica.status().base() == FOUNDING; i++) {
      group.write(alone, put("key-" + i, "v".repeat(100)));
    }
    group.passMillis(50);
  }

  private static long version(WriteResult end) {
    return switch (((WriteResult.Ended) end).outcome()) {
      case Outcome.Created created -> created.version();
      case Outcome.Replaced replaced -> replaced.version();
      case Outcome.OfWrite other -> throw new AssertionError(other);
    };
  }
}
