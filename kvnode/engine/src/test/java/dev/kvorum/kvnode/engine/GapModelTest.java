package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.gaps.GapSkippingEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gaps never change what a scan returns, also in views from before puts and restores. */
class GapModelTest {

  private static final int KEYS = 250;

  private record Pinned(View view, EngineModel model) {}

  @TempDir private Path directory;
  private final SplittableRandom random = EngineSeeds.random("GapModelTest");
  private final EngineModel model = new EngineModel();
  private final List<Pinned> pinned = new ArrayList<>();
  private final AtomicLong heapBytes = new AtomicLong();
  private Engine engine;

  @ParameterizedTest
  @EnumSource(names = {"ROCKSDB", "LMDB", "LEVELDB"})
  void scansMatchTheModel(EngineUnderTest kind) {
    try (EngineStore store = kind.open(directory)) {
      Engine readDuringBatches =
          new DelegatingEngine(store.open(1)) {
            @Override
            public void apply(Batch batch) {
              if (random.nextBoolean()) {
                scan();
              }
              super.apply(batch);
            }
          };
      engine =
          new GapSkippingEngine(
              readDuringBatches, new MemoryShare(() -> 1_500, heapBytes::addAndGet));
      for (int step = 1; step <= 1_500; step++) {
        apply(step);
        scan();
        if (step % 100 == 0) {
          engine.flush();
        }
        if (step % 400 == 0) {
          restore(step);
        }
      }
      pinned.forEach(old -> old.view().close());
      assertTrue(heapBytes.get() > 0 && heapBytes.get() <= 1_500, "is " + heapBytes);
      engine.close();
      assertEquals(0, heapBytes.get());
    }
  }

  private void apply(int index) {
    var batch = new Batch(index);
    if (random.nextInt(4) == 0) {
      int first = random.nextInt(-40, KEYS);
      IntStream.range(Math.max(0, first), first + 40).forEach(number -> batch.delete(key(number)));
    } else {
      batch.put(key(random.nextInt(KEYS)), new byte[] {(byte) index});
    }
    engine.apply(batch);
    model.apply(batch);
  }

  private void restore(int index) {
    var all = new Batch(index);
    IntStream.range(0, KEYS).forEach(number -> all.put(key(number), new byte[1]));
    engine.restore(
        all.changes().stream().map(put -> new KeyValue(put.key(), new byte[1])).iterator(), index);
    model.apply(all);
  }

  private void scan() {
    pinned.add(new Pinned(engine.view(), model.copy()));
    Pinned chosen = pinned.get(random.nextInt(pinned.size()));
    var range =
        new KeyRange(key(Math.max(0, random.nextInt(-50, KEYS))), key(random.nextInt(KEYS + 50)));
    chosen
        .model()
        .assertSame(
            chosen.view(), range, random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE);
    if (pinned.size() > 3) {
      pinned.remove(random.nextInt(pinned.size())).view().close();
    }
  }

  /** In order, with the empty key and with keys that follow each other directly. */
  private static byte[] key(int number) {
    return number == 0
        ? new byte[0]
        : Arrays.copyOf(new byte[] {(byte) (number / 2)}, 1 + number % 2);
  }
}
