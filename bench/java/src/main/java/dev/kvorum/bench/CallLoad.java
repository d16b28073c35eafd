package dev.kvorum.bench;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a number of calls under way for a round, and prints its figures as {@code kvload} does.
 * Each line of the input starts a round, so the JVM stays warm. A line has the flags of {@code
 * kvload} that apply, and then the keyspace. {@code -op} is {@code put}, {@code get} or {@code
 * async}, and {@code -threads} is {@code platform} or {@code virtual}.
 */
public final class CallLoad {
  private final Keyspace keyspace;
  private final Map<String, String> flags;
  private final String[] keys;
  private final byte[] value;
  private final CountDownLatch callers;
  private final Recorder latencyMicros = new Recorder(3);
  private final AtomicLong errors = new AtomicLong();
  private volatile boolean isOver;

  private CallLoad(Keyspace keyspace, Map<String, String> flags) {
    this.keyspace = keyspace;
    this.flags = flags;
    keys = new String[number("-keys", 10_000)];
    Arrays.setAll(keys, number -> String.format(Locale.ROOT, "key%08d", number));
    value = new byte[number("-value", 100)];
    Arrays.fill(value, (byte) 'x');
    callers = new CountDownLatch(number("-connections", 64));
  }

  public static void main(String[] args)
      throws IOException, InterruptedException, ReflectiveOperationException {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Kvorum kvorum = Kvorum.fromEnvironment()) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.strip().split(" +", -1);
        Map<String, String> flags = new HashMap<>();
        for (int i = 0; i + 1 < words.length; i += 2) {
          flags.put(words[i], words[i + 1]);
        }
        new CallLoad(kvorum.keyspace(words[words.length - 1]), flags).run();
      }
    }
  }

  private void run() throws InterruptedException, ReflectiveOperationException {
    for (long left = callers.getCount(); left > 0; left--) {
      switch (flags.getOrDefault("-op", "put")) {
        case "put" -> start(() -> repeat(() -> keyspace.put(someKey(), value)));
        case "get" -> start(() -> repeat(this::get));
        case "async" -> putAsync();
        default -> throw new IllegalArgumentException("-op is put, get or async");
      }
    }
    Thread.sleep(duration("-warmup", "0s").toMillis());
    String figures = measure(duration("-duration", "10s"), flags.getOrDefault("-pids", ""));
    isOver = true;
    callers.await();
    System.out.println("{" + figures + ",\"errors\":" + errors + "}");
  }

  /** Virtual threads need Java 21, and this is compiled for 17. */
  private void start(Runnable caller) throws ReflectiveOperationException {
    if ("virtual".equals(flags.get("-threads"))) {
      Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, caller);
    } else {
      new Thread(caller).start();
    }
  }

  private void repeat(Runnable call) {
    while (!isOver) {
      long begun = System.nanoTime();
      try {
        call.run();
        ended(begun, null);
      } catch (RuntimeException e) {
        ended(begun, e);
      }
    }
    callers.countDown();
  }

  private void get() {
    if (keyspace.get(someKey()).isEmpty()) {
      throw new IllegalStateException("a key is missing: fill the keyspace first");
    }
  }

  private void putAsync() {
    if (isOver) {
      callers.countDown();
      return;
    }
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

  private String measure(Duration time, String serverPids) throws InterruptedException {
    long cpuBefore = cpuNanos(serverPids);
    latencyMicros.reset();
    long begun = System.nanoTime();
    Thread.sleep(time.toMillis());
    Histogram calls = latencyMicros.getIntervalHistogram();
    long nanos = System.nanoTime() - begun;
    return String.format(
        Locale.ROOT,
        "\"perSecond\":%.1f,\"p50Ms\":%.3f,\"p99Ms\":%.3f,\"cpuMicros\":%.1f",
        calls.getTotalCount() * 1e9 / nanos,
        calls.getValueAtPercentile(50) / 1e3,
        calls.getValueAtPercentile(99) / 1e3,
        (cpuNanos(serverPids) - cpuBefore) / 1e3 / Math.max(1, calls.getTotalCount()));
  }

  /**
   * @param pids with commas between them
   */
  private static long cpuNanos(String pids) {
    return Arrays.stream(pids.split(","))
        .filter(pid -> !pid.isEmpty())
        .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
        .mapToLong(server -> server.info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  private int number(String flag, int otherwise) {
    return Integer.parseInt(flags.getOrDefault(flag, Integer.toString(otherwise)));
  }

  private Duration duration(String flag, String otherwise) {
    return Duration.parse("PT" + flags.getOrDefault(flag, otherwise));
  }
}
