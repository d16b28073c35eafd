package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.heap.HeapBudget;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Prints the CPU time of gets, puts and scans as one replica grows, with the memory of the smallest
 * pod. Runs only when it is named: {@code -Dtest=EngineCostBenchmark}.
 */
class EngineCostBenchmark {

  private static final int MIB = 1 << 20;
  private static final int READS = 20_000;
  private static final int BATCHES = Integer.getInteger("batches", 5_000);
  private static final int BATCH_KEYS = 100;
  private static final int JOBS = 1_000;

  @TempDir private Path folder;
  private final SplittableRandom random = new SplittableRandom(1);

  static Stream<EngineKind> kinds() {
    return Stream.of(System.getProperty("engines", "ROCKSDB,LMDB,LEVELDB").split(","))
        .map(EngineKind::valueOf);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void keys(EngineKind kind) throws IOException {
    try (Engines engines = engines()) {
      Engine engine = engines.open(kind, 1);
      for (int keys : new int[] {1_000_000, 10_000_000}) {
        engine.restore(
            IntStream.range(0, keys)
                .mapToObj(key -> new KeyValue(key("user/", key), value()))
                .iterator(),
            1);
        engine.compact(
            () -> false); // otherwise the puts would pay for the compactions of the restore

        IntConsumer get =
            _ -> assertTrue(engine.get(key("user/", random.nextInt(keys))).isPresent());
        IntConsumer scan =
            _ ->
                scan(
                    engine,
                    new KeyRange(key("user/", random.nextInt(keys)), key("user/", keys)),
                    Direction.FORWARD,
                    10);
        put(engine, keys); // warms up
        var _ = threadMicros(get.andThen(scan), 0, READS);
        long begun = processNanos();
        put(engine, keys);
        double put = (processNanos() - begun) / 1e3 / BATCHES / BATCH_KEYS;
        System.out.printf(
            "%s, %,d keys: get %.1f us, put %.1f us, scan %.1f us%n",
            kind, keys, threadMicros(get, 0, READS), put, threadMicros(scan, 0, READS));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void queue(EngineKind kind) throws IOException {
    try (Engines engines = engines()) {
      for (Direction direction : Direction.values()) {
        // The long queue comes first and warms the JVM up.
        for (int finished : new int[] {200_000, 1_000}) {
          Engine engine = engines.open(kind, finished + (long) direction.ordinal());
          IntConsumer job =
              number -> {
                engine.apply(new Batch(1).put(key("q/", number), value()));
                scan(engine, KeyRange.prefix(new byte[] {'q', '/'}), direction, 2);
                engine.apply(new Batch(1).delete(key("q/", number)));
              };
          IntStream.range(0, finished).forEach(job);
          System.out.printf(
              "%s, %s, %,d finished: a job %.1f us%n",
              kind, direction, finished, threadMicros(job, finished, JOBS));
        }
      }
    }
  }

  private Engines engines() throws IOException {
    return new Engines(folder, 9 * MIB, 9 * MIB, HeapBudget.ofHeap(54 * MIB), new NodeThreads());
  }

  /** Overwrites random keys. Reads each first, as the state machine does. */
  private void put(Engine engine, int keys) {
    for (int i = 0; i < BATCHES; i++) {
      var batch = new Batch(1);
      for (int k = 0; k < BATCH_KEYS; k++) {
        byte[] key = key("user/", random.nextInt(keys));
        assertTrue(engine.get(key).isPresent());
        batch.put(key, value());
      }
      engine.apply(batch);
    }
    engine.flush();
  }

  private static void scan(Engine engine, KeyRange range, Direction direction, int limit) {
    try (View view = engine.view();
        Cursor pairs = view.scan(range, direction)) {
      for (int i = 0; i < limit && pairs.hasNext(); i++) {
        pairs.next();
      }
    }
  }

  private static double threadMicros(IntConsumer operation, int first, int count) {
    long begun = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    IntStream.range(first, first + count).forEach(operation);
    return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begun) / 1e3 / count;
  }

  /** Includes flushes and compactions. */
  private static long processNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static byte[] key(String prefix, int number) {
    return (prefix + (100_000_000 + number)).getBytes(StandardCharsets.UTF_8);
  }

  private byte[] value() {
    return ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
  }
}
