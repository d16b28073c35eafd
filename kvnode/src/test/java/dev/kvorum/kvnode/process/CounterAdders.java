package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Threads that add 1 to one counter by blocking calls, and one that adds to it and to others by
 * asynchronous calls, so that batches form.
 */
final class CounterAdders implements AutoCloseable {
  private static final int BLOCKING_THREADS = 4;
  private static final int COUNTERS = 16;

  private final Keyspace keys;
  private final Map<String, Queue<Long>> answers = new ConcurrentHashMap<>();
  private final AtomicLong asyncRounds = new AtomicLong();
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean isOver;

  CounterAdders(Keyspace keys) {
    this.keys = keys;
    for (int i = 0; i < BLOCKING_THREADS; i++) {
      repeat(() -> note("n0", keys.add("n0", 1)));
    }
    repeat(this::addToAll);
  }

  private void repeat(Runnable step) {
    threads.add(
        CompletableFuture.runAsync(
            () -> {
              while (!isOver) {
                step.run();
              }
            },
            Thread.ofPlatform().daemon()::start));
  }

  private void addToAll() {
    IntStream.range(0, 2 * COUNTERS)
        .mapToObj(i -> "n" + i % COUNTERS)
        .map(key -> keys.async().add(key, 1).thenAccept(number -> note(key, number)))
        .toList()
        .forEach(CompletableFuture::join);
    asyncRounds.incrementAndGet();
  }

  private void note(String key, long number) {
    answers.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(number);
  }

  /** Throws what a call has thrown. */
  void awaitProgress() {
    long goal = asyncRounds.get() + 10;
    ProcessCluster.await(
        "adds succeed",
        () -> {
          threads.forEach(thread -> thread.getNow(null));
          return asyncRounds.get() >= goal;
        });
  }

  /** Each counter has gone through all numbers, and each number was the answer to one call. */
  void assertExact() {
    assertEquals(COUNTERS, answers.size());
    answers.forEach(
        (key, numbers) -> {
          assertEquals(numbers.size(), keys.get(key).orElseThrow().number(), key);
          assertEquals(
              LongStream.rangeClosed(1, numbers.size()).boxed().toList(),
              numbers.stream().sorted().toList(),
              key);
        });
  }

  @Override
  public void close() {
    isOver = true;
    threads.forEach(CompletableFuture::join);
  }
}
