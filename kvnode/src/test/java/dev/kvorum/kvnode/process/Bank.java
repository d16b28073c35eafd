package dev.kvorum.kvnode.process;

import static dev.kvorum.client.Option.min;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.AtomicResult;
import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Threads that move money among a few accounts, by adds and by {@code transact} in turn. */
final class Bank implements AutoCloseable {
  static final String PREFIX = "accounts/";
  static final long TOTAL = 800;

  private static final int ACCOUNTS = 8;
  private static final int THREADS = 16;

  private final Keyspace keys;
  private final AtomicLongArray expected = new AtomicLongArray(ACCOUNTS);
  private final AtomicLong rounds = new AtomicLong();
  private final List<CompletableFuture<Void>> threads = new ArrayList<>();
  private volatile boolean isOver;

  private interface Transfer {
    /** Returns false if the money is not there. */
    boolean run(String from, String to, long amount);
  }

  Bank(Keyspace keys) {
    this.keys = keys;
    for (int i = 0; i < ACCOUNTS; i++) {
      expected.set(i, keys.add(account(i), TOTAL / ACCOUNTS));
    }
    for (int i = 0; i < THREADS; i++) {
      threads.add(CompletableFuture.runAsync(this::work, Thread.ofPlatform().daemon()::start));
    }
  }

  static String account(int number) {
    return PREFIX + number;
  }

  /** Of a snapshot. */
  static long total(Keyspace keys) {
    return keys.scan(Range.prefix(PREFIX).snapshot()).mapToLong(Entry::number).sum();
  }

  private void work() {
    while (!isOver) {
      move(this::byAdds);
      move(this::byFunction);
      rounds.incrementAndGet();
    }
  }

  private void move(Transfer transfer) {
    var random = ThreadLocalRandom.current();
    int from = random.nextInt(ACCOUNTS);
    int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    long amount = random.nextLong(1, 30);
    if (transfer.run(account(from), account(to), amount)) {
      expected.addAndGet(from, -amount);
      expected.addAndGet(to, amount);
    }
  }

  private boolean byAdds(String from, String to, long amount) {
    AtomicResult result = keys.atomic().add(from, -amount, min(0)).add(to, amount).tryCommit();
    if (result instanceof AtomicResult.Aborted aborted) {
      assertEquals("out-of-range", aborted.problem().type());
    }
    return result.isCommitted();
  }

  private boolean byFunction(String from, String to, long amount) {
    return keys.transact(
        tx -> {
          long left = tx.get(from).orElseThrow().number() - amount;
          if (left < 0) {
            return false;
          }
          tx.put(from, Long.toString(left));
          tx.put(to, Long.toString(tx.get(to).orElseThrow().number() + amount));
          return true;
        });
  }

  /** Throws what a call has thrown. */
  void awaitProgress() {
    long goal = rounds.get() + THREADS;
    ProcessCluster.await(
        "transfers succeed",
        () -> {
          threads.forEach(thread -> thread.getNow(null));
          return rounds.get() >= goal;
        });
  }

  /** After the end: each transfer was applied once, if its call has said so. */
  void assertExact() {
    assertEquals(
        IntStream.range(0, ACCOUNTS).mapToObj(expected::get).toList(),
        keys.scan(Range.prefix(PREFIX)).map(Entry::number).toList());
  }

  @Override
  public void close() {
    isOver = true;
    threads.forEach(CompletableFuture::join);
  }
}
