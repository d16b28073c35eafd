package dev.kvorum.bench;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Adds to one counter from many threads. Fails if a call does, or if the counter isn't exact. */
public final class CounterLoad {
  private static final String KEY = "visits";

  private final AtomicLong added = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private volatile boolean isOver;

  private CounterLoad() {}

  /** The arguments are the number of threads, and a file whose appearance ends the load. */
  public static void main(String[] args) throws InterruptedException {
    var load = new CounterLoad();
    long counter;
    try (Kvorum kvorum = Kvorum.fromEnvironment()) {
      Keyspace keyspace = kvorum.keyspace("default");
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < Integer.parseInt(args[0]); i++) {
        threads.add(new Thread(() -> load.addUntilOver(keyspace)));
      }
      threads.forEach(Thread::start);
      while (!Files.exists(Path.of(args[1]))) {
        Thread.sleep(100);
      }
      load.isOver = true;
      for (Thread thread : threads) {
        thread.join();
      }
      counter = keyspace.get(KEY).orElseThrow().number();
    }
    System.out.printf(
        "%d adds returned, %d failed, the slowest took %d ms; the counter is %d%n",
        load.added.get(),
        load.failed.get(),
        TimeUnit.NANOSECONDS.toMillis(load.slowestNanos.get()),
        counter);
    System.exit(load.failed.get() == 0 && counter == load.added.get() ? 0 : 1);
  }

  private void addUntilOver(Keyspace keyspace) {
    while (!isOver) {
      long begun = System.nanoTime();
      try {
        keyspace.add(KEY, 1);
        added.incrementAndGet();
      } catch (KvorumException e) {
        failed.incrementAndGet();
        System.err.println(e);
      }
      slowestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
    }
  }
}
