package dev.kvorum.kvnode.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.memory.MemoryStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers what the engine contract can't: when the wrapped engine is searched, and the heap. */
class NewKeysEngineTest {

  private static final int KEYS = 50_000;

  private final AtomicLong limitBytes = new AtomicLong(1 << 20);
  private final AtomicLong usedBytes = new AtomicLong();
  private final CountingEngine behind = new CountingEngine(new MemoryStore().open(1));
  private final NewKeysEngine engine =
      new NewKeysEngine(
          behind,
          new MemoryShare(limitBytes::get, usedBytes::addAndGet).remainder(),
          key -> key[0] == 'o');

  @Test
  void findsEachStoredKeyAndSearchesForFewOthers() {
    engine.apply(puts(1, 0, KEYS));

    assertEquals(0, found(KEYS, 2 * KEYS));
    assertTrue(behind.gets < KEYS / 40, behind.gets + " searches");
    assertEquals(KEYS, found(0, KEYS));
  }

  @Test
  void keysThatAreWrittenAgainTakeNoMoreHeap() {
    engine.apply(puts(1, 0, KEYS));
    long before = usedBytes.get();
    IntStream.range(2, 6).forEach(index -> engine.apply(puts(index, 0, KEYS)));
    assertEquals(before, usedBytes.get());
  }

  @Test
  void keysThatItDoesNotKeepAreSearchedFor() {
    byte[] other = {'x'};
    engine.apply(new Batch(1).put(other, other));
    assertEquals(0, usedBytes.get());
    assertTrue(engine.get(other).isPresent());
  }

  /** The child of a split has pairs before it has applied an entry. */
  @ParameterizedTest
  @ValueSource(longs = {0, 7})
  void findsTheKeysOfAnEngineThatDidNotBeginEmpty(long index) {
    behind.apply(puts(index, 0, 10));
    assertEquals(10, found(0, 10));
    engine.apply(puts(8, 10, 20));
    assertEquals(20, found(0, 20));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsTheKeysOfARestore(boolean wasWritten) {
    if (wasWritten) {
      engine.apply(puts(1, 0, 10));
    }
    engine.restore(List.of(new KeyValue(key(10), key(10))).iterator(), 0);
    engine.apply(puts(1, 11, 12));
    assertEquals(2, found(0, 12));
    assertEquals(0, usedBytes.get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"full", "shrunk", "hardly used"})
  void givesItsHeapBackAndStillFindsAllKeys(String reason) {
    engine.apply(puts(1, 0, KEYS));
    assertEquals(0, found(KEYS, KEYS + 2 * NewKeysEngine.SAVED_SEARCHES_MIN));
    IntStream.range(1, 2 * NewKeysEngine.TRIAL_ROUNDS).forEach(_ -> engine.trim());
    assertTrue(usedBytes.get() > 0);

    switch (reason) {
      case "full" -> limitBytes.set(usedBytes.get());
      case "shrunk" -> {
        assertEquals(0, found(KEYS, 2 * KEYS));
        limitBytes.set(usedBytes.get() - 1);
        engine.trim();
        assertEquals(0, usedBytes.get());
      }
      default -> {
        assertEquals(0, found(KEYS, KEYS + 100));
        engine.apply(puts(2, KEYS, KEYS + 100));
        engine.trim();
      }
    }
    engine.apply(puts(3, KEYS, 2 * KEYS));

    assertEquals(0, usedBytes.get());
    assertEquals(2 * KEYS, found(0, 2 * KEYS));
  }

  @Test
  void waitsForAFillingThatHasNotBegun() {
    engine.apply(puts(1, 0, 3));
    IntStream.range(0, 2 * NewKeysEngine.TRIAL_ROUNDS).forEach(_ -> engine.trim());
    assertEquals(0, found(3, 10));
    assertEquals(0, behind.gets);
    engine.close();
    assertEquals(0, usedBytes.get());
  }

  private long found(int from, int to) {
    return IntStream.range(from, to).filter(i -> engine.get(key(i)).isPresent()).count();
  }

  private static Batch puts(long index, int from, int to) {
    var batch = new Batch(index);
    IntStream.range(from, to).forEach(i -> batch.put(key(i), key(i)));
    return batch;
  }

  private static byte[] key(int number) {
    return ("orders/" + number).getBytes(UTF_8);
  }
}
