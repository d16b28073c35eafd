package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.touch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardChanges;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The history of a shard: which keys have changed since a version. */
class ChangesTest {
  private static final long HISTORY = 60_000;

  private Runnable beforeView = () -> {};
  private final Engine engine =
      new DelegatingEngine(new MemoryStore().open(1)) {
        @Override
        public View view() {
          beforeView.run();
          return super.view();
        }
      };
  private final KeyValueMachine machine = ScriptedLog.machine(engine);
  private final ScriptedLog log = new ScriptedLog(machine);
  private long epoch = 1;

  @BeforeEach
  void turnOn() {
    log.apply(put("before", "v"));
    keep(HISTORY);
  }

  private void keep(long millis) {
    log.apply(new ShardCommand.Configure(++epoch, new ShardSettings(0, false, 0, millis)));
  }

  private static WatchPosition at(long version, long seen) {
    return new WatchPosition(HashRange.ALL, version, seen);
  }

  private Optional<ShardChanges> ask(int rowsMax, WatchPosition... from) {
    return machine.changes(
        new ChangesRequest(List.of(from), KeyRange.ALL, WatchedChanges.LATEST, rowsMax, 1 << 20));
  }

  private ChangesResult after(long version, int rowsMax) {
    return ((ShardChanges.Answered) ask(rowsMax, at(version, version)).orElseThrow()).result();
  }

  /** A machine that has just begun tells the same. */
  private ChangesResult.Page page(long version) {
    var page = assertInstanceOf(ChangesResult.Page.class, after(version, 100));
    var begun = new KeyValueMachine(engine, new NoLineage(), Optional.empty());
    var request =
        new ChangesRequest(
            List.of(at(version, version)), KeyRange.ALL, WatchedChanges.LATEST, 100, 1 << 20);
    ShardChanges read = begun.changes(request).orElseThrow();
    if (read instanceof ShardChanges.Answered(ChangesResult.Page stored)) {
      assertEquals(text(stored), text(page));
      assertEquals(stored.version(), page.version());
    } else {
      fail(read.toString());
    }
    return page;
  }

  @Test
  void aReaderOfSmallPagesGetsNoLargeValue() {
    long before = machine.version();
    log.apply(put("large", "v".repeat(10_000)));
    var small =
        new ChangesRequest(
            List.of(at(before, before)),
            KeyRange.ALL,
            WatchedChanges.LATEST,
            100,
            ChangesRequest.SMALL_PAGE_BYTES);
    assertEquals(
        Optional.of(ShardChanges.refused(new Outcome.Busy(Limit.WATCH_MEMORY))),
        machine.changes(small));
    assertEquals(1, page(before).changes().size());
  }

  /** Otherwise a key that is written all the time is never told. */
  @Test
  void aKeyThatIsWrittenDuringTheReadIsTold() {
    long before = machine.version();
    log.apply(put("a", "1"));
    log.apply(put("b", "2"));
    beforeView =
        () -> {
          beforeView = () -> {};
          log.apply(put("b", "3"));
        };
    var request =
        new ChangesRequest(
            List.of(at(before, before)), KeyRange.ALL, WatchedChanges.LATEST, 100, 1 << 20);
    var answer = (ShardChanges.Answered) machine.changes(request).orElseThrow();
    assertEquals(2, ((ChangesResult.Page) answer.result()).changes().size());
  }

  @Test
  void keepsThousandsOfChanges() {
    for (int i = 0; i < 3000; i++) {
      log.apply(put("k" + i, "v"));
    }
    long last = machine.version();
    for (long version : new long[] {last, last - 1, last - 2047, last - 2048, last - 2049, 5}) {
      List<String> changes = text(page(version));
      assertEquals(Math.min(100, last - version), changes.size(), "after " + version);
    }
  }

  private static List<String> text(ChangesResult.Page page) {
    return page.changes().stream()
        .map(
            change ->
                "%s %s=%s %d"
                    .formatted(
                        change.type(),
                        new String(change.key(), StandardCharsets.UTF_8),
                        new String(change.value(), StandardCharsets.UTF_8),
                        change.version()))
        .toList();
  }

