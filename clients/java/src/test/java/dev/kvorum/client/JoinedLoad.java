package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The part of {@link BankLoad} whose calls the client joins. Some calls have short timeouts or are
 * cancelled. Each outcome must still be true, and the other calls must all succeed.
 */
final class JoinedLoad {
  static final int WORKERS = 12;

  private final Keyspace keys;
  private final String prefix;

  /** For each key that only one round uses, the values that it may have in the end. */
  private final Map<String, Set<Optional<String>>> allowed = new ConcurrentHashMap<>();

  /** The latest acknowledged version of each worker's register. */
  private final Map<String, Version> registers = new ConcurrentHashMap<>();

  private final Set<Long> sums = ConcurrentHashMap.newKeySet();
  private final AtomicLong unknownAdds = new AtomicLong();

  /** Without a result, the call has failed. */
  private record Outcome<T>(Optional<T> result, boolean isUnknown) {
    /** What a key may hold after a write that changes it from one value to another. */
    Set<Optional<String>> leaves(Optional<String> before, Optional<String> after) {
      return isUnknown ? Set.of(before, after) : Set.of(result.isPresent() ? after : before);
    }
  }

  JoinedLoad(Keyspace keys, String prefix) {
    this.keys = keys;
    this.prefix = prefix;
  }

  void round(int worker, long number) throws Exception {
    putAndDelete(prefix + "put/" + worker + "/" + number);
    addOnce(prefix + "add/" + worker + "/" + number, number * WORKERS + worker);
    writeRegister(prefix + "register/" + worker);
    readRegister(prefix + "register/" + random(WORKERS));
    addToSharedCounter();
  }

  private void putAndDelete(String key) throws Exception {
    byte[] buffer = key.getBytes(StandardCharsets.UTF_8);
    Outcome<WriteResult> put =
        call(
            options -> keys.putIf(key, buffer, Condition.absent(), options),
            options -> keys.async().putIf(key, buffer, Condition.absent(), options));
    Arrays.fill(buffer, (byte) '!'); // a cancelled put may still be sent
    put.result().ifPresent(result -> require(result.isWritten(), key + " was put twice"));
    allowed.put(key, put.leaves(Optional.empty(), Optional.of(key)));
    if (put.result().isPresent() && random(2) == 0) {
      Outcome<Boolean> delete =
          call(options -> keys.delete(key, options), options -> keys.async().delete(key, options));
      require(delete.result().orElse(true), "the delete of " + key + " has found no key");
      allowed.put(key, delete.leaves(Optional.of(key), Optional.empty()));
    }
  }

  private void addOnce(String key, long by) throws Exception {
    Outcome<Long> add =
        call(options -> keys.add(key, by, options), options -> keys.async().add(key, by, options));
    require(add.result().orElse(by) == by, "the first add to " + key + " has ended as " + add);
    allowed.put(key, add.leaves(Optional.empty(), Optional.of(Long.toString(by))));
  }

  private void writeRegister(String key) throws Exception {
    Outcome<Version> put =
        call(
            options -> keys.put(key, key, options), options -> keys.async().put(key, key, options));
    if (put.result().isPresent()) {
      Version before = registers.put(key, put.result().get());
      require(
          before == null || before.compareTo(put.result().get()) < 0,
          "a put of %s has ended as %s after version %s".formatted(key, put, before));
    }
  }

  private void readRegister(String key) throws Exception {
    Version acknowledged = registers.get(key);
    Outcome<Optional<Entry>> get =
        call(options -> keys.get(key, options), options -> keys.async().get(key, options));
    if (acknowledged != null && get.result().isPresent()) {
      Optional<Entry> own = get.result().get().filter(entry -> entry.text().equals(key));
      require(
          own.isPresent() && own.get().version().compareTo(acknowledged) >= 0,
          "a get of %s has ended as %s after version %s".formatted(key, get, acknowledged));
    }
  }

  /** It blocks, as an asynchronous add would fail behind another one with an unknown outcome. */
  private void addToSharedCounter() throws Exception {
    Outcome<Long> add = callBlocking(options -> keys.add(prefix + "counter", 1, options));
    add.result().ifPresent(sum -> require(sums.add(sum), "two adds have got the sum " + sum));
    unknownAdds.addAndGet(add.isUnknown() ? 1 : 0);
  }

  /** Compares the store with the outcomes of all rounds. */
  void check() {
    Map<String, String> found =
        keys.scan(Range.prefix(prefix)).collect(Collectors.toMap(Entry::key, Entry::text));
    allowed.forEach(
        (key, values) ->
            require(
                values.contains(Optional.ofNullable(found.get(key))),
                "%s has %s, and not one of %s".formatted(key, found.get(key), values)));
    long counter = Long.parseLong(found.get(prefix + "counter"));
    require(
        sums.size() <= counter && counter <= sums.size() + unknownAdds.get(),
        "the counter is %d after %d acknowledged and %s unknown adds"
            .formatted(counter, sums.size(), unknownAdds));
  }

  private static <T> Outcome<T> call(
      Function<Option[], T> blocking, Function<Option[], CompletableFuture<T>> async)
      throws Exception {
    if (random(2) == 0) {
      return callBlocking(blocking);
    }
    if (random(8) > 0) {
      return callWithAnyTimeout(async);
    }
    CompletableFuture<T> future = async.apply(new Option[0]);
    Thread.sleep(random(20));
    return future.cancel(true)
        ? new Outcome<>(Optional.empty(), true)
        : new Outcome<>(Optional.of(future.get()), false);
  }

  private static <T> Outcome<T> callBlocking(Function<Option[], T> blocking) throws Exception {
    if (random(8) > 0) {
      return callWithAnyTimeout(
          options -> CompletableFuture.supplyAsync(() -> blocking.apply(options), Runnable::run));
    }
    var task = new FutureTask<>(() -> blocking.apply(new Option[0]));
    var thread = new Thread(task);
    thread.start();
    thread.join(1 + random(20));
    thread.interrupt();
    return outcomeOfLimited(task);
  }

  private static <T> Outcome<T> callWithAnyTimeout(Function<Option[], CompletableFuture<T>> call)
      throws Exception {
    if (random(8) > 0) {
      return new Outcome<>(Optional.of(call.apply(new Option[0]).get()), false);
    }
    Duration timeout = Duration.ofMillis(1 + random(1 << random(11)));
    return outcomeOfLimited(call.apply(new Option[] {Option.timeout(timeout)}));
  }

  /** A call with a limit may fail, but no node has a reason to reject it. */
  private static <T> Outcome<T> outcomeOfLimited(Future<T> call) throws Exception {
    try {
      return new Outcome<>(Optional.of(call.get()), false);
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof KvorumException cause
          && cause.problem().filter(problem -> problem.status() < 429).isEmpty()) {
        return new Outcome<>(Optional.empty(), cause instanceof OutcomeUnknownException);
      }
      throw failed;
    }
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
