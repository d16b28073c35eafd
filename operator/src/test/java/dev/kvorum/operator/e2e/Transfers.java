package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.OutcomeUnknownException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * An application with one Java client, whose workers move money between accounts. Each transfer
 * also counts itself in a key, in the same transaction.
 */
final class Transfers implements AutoCloseable {
  private static final int WORKERS = 3;
  private static final String[] ACCOUNTS = names("account/", 8);
  private static final String[] COUNTERS = names("counter/", WORKERS);
  private static final Duration REST = Duration.ofMillis(50);
  private static final int PROOF_OF_PROGRESS = 20;

  private final Kvorum client;
  private final Keyspace keys;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong slowestMillis = new AtomicLong();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private List<? extends Future<?>> workers = List.of();
  private volatile boolean goesOn;

  Transfers(URI address) {
    client = Kvorum.builder().endpoints(address.toString()).timeout(Duration.ofMinutes(1)).build();
    keys = client.keyspace("default");
  }

  /** Says why no node serves the keyspace at this address yet. */
  static Optional<String> obstacleAt(URI address) {
    try {
      var request =
          (HttpURLConnection) address.resolve("/health/keyspaces/default").toURL().openConnection();
      return Optional.of(request.getResponseCode())
          .filter(status -> status != HttpURLConnection.HTTP_OK)
          .map(status -> "HTTP " + status);
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
  }

  private static String[] names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(each -> prefix + each).toArray(String[]::new);
  }

  void start() {
    goesOn = true;
    workers =
        List.of(COUNTERS).stream().map(counter -> threads.submit(() -> work(counter))).toList();
    awaitProgress();
  }

  private void work(String counter) {
    while (goesOn) {
      long begun = System.nanoTime();
      try {
        transfer(ThreadLocalRandom.current().nextInt(ACCOUNTS.length - 1), counter);
        acknowledged.incrementAndGet();
      } catch (NotDoneException | OutcomeUnknownException e) {
        failures.add(e.toString());
      }
      slowestMillis.accumulateAndGet(
          Duration.ofNanos(System.nanoTime() - begun).toMillis(), Math::max);
      LockSupport.parkNanos(REST.toNanos());
    }
  }

  private void transfer(int from, String counter) {
    keys.transact(
        tx -> {
          tx.put(ACCOUNTS[from], Long.toString(number(tx.get(ACCOUNTS[from])) - 3));
          tx.put(ACCOUNTS[from + 1], Long.toString(number(tx.get(ACCOUNTS[from + 1])) + 3));
          tx.put(counter, Long.toString(number(tx.get(counter)) + 1));
          return true;
        });
  }

  /** Waits for some more transfers. Fails if a worker has ended. */
  void awaitProgress() {
    long goal = acknowledged.get() + PROOF_OF_PROGRESS;
    Await.until(
        "transfers go on",
        Await.LONG,
        () -> {
          workers.stream().filter(Future::isDone).forEach(Transfers::checkEnd);
          return Optional.of(acknowledged.get()).filter(now -> now < goal).map(String::valueOf);
        });
  }

  /**
   * Stops the workers, checks the sum of the accounts, and returns how many transfers are stored.
   */
  long stopAndCount() {
    goesOn = false;
    Await.until(
        "the workers end",
        Await.LONG,
        () -> workers.stream().filter(each -> !each.isDone()).findAny().map(_ -> "one runs"));
    workers.forEach(Transfers::checkEnd);
    assertEquals(0, sum(ACCOUNTS), "the sum of the accounts");
    return sum(COUNTERS);
  }

  private static void checkEnd(Future<?> worker) {
    if (worker.state() == Future.State.FAILED) {
      throw new AssertionError("a worker has failed", worker.exceptionNow());
    }
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /** Of the transfers since the last call. */
  long takeSlowestMillis() {
    return slowestMillis.getAndSet(0);
  }

  private long sum(String[] names) {
    return keys.getAtomic(names).stream().mapToLong(Transfers::number).sum();
  }

  private static long number(Optional<Entry> entry) {
    return entry.map(found -> Long.parseLong(found.text())).orElse(0L);
  }

  @Override
  public void close() {
    goesOn = false;
    threads.shutdownNow();
    client.close();
  }
}
