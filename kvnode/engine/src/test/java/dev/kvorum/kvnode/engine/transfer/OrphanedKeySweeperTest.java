package dev.kvorum.kvnode.engine.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineModel;
import dev.kvorum.kvnode.engine.EngineStore;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Which pairs a sweep removes, which it keeps, and when. */
@ParameterizedClass
@EnumSource(EngineUnderTest.class)
class OrphanedKeySweeperTest {

  private static final int KEYS = 100;
  private static final Predicate<KeyValue> IS_ODD = pair -> pair.key()[0] % 2 == 1;

  private final EngineUnderTest kind;
  @TempDir private Path directory;
  @AutoClose private EngineStore store;
  private Engine raw;
  private TransferringEngine engine;

  OrphanedKeySweeperTest(EngineUnderTest kind) {
    this.kind = kind;
  }

  @BeforeEach
  void fill() {
    store = kind.open(directory);
    open();
    Batch batch = new Batch(1);
    for (byte key = 0; key < KEYS; key++) {
      batch.put(key(key), key(key));
    }
    engine.apply(batch);
  }

  @Test
  void removesForeignKeysSliceBySlice() {
    assertFalse(engine.sweeper().isDue());
    assertEquals(Optional.empty(), next());
    engine.applyAndSweep(new Batch(2));
    int slices = 0;
    while (engine.sweeper().isDue()) {
      assertEquals(slices * 10L * 2 * key(0).length, engine.progress().orElseThrow().doneBytes());
      engine.sweeper().applySlice(next().orElseThrow());
      slices++;
    }
    assertEquals(KEYS / 10 + 1, slices);
    assertEquals(Optional.empty(), engine.progress());
    assertEquals(KEYS / 2, count(raw));
    assertTrue(engine.get(key(4)).isPresent());
    assertEquals(Optional.empty(), engine.get(key(5)));
    assertEquals(2, engine.appliedIndex());
  }

  @Test
  void goesOnAfterACrash() {
    engine.applyAndSweep(new Batch(2));
    for (int slice = 0; slice < 4; slice++) {
      engine.sweeper().applySlice(next().orElseThrow());
    }
    engine.flush();
    boolean keeps = engine.durableIndex() > 0;
    engine.sweeper().applySlice(next().orElseThrow());
    crash();
    assertEquals(keeps, engine.sweeper().isDue());
    sweep();
    assertEquals(keeps ? KEYS / 2 : 0, count(raw));
    engine.flush();
    crash();
    assertFalse(engine.sweeper().isDue());
  }

  @Test
  void beginsAgainWhereMoreBecomesForeign() {
    engine.applyAndSweep(new Batch(2));
    engine.sweeper().applySlice(next().orElseThrow());
    TransferSlice outdated =
        engine.sweeper().next(() -> Optional.of(IS_ODD), 1 << 20).orElseThrow();
    engine.applyAndSweep(new Batch(3));
    engine.sweeper().applySlice(outdated);
    assertTrue(engine.sweeper().isDue());
    TransferSlice all =
        engine.sweeper().next(() -> Optional.of(pair -> pair.key()[0] != 4), 1 << 20).orElseThrow();
    engine.sweeper().applySlice(all);
    assertEquals(1, count(raw));
  }

  /** Otherwise a restarted sweep could miss the pairs that it was restarted for. */
  @Test
  void theSweeperPicksItsWalkBeforeItAsksWhichKeysAreForeign() {
    engine.applyAndSweep(new Batch(2));
    Optional<TransferSlice> slice =
        engine
            .sweeper()
            .next(
                () -> {
                  engine.applyAndSweep(new Batch(3)); // from now on more keys are foreign
                  return Optional.of(IS_ODD);
                },
                1 << 20);
    slice.ifPresent(engine.sweeper()::applySlice);
    assertTrue(engine.sweeper().isDue());
    assertEquals(Optional.empty(), engine.sweeper().next(Optional::empty, 1 << 20));
  }

  @Test
  void keepsKeysWrittenDuringTheSweep() {
    engine.applyAndSweep(new Batch(2));
    TransferSlice transferSlice =
        engine.sweeper().next(() -> Optional.of(IS_ODD), 1 << 20).orElseThrow();
    engine.apply(new Batch(3).put(key(5), key(4)));
    engine.sweeper().applySlice(transferSlice);
    assertEquals(KEYS / 2 + 1, count(raw));
    assertFalse(engine.sweeper().isDue());
  }

