package dev.kvorum.kvnode.shard.machine.read;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.LineageModel;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads while the shard's state changes, at each point of the change: safety rule 19. */
class EngineReaderTest {

  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final String LOW = SplitAndMergeTest.keyIn(LOWER, 0);
  private static final String HIGH = SplitAndMergeTest.keyIn(UPPER, 0);
  private static final ShardRead MOVED = new ShardRead.KeyNotInShard();

  /** An engine whose calls let either the reader's thread or the replica thread run. */
  private static final class Interleaved extends DelegatingEngine {
    private Runnable beforeGet = () -> {};
    private Runnable afterGet = () -> {};
    private Runnable beforeApply = () -> {};
    private Runnable afterApply = () -> {};

    Interleaved() {
      super(new MemoryStore().open(1));
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      beforeGet.run();
      Optional<byte[]> found = super.get(key);
      afterGet.run();
      return found;
    }

    @Override
    public void apply(Batch batch) {
      beforeApply.run();
      super.apply(batch);
      afterApply.run();
    }
  }

  private final LineageModel lineageModel = new LineageModel();
  private final Interleaved engine = new Interleaved();
  private KeyValueMachine machine;
  private ScriptedLog scriptedLog;
  private EngineReader reader;

  @BeforeEach
  void begin() {
    machine = lineageModel.begin(ShardState.begin(1, HashRange.ALL, 1), engine);
    scriptedLog = new ScriptedLog(machine);
    reader = new EngineReader(machine, machine::stampMillis);
    scriptedLog.applyAll(put(LOW, "low"), put(HIGH, "high"));
  }

  @Test
  void aReadReportsMovedWhenASplitFollowsTheEngineLookup() {
    engine.afterGet = once(() -> scriptedLog.apply(split(2)));
    assertEquals(MOVED, find(HIGH));
  }

  @Test
  void aReadReportsMovedWhenARestoreEmptiedTheEngineMeanwhile() {
    long index = engine.appliedIndex();
    var snapshot = engine.view().scan(KeyRange.ALL, Direction.FORWARD);
    engine.beforeGet =
        once(
            () -> {
              machine.unload();
              engine.restore(List.<KeyValue>of().iterator(), 0);
            });
    engine.afterGet =
        once(
            () -> {
              engine.restore(snapshot, index);
              machine.reload();
            });
    assertEquals(MOVED, find(HIGH));
  }

  /** The key may have another value in the child by now, so this one must not be returned. */
  @Test
  void aReadReportsMovedWhenASplitPrecedesTheEngineLookup() {
    engine.beforeGet = once(() -> scriptedLog.apply(split(2)));
    assertEquals(MOVED, find(HIGH));
  }

  /**
   * Otherwise the read returns the old key of the parent's engine, though the child has had its own
   * writes meanwhile.
   */
  @Test
  void aReadReportsMovedWhenItsLookupFallsBetweenASplitAndAMerge() {
    engine.beforeGet = once(() -> scriptedLog.apply(split(2)));
    engine.afterGet =
        once(
            () -> {
              ScriptedLog ofChild = new ScriptedLog(lineageModel.of(2));
              ofChild.apply(put(HIGH, "newer"));
              absorbBack(ofChild);
            });
    assertEquals(MOVED, find(HIGH));
  }

  @Test
  void whileASplitIsBeingAppliedNothingIsTold() {
    List<ShardRead> seen = new ArrayList<>();
    engine.beforeApply = once(() -> seen.add(find(HIGH)));
    engine.afterApply = once(() -> seen.add(find(LOW)));
    scriptedLog.apply(split(2));
    assertEquals(List.of(MOVED, MOVED), seen);
    assertEquals(MOVED, find(HIGH));
    assertEquals(Optional.of("low@1"), SplitAndMergeTest.read(machine, LOW));
  }

  /**
   * Otherwise the read returns that the key doesn't exist, as the engine doesn't have the donor's
   * keys yet.
   */
  @Test
  void whileAnAbsorbIsBeingAppliedNothingIsTold() {
    scriptedLog.apply(split(2));
    List<ShardRead> seen = new ArrayList<>();
    ScriptedLog ofChild = new ScriptedLog(lineageModel.of(2));
    ofChild.apply(put(HIGH, "newer"));
    long frozen = ofChild.apply(new ShardCommand.Freeze(2, 7));
    lineageModel.clean(1);
    engine.beforeApply = once(() -> seen.add(find(HIGH)));
    engine.afterApply = once(() -> seen.add(find(HIGH)));
    scriptedLog.apply(new ShardCommand.Absorb(3, 2, UPPER, frozen));
    assertEquals(List.of(MOVED, MOVED), seen);
    assertEquals(Optional.of("newer@3"), SplitAndMergeTest.read(machine, HIGH));
  }