  @Test
  void eachKeyIsToldAsItIsNow() {
    log.applyAll(put("a", "1"), put("b", "1"), put("a", "2"), put("c", "1"));
    log.applyAll(delete("c"), delete("never"), touch("a", 5_000));
    assertEquals(List.of("PUT b=1 3", "PUT a=2 4", "DELETE c= 6"), text(page(1)));
    assertEquals(List.of("DELETE c= 6"), text(page(4)));
    log.applyAll(put("c", "2"), delete("c"));
    assertEquals(List.of("DELETE c= 8"), text(page(4)), "once, as of the present");
    assertEquals(8, page(6).version());
    assertEquals(List.of(), text(page(8)));
  }

  @Test
  void anExpiredKeyIsToldOnceItIsRemoved() {
    log.apply(put("k", "v", 1_000));
    log.passMillis(2_000).apply(put("other", ""));
    assertEquals(List.of("PUT other= 3"), text(page(1)), "nobody can read it any more");
    log.expire(500);
    assertEquals(List.of("PUT other= 3", "EXPIRE k= 4"), text(page(1)));
  }

  @Test
  void aPageEndsWhereItIsFullAndTheNextGoesOn() {
    for (int i = 0; i < 5; i++) {
      log.apply(put("k" + i, ""));
    }
    var first = assertInstanceOf(ChangesResult.Page.class, after(1, 2));
    assertEquals(List.of("PUT k0= 2", "PUT k1= 3"), text(first));
    assertEquals(ShardScan.Rest.MORE, first.rest());
    assertEquals(3, first.version());
    assertEquals(List.of("PUT k2= 4", "PUT k3= 5", "PUT k4= 6"), text(page(3)));
  }

  @Test
  void aWatchFromBeforeTheTrimmedHistoryGetsGone() {
    log.apply(put("old", ""));
    log.passMillis(HISTORY).apply(put("new", ""));
    assertEquals(List.of("PUT old= 2", "PUT new= 3"), text(page(1)));
    log.expire(500);
    assertInstanceOf(ChangesResult.Gone.class, after(1, 100));
    assertEquals(List.of("PUT new= 3"), text(page(2)));
    assertEquals(log.nowMillis() + HISTORY + HISTORY / 10, machine.removals().nextRemovalMillis());
    log.passMillis(2 * HISTORY).expire(500);
    assertEquals(StoredValue.NEVER, machine.removals().nextRemovalMillis());
    assertEquals(List.of(), text(page(3)), "a watch that is up to date goes on");
  }

  @Test
  void aHistoryBeginsWhenItIsTurnedOn() {
    assertInstanceOf(ChangesResult.Gone.class, after(0, 100));
    keep(0);
    assertInstanceOf(ChangesResult.HistoryOff.class, after(1, 100));
    log.apply(put("unseen", ""));
    keep(HISTORY);
    assertInstanceOf(ChangesResult.Gone.class, after(1, 100));
    assertEquals(List.of(), text(page(2)));
  }

  @Test
  void aReplicaThatIsBehindTheClientDoesNotAnswer() {
    log.apply(put("a", ""));
    assertEquals(Optional.empty(), ask(10, at(1, 3)));
    log.apply(put("a", ""));
    assertEquals(List.of("PUT a= 3"), text(page(1)));
  }

  /** A replica that has applied the put and not the second deletion would tell the value again. */
  @Test
  void aPageThatTellsADeletionEarlyIsFollowedByNoReplicaThatLacksIt() {
    log.applyAll(put("k", "1"), delete("k"), put("k", "2"), delete("k"));
    var page = assertInstanceOf(ChangesResult.Page.class, after(2, 1));
    assertEquals(List.of("DELETE k= 5"), text(page));
    assertEquals(List.of(at(3, 5)), page.advance(List.of(at(2, 4))));
  }

  @Test
  void aKeyThatIsDeletedDuringTheReadIsToldAsOfThatDeletion() {
    log.applyAll(put("a", "1"), put("k", "1"), delete("k"), put("k", "2"));
    beforeView =
        () -> {
          beforeView = () -> {};
          log.apply(delete("k"));
        };
    var page = assertInstanceOf(ChangesResult.Page.class, after(1, 2));
    assertEquals(List.of("PUT a=1 2", "DELETE k= 6"), text(page));
    assertEquals(List.of(at(4, 6)), page.advance(List.of(at(1, 5))));
  }

