package dev.kvorum.bench;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a number of puts under way, by blocking threads or asynchronous calls. It takes the flags
 * of {@code kvload} that apply, with {@code -op blocking} or {@code async}, and prints its figures.
 */
public final class PutLoad {
  private final Keyspace keyspace;
  private final String[] keys;
  private final byte[] value;
  private final Recorder latencyMicros = new Recorder(3);
  private final AtomicLong errors = new AtomicLong();

  private PutLoad(Keyspace keyspace, int keyCount, int valueBytes) {
    this.keyspace = keyspace;
    keys = new String[keyCount];
    Arrays.setAll(keys, number -> String.format(Locale.ROOT, "key%08d", number));
    value = new byte[valueBytes];
    Arrays.fill(value, (byte) 'x');
  }

  /** The last argument is the keyspace. */
  public static void main(String[] args) throws InterruptedException {
    Map<String, String> flags = new HashMap<>();
    for (int i = 0; i + 1 < args.length; i += 2) {
      flags.put(args[i], args[i + 1]);
    }
    var load =
        new PutLoad(
            Kvorum.fromEnvironment().keyspace(args[args.length - 1]),
            Integer.parseInt(flags.getOrDefault("-keys", "10000")),
            Integer.parseInt(flags.getOrDefault("-value", "100")));
    for (int left = Integer.parseInt(flags.getOrDefault("-connections", "64")); left > 0; left--) {
      if ("async".equals(flags.get("-op"))) {
        load.putAsync();
      } else {
        new Thread(load::putBlocking).start();
      }
    }
    Thread.sleep(millis(flags.getOrDefault("-warmup", "3s")));
    load.measure(millis(flags.getOrDefault("-duration", "10s")), flags.getOrDefault("-pids", ""));
    System.exit(load.errors.get() == 0 ? 0 : 1);
  }

  private void putBlocking() {
    while (true) {
      long begun = System.nanoTime();
      try {
        keyspace.put(someKey(), value);
        ended(begun, null);
      } catch (KvorumException e) {
        ended(begun, e);
      }
    }
  }

  private void putAsync() {
    long begun = System.nanoTime();
    var unused =
        keyspace
            .async()
            .put(someKey(), value)
            .whenComplete(
                (version, failure) -> {
                  ended(begun, failure);
                  putAsync();
                });
  }

  private String someKey() {
    return keys[ThreadLocalRandom.current().nextInt(keys.length)];
  }

  private void ended(long begunNanos, @Nullable Throwable failure) {
    if (failure == null) {
      latencyMicros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begunNanos));
    } else if (errors.incrementAndGet() == 1) {
      System.err.println(failure);
    }
  }

  private void measure(long millis, String serverPids) throws InterruptedException {
    latencyMicros.reset();
    long begun = System.nanoTime();
    long cpuBefore = cpuNanos(serverPids);
    Thread.sleep(millis);
    Histogram puts = latencyMicros.getIntervalHistogram();
    System.out.printf(
        Locale.ROOT,
        "{\"perSecond\":%.1f,\"p50Ms\":%.3f,\"p99Ms\":%.3f,\"cpuMicros\":%.1f,\"errors\":%d}%n",
        puts.getTotalCount() * 1e9 / (System.nanoTime() - begun),
        puts.getValueAtPercentile(50) / 1e3,
        puts.getValueAtPercentile(99) / 1e3,
        (cpuNanos(serverPids) - cpuBefore) / 1e3 / Math.max(1, puts.getTotalCount()),
        errors.get());
  }

  private static long cpuNanos(String pids) {
    return Arrays.stream(pids.split("\\s+"))
        .filter(pid -> !pid.isEmpty())
        .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
        .mapToLong(server -> server.info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  private static long millis(String seconds) {
    return Duration.parse("PT" + seconds).toMillis();
  }
}
