package dev.kvorum.kvnode.engine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.engine.disk.ReplicaName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IteratorReuseTest {
  @Test
  void aReusedIteratorSeesOnlyItsOwnRangeAndView(@TempDir Path directory) {
    var store = RocksDbStore.open(directory.resolve("rocksdb"), RocksDbOptions.DEFAULT);
    try (store;
        Engine engine = store.open(1)) {
      var random = new SplittableRandom(1);
      var model = new TreeMap<String, String>();
      for (int round = 1; round <= 40; round++) {
        var before = new TreeMap<>(model);
        try (View older = engine.view()) {
          var batch = new Batch(round);
          for (int i = 0; i < 20; i++) {
            String key = key(random);
            batch.put(bytes(key), bytes("v" + round));
            model.put(key, "v" + round);
          }
          engine.apply(batch);
          if (round % 7 == 0) {
            engine.flush();
          }
          try (View newer = engine.view()) {
            for (int i = 0; i < 20; i++) {
              compare(newer, model, random);
              compare(older, before, random);
            }
          }
        }
      }
    }
    assertFalse(store.isInUse());
  }

  private static void compare(View view, TreeMap<String, String> model, SplittableRandom random) {
    String start = key(random);
    String end = random.nextInt(8) == 0 ? "" : key(random);
    Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.REVERSE;
    List<String> expected =
        model.tailMap(start).entrySet().stream()
            .filter(pair -> end.isEmpty() || pair.getKey().compareTo(end) < 0)
            .map(Object::toString)
            .toList();
    List<String> found = new ArrayList<>();
    try (Cursor pairs = view.scan(new KeyRange(bytes(start), bytes(end)), direction)) {
      pairs.forEachRemaining(pair -> found.add(text(pair.key()) + "=" + text(pair.value())));
    }
    assertEquals(direction == Direction.FORWARD ? expected : expected.reversed(), found);
  }

  /** Some are too long for a reused bound. */
  private static String key(SplittableRandom random) {
    return random.nextInt(200)
        + "x".repeat(random.nextInt(10) == 0 ? 120 + random.nextInt(12) : random.nextInt(3));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  @Test
  void aFinishedScanLeavesItsIteratorUntilMuchIsWritten(@TempDir Path directory) {
    SharedDatabase database = RocksDbUnderTest.database(directory, new ArrayList<>());
    ColumnFamily family = ColumnFamily.create(new ReplicaName(1, 0), database);
    assertTrue(family.tryAcquire());
    try (var view = new RocksDbView(family)) {
      view.scan(KeyRange.ALL, Direction.FORWARD).close();
      database.idleIterators().take(family).orElseThrow().close();
      view.scan(KeyRange.ALL, Direction.FORWARD).close();
      var batch = new Batch(1);
      batch.put(bytes("a"), new byte[1 << 20]);
      family.apply(batch);
      assertTrue(database.idleIterators().take(family).isEmpty());
    } finally {
      family.release();
      database.release();
    }
  }
}