  @Test
  void aRestoreLeavesNothingToSweep() {
    engine.applyAndSweep(new Batch(2));
    TransferSlice transferSlice = next().orElseThrow();
    engine.restore(List.of(new KeyValue(key(5), key(5))).iterator(), 9);
    assertFalse(engine.sweeper().isDue());
    engine.sweeper().applySlice(transferSlice);
    assertEquals(1, count(raw));
  }

  @Test
  void tracksOrphanedKeysSinceTheLastSweepOrRestoreAcrossACrash() {
    assertFalse(engine.sweeper().hasOrphanedPairsOf(2));
    engine.restore(List.of(new KeyValue(key(5), key(5))).iterator(), 9);
    engine.applyAndSweep(new Batch(10));
    engine.applyAndSweep(new Batch(11));
    engine.flush();
    if (engine.durableIndex() > 0) {
      crash();
    }
    assertFalse(engine.sweeper().hasOrphanedPairsOf(8), "the restore has removed those pairs");
    assertTrue(engine.sweeper().hasOrphanedPairsOf(10));
    assertTrue(engine.sweeper().hasOrphanedPairsOf(11));
    sweep();
    assertFalse(engine.sweeper().hasOrphanedPairsOf(11));
  }

  @Test
  void theFirstSliceThatRemovesAPairEndsThePromiseOfAllPairsForGood() {
    engine.applyAndSweep(new Batch(2));
    engine
        .sweeper()
        .applySlice(engine.sweeper().next(() -> Optional.of(_ -> false), 1).orElseThrow());
    assertTrue(engine.sweeper().hasOrphanedPairsOf(2), "that slice has removed nothing");
    engine.sweeper().applySlice(next().orElseThrow());
    assertFalse(engine.sweeper().hasOrphanedPairsOf(2));
    engine.applyAndSweep(new Batch(3));
    engine.flush();
    if (engine.durableIndex() > 0) {
      crash();
    }
    assertFalse(engine.sweeper().hasOrphanedPairsOf(2));
    assertTrue(engine.sweeper().hasOrphanedPairsOf(3));
  }

  @Test
  void aRestoreEndsThePromiseBeforeItBeginsUnlessItFails() {
    engine.applyAndSweep(new Batch(2));
    var pairs =
        Stream.<KeyValue>generate(
            () -> {
              assertFalse(engine.sweeper().hasOrphanedPairsOf(2));
              throw new IllegalStateException("the snapshot can't be read");
            });
    assertThrows(IllegalStateException.class, () -> engine.restore(pairs.iterator(), 9));
    assertTrue(engine.sweeper().hasOrphanedPairsOf(2));
  }

  /** Otherwise a transfer that starts again after a crash would copy the removed pairs again. */
  @Test
  void waitsForTheEndOfAnAdoption() {
    Engine source = store.open(2);
    source.apply(new Batch(1).put(new byte[] {101, 1}, key(1)).put(new byte[] {102}, key(1)));
    engine.begin(
        new Batch(2), new KeyTransfer(2, 1, new byte[0]), new SourceEngine(source, _ -> true));
    engine.applyAndSweep(new Batch(3));
    assertTrue(engine.sweeper().isDue());
    assertEquals(Optional.empty(), next());
    while (engine.isTransferring()) {
      engine.applySlice(engine.next(1).orElseThrow());
    }
    sweep();
    assertEquals(KEYS / 2 + 1, count(engine));
  }

  private Optional<TransferSlice> next() {
    return engine.sweeper().next(() -> Optional.of(IS_ODD), 20);
  }

  private void sweep() {
    while (engine.sweeper().isDue()) {
      engine.sweeper().applySlice(next().orElseThrow());
    }
  }

  private void crash() {
    kind.crash(store);
    store = kind.open(directory);
    open();
  }

  private void open() {
    raw = store.open(1);
    engine = new TransferringEngine(raw);
  }

  private static int count(Engine engine) {
    try (View view = engine.view()) {
      return EngineModel.pairs(view, KeyRange.ALL, Direction.FORWARD).size();
    }
  }

  private static byte[] key(int key) {
    return new byte[] {(byte) key};
  }
}