  @Test
  void whileTheEngineIsReplacedNothingIsTold() {
    machine.unload();
    assertEquals(MOVED, find(LOW));
    machine.reload();
    assertEquals(Optional.of("low@1"), SplitAndMergeTest.read(machine, LOW));
    engine.beforeGet = once(machine::unload);
    assertEquals(MOVED, find(LOW), "it had looked before");
  }

  @Test
  void aStepThatChangesNothingHoldsNobodyUp() {
    List<Optional<String>> seen = new ArrayList<>();
    engine.beforeApply = once(() -> seen.add(SplitAndMergeTest.read(machine, LOW)));
    scriptedLog.apply(new ShardCommand.Unfreeze(1));
    assertEquals(List.of(Optional.of("low@1")), seen);
  }

  @Test
  void aScanReturnsOnlyOwnedKeysAndTheirHashRange() {
    for (int i = 1; i < 20; i++) {
      scriptedLog.applyAll(
          put(SplitAndMergeTest.keyIn(LOWER, i), ""), put(SplitAndMergeTest.keyIn(UPPER, i), ""));
    }
    assertEquals(40, scan(100).rows().size());
    scriptedLog.apply(split(2));
    ShardScan.Rows half = scan(100);
    assertEquals(List.of(LOWER), half.covered());
    assertEquals(
        java.util.stream.IntStream.range(0, 20)
            .mapToObj(i -> SplitAndMergeTest.keyIn(LOWER, i))
            .sorted()
            .toList(),
        half.rows().stream().map(row -> new String(row.key(), StandardCharsets.UTF_8)).toList());
    assertEquals(ShardScan.Rest.NOTHING, scan(20).rest(), "split-off keys aren't a rest");
    assertEquals(ShardScan.Rest.MORE, scan(19).rest());
  }

  @Test
  void aListingReadsOneKeyOfEachFolder() {
    for (int i = 0; i < 30; i++) {
      scriptedLog.applyAll(put("dir/" + i % 3 + "/" + i, "value"));
    }
    var folders = new Projection(Projection.Content.VALUES, 4, bytes("/"));
    ScanRequest request = request(9, "dir/", folders);
    assertEquals(
        List.of("dir/0/0", "dir/1/1", "dir/2/11"),
        ((ShardScan.Rows) SingleShardPage.read(reader, request))
            .rows().stream().map(row -> new String(row.key(), StandardCharsets.UTF_8)).toList());
  }

  @Test
  void aPageWithoutValuesEndsWhenItHasReadManyOfThem() {
    for (int i = 0; i < 17; i++) {
      scriptedLog.applyAll(put("big" + i, "v".repeat(1 << 20)));
    }
    var page = (ShardScan.Rows) SingleShardPage.read(reader, request(99, "big", Projection.KEYS));
    assertEquals(16, page.rows().size());
    assertEquals(ShardScan.Rest.MORE, page.rest());
  }

  @Test
  void aFrozenShardAndOneThatIsNotThereYetShowNothing() {
    scriptedLog.apply(new ShardCommand.Freeze(2, 7));
    assertEquals(new ShardScan.KeyNotInShard(), SingleShardPage.read(reader, request(9)));
    var newcomer = new KeyValueMachine(new MemoryStore().open(1), lineageModel, Optional.empty());
    assertEquals(
        new ShardScan.KeyNotInShard(),
        SingleShardPage.read(new EngineReader(newcomer, newcomer::stampMillis), request(9)));
  }

  private void absorbBack(ScriptedLog ofChild) {
    long frozen = ofChild.apply(new ShardCommand.Freeze(2, 7));
    lineageModel.clean(1);
    scriptedLog.apply(new ShardCommand.Absorb(3, 2, UPPER, frozen));
  }

  private ShardRead find(String key) {
    return reader.find(bytes(key), EngineReader.ALL_LOCKS, OptionalLong::empty);
  }

  private ShardScan.Rows scan(int rows) {
    return (ShardScan.Rows) SingleShardPage.read(reader, request(rows));
  }

  private static ScanRequest request(int rows, String prefix, Projection projection) {
    KeyRange keys = KeyRange.prefix(bytes(prefix));
    return new ScanRequest(
        keys, Direction.FORWARD, Consistency.LINEARIZABLE, rows, 1 << 20, projection);
  }

  private static ScanRequest request(int rows) {
    return new ScanRequest(
        KeyRange.ALL, Direction.FORWARD, Consistency.LINEARIZABLE, rows, 1 << 20);
  }

  private static ShardCommand split(long epoch) {
    return new ShardCommand.Split(epoch, SplitAndMergeTest.child(2, UPPER));
  }

  /** Only at the first call, and not recursively. */
  private static Runnable once(Runnable action) {
    var done = new java.util.concurrent.atomic.AtomicBoolean();
    return () -> {
      if (done.compareAndSet(false, true)) {
        action.run();
      }
    };
  }
}
