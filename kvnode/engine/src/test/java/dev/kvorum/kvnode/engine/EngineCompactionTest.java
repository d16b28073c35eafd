package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Deleted keys stay deleted during compactions. There are few keys with values of up to 1 MiB, so
 * that a file has one or two of them. The versions of a key that an open view needs are then in
 * several files, and a compaction may pick one of these without the others.
 */
class EngineCompactionTest {

  private static final int STEPS = 120;
  private static final int KEYS = 26;
  private static final int VALUE_BYTES_MAX = 1 << 20;
  private static final int VIEWS_MAX = 2;
  private static final long REPLICA = 3;

  private record Pinned(View view, EngineModel twin) {}

  @TempDir private Path directory;
  private SplittableRandom random;
  private Engine engine;

  /**
   * The first of a few neighbouring keys that batches change for a while, before they move to the
   * keys just below. A compaction of those includes the file that ends with a key above them, but
   * not the next file.
   */
  private int neighbours;

  private final byte[] noise = new byte[2 * VALUE_BYTES_MAX];
  private final EngineModel engineModel = new EngineModel();
  private final Deque<Pinned> pinned = new ArrayDeque<>();

  @ParameterizedTest
  @EnumSource
  void deletedKeysStayDeleted(EngineUnderTest kind) {
    random = EngineSeeds.random("EngineCompactionTest " + kind);
    random.nextBytes(noise);
    try (EngineStore store = kind.open(directory)) {
      engine = store.open(REPLICA);
      for (int step = 0; step < STEPS; step++) {
        step();
      }
      while (!pinned.isEmpty()) {
        release();
      }
      compare();
    }
  }

  private void step() {
    int dice = random.nextInt(100);
    if (dice < 75) {
      apply();
    } else if (dice < 85) {
      neighbours = (neighbours + KEYS - random.nextInt(1, 3)) % KEYS;
    } else if (dice < 89) {
      compare();
    } else if (dice < 95 && pinned.size() < VIEWS_MAX) {
      pinned.add(new Pinned(engine.view(), engineModel.copy()));
    } else if (!pinned.isEmpty()) {
      release();
    }
  }

  private void apply() {
    Batch batch = new Batch(engineModel.appliedIndex() + 1);
    byte[] key = name((neighbours + random.nextInt(3)) % KEYS);
    if (random.nextInt(3) == 0) {
      batch.delete(key);
    } else {
      int length = random.nextInt(VALUE_BYTES_MAX / 2, VALUE_BYTES_MAX);
      int from = random.nextInt(VALUE_BYTES_MAX);
      batch.put(key, Arrays.copyOfRange(noise, from, from + length));
    }
    engine.apply(batch);
    engineModel.apply(batch);
  }

  private void release() {
    Pinned oldest = pinned.removeFirst();
    try (View view = oldest.view()) {
      oldest.twin().assertSame(view);
    }
  }

  private void compare() {
    for (int key = 0; key < KEYS; key++) {
      byte[] name = name(key);
      assertArrayEquals(
          engineModel.get(name).orElse(null), engine.get(name).orElse(null), "key " + key);
    }
  }

  private static byte[] name(int key) {
    return new byte[] {(byte) ('a' + key)};
  }
}