  @Test
  void aRequestForTheStateTellsNoChange() {
    log.apply(put("a", ""));
    var page =
        (ChangesResult.Page)
            ((ShardChanges.Answered) ask(0, WatchPosition.now(HashRange.ALL)).orElseThrow())
                .result();
    assertEquals(2, page.version());
    assertEquals(List.of(at(2, 2)), page.advance(List.of(WatchPosition.now(HashRange.ALL))));
  }

  @Test
  void rowsOfAnotherShardStay() {
    log.applyAll(put("a", ""), put("b", ""), put("c", ""), put("d", ""));
    var lower = new HashRange(0, HashRange.END / 2);
    var batch = new Batch(engine.appliedIndex());
    var index = new ChangeIndex(engine);
    index.configure(new ShardSettings(0, false, 0, HISTORY));
    index.reload(engine, HashRange.ALL);
    index.findDue(lower, 5, log.nowMillis());
    index.trim(lower, 5, log.nowMillis() + 2 * HISTORY, 500, batch);
    engine.apply(batch);
    List<String> left = new ArrayList<>();
    try (var view = engine.view();
        var rows = view.scan(EngineKeys.changesAfter(0), Direction.FORWARD)) {
      rows.forEachRemaining(
          row ->
              left.add(new String(ChangedRow.decode(row.value()).key(), StandardCharsets.UTF_8)));
    }
    assertTrue(!left.isEmpty() && left.size() < 4, left::toString);
    assertEquals(
        List.of("a", "b", "c", "d").stream()
            .filter(key -> !lower.contains(PartitionKey.hash(bytes(key))))
            .toList(),
        left);
  }

  @Test
  void tooManyRowsAreRemovedWhateverTheirAge() {
    var index = new ChangeIndex(engine);
    index.configure(new ShardSettings(0, false, 0, HISTORY));
    index.reload(engine, HashRange.ALL);
    long many = ChangeIndex.ROWS_MAX + 3;
    var batch = new Batch(engine.appliedIndex());
    index.add(
        new ChangedRow(
            new ChangedRow.Put(OptionalLong.empty(), Optional.empty()),
            log.nowMillis(),
            bytes("first")),
        2,
        batch);
    index.add(
        new ChangedRow(
            new ChangedRow.Put(OptionalLong.empty(), Optional.empty()),
            log.nowMillis(),
            bytes("second")),
        4,
        batch);
    assertEquals(log.nowMillis() + HISTORY + HISTORY / 10, index.dueMillis());
    index.add(
        new ChangedRow(
            new ChangedRow.Put(OptionalLong.empty(), Optional.empty()),
            log.nowMillis(),
            bytes("x")),
        2 * many,
        batch);
    assertEquals(log.nowMillis(), index.dueMillis());
    engine.apply(batch);
    var trimmed = new Batch(engine.appliedIndex());
    index.trim(HashRange.ALL, many, log.nowMillis(), 500, trimmed);
    engine.apply(trimmed);
    machine.reload();
    assertInstanceOf(ChangesResult.Gone.class, after(1, 100));
    log.apply(put("another", ""));
    assertInstanceOf(ChangesResult.Page.class, after(2, 100));
  }

  /** As when a keyspace is restored, or a shard merges with one that has higher versions. */
  @Test
  void aJumpOfVersionsEndsNoWatchAndCountsForNothing() {
    long far = 10L * ChangeIndex.ROWS_MAX;
    log.apply(put("a", ""));
    log.apply(new ShardCommand.Configure(++epoch, new ShardSettings(0, false, far, HISTORY)));
    log.apply(put("b", ""));
    log.expire(500);
    var first = page(1);
    assertEquals(List.of("PUT a= 2"), text(first));
    assertEquals(2, first.version(), "the next change is after the gap");
    assertEquals(List.of("PUT b= " + (far + 1)), text(page(2)));
    assertEquals(List.of("PUT b= " + (far + 1)), text(page(far)));
  }

  @Test
  void theLastRowSaysHowAKeyHasEnded() {
    log.apply(put("k", "", 1_000));
    log.passMillis(2_000).expire(500);
    log.applyAll(put("k", ""), delete("k"));
    assertEquals(List.of("DELETE k= 5"), text(page(1)));
  }
}
