package dev.kvorum.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Runs a bank and a counter while {@code .ci/clients faults} disturbs the nodes. Both must be
 * exact. The {@link JoinedLoad} runs beside them, with the same client.
 */
public final class BankLoad {
  private static final int WORKERS = 4;
  private static final String[] ACCOUNTS =
      IntStream.range(0, 8).mapToObj(i -> "java/account/" + i).toArray(String[]::new);
  private static final String COUNTER = "java/counter";

  private final Keyspace keys;
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  private BankLoad(Keyspace keys) {
    this.keys = keys;
  }

  public static void main(String[] args) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Kvorum kvorum =
        Kvorum.builder().environment(System.getenv()).timeout(Duration.ofMinutes(1)).build()) {
      var bank = new BankLoad(kvorum.keyspace("default"));
      var joined = new JoinedLoad(bank.keys, "java/joined/");
      List<Callable<Object>> workers =
          new ArrayList<>(Collections.nCopies(WORKERS, Executors.callable(bank::work)));
      IntStream.range(0, JoinedLoad.WORKERS).forEach(i -> workers.add(() -> runRounds(joined, i)));
      for (Future<Object> worker : threads.invokeAll(workers)) {
        worker.get();
      }
      bank.acknowledged.forEach((key, sum) -> require(key, sum, number(bank.keys.get(key))));
      joined.check();
    } finally {
      threads.shutdownNow();
    }
  }

  private static boolean goesOn() {
    return !Files.exists(Path.of(System.getenv("STOP_FILE")));
  }

  /** Returns the number of rounds. */
  private static long runRounds(JoinedLoad joined, int worker) throws Exception {
    long rounds = 0;
    while (goesOn()) {
      joined.round(worker, ++rounds);
    }
    return rounds;
  }

  private void work() {
    while (goesOn()) {
      int first = ThreadLocalRandom.current().nextInt(ACCOUNTS.length - 1);
      Map<String, Long> transfer = Map.of(ACCOUNTS[first], -3L, ACCOUNTS[first + 1], 3L);
      keys.transact(
          tx -> {
            transfer.forEach((key, by) -> tx.put(key, Long.toString(number(tx.get(key)) + by)));
            return true;
          });
      transfer.forEach((key, by) -> acknowledged.merge(key, by, Long::sum));
      keys.add(COUNTER, 1);
      acknowledged.merge(COUNTER, 1L, Long::sum);
      require("the total", 0, keys.getAtomic(ACCOUNTS).stream().mapToLong(BankLoad::number).sum());
    }
  }

  private static long number(Optional<Entry> entry) {
    return entry.map(found -> Long.parseLong(found.text())).orElse(0L);
  }

  private static void require(String name, long expected, long found) {
    if (found != expected) {
      throw new AssertionError("%s is %d, not %d".formatted(name, found, expected));
    }
  }
}
