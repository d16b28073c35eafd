package dev.kvorum.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * An application that runs across a planned switch. {@code .ci/switch --help} says what it checks.
 */
public final class SwitchLoad {
  private static final String COUNTER = "java/counter";
  private static final String LOCK = "java/lock";
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration WAIT = Duration.ofMinutes(10);

  private SwitchLoad() {}

  public static void main(String[] args) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Kvorum client = Kvorum.fromEnvironment();
        Kvorum idleClient = Kvorum.fromEnvironment()) {
      run(client.keyspace("orders"), idleClient.keyspace("orders"), threads);
    } finally {
      threads.shutdownNow();
    }
  }

  private static void run(Keyspace orders, Keyspace idle, ExecutorService threads)
      throws Exception {
    sumOf(threads, 32, () -> idle.scan(Range.prefix("java/")).count());
    var fromStart = new Lists();
    var fromNow = new Lists();
    orders.watch(COUNTER, From.START, fromStart);
    orders.watch(COUNTER, From.NOW, fromNow);

    Lock lock = orders.lock(LOCK, TTL, WAIT);
    Future<Lock> waiter = threads.submit(() -> orders.lock(LOCK, TTL, WAIT));
    long adds = sumOf(threads, 4, () -> addUntilStopped(orders));
    orders.atomic().holding(lock).add("java/twin", 1).commit();
    require(true, lock.release());
    require(true, waiter.get().token().compareTo(lock.token()) > 0);
    require(true, waiter.get().release());

    require(adds + 1, idle.add(COUNTER, 1));
    require("history-gone", fromNow.end.get());
    orders.delete(COUNTER);
    require("deleted after 2 lists", fromStart.end.get());
  }

  private static long sumOf(ExecutorService threads, int copies, Callable<Long> task)
      throws Exception {
    long sum = 0;
    for (Future<Long> each : threads.invokeAll(Collections.nCopies(copies, task))) {
      sum += each.get();
    }
    return sum;
  }

  private static long addUntilStopped(Keyspace orders) throws InterruptedException {
    long adds = 0;
    while (!Files.exists(Path.of(System.getenv("STOP_FILE")))) {
      orders.add(COUNTER, 1);
      orders.atomic().add(COUNTER, 1).add("java/twin", 1).commit();
      adds += 2;
      Thread.sleep(50);
    }
    return adds;
  }

  private static void require(Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("found %s, not %s".formatted(found, expected));
    }
  }

  /** Counts the lists of a watch until the first deletion or its end. */
  private static final class Lists implements WatchListener {
    final CompletableFuture<String> end = new CompletableFuture<>();
    private int lists;

    @Override
    public void onChange(Change change) {
      if (change.entry().isEmpty()) {
        end.complete("deleted after " + lists + " lists");
      }
    }

    @Override
    public void onListed() {
      lists++;
    }

    @Override
    public void onError(Throwable cause) {
      end.complete(
          cause instanceof KvorumException failure
              ? failure.problem().map(Problem::type).orElse(cause.toString())
              : cause.toString());
    }
  }
}
