package dev.kvorum.kvnode.sim.mutants;

import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.Simulation;
import dev.kvorum.kvnode.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Runs seeds on all cores until one finds a mutant. A seed that also fails without the mutant
 * doesn't count.
 */
final class MutantHunt {

  /** A seed that found the mutant, and the simulated seconds of all seeds up to then. */
  record Catch(Mutant mutant, long seed, double seconds, String found) {

    String row() {
      return "| `%s` | %d | %.0f | %s |".formatted(mutant, seed, seconds, found);
    }
  }

  private final Mutant mutant;
  private final long from;
  private final long seedsMax;
  private final long seconds;

  /**
   * @param from the first seed
   * @param seedsMax the number of seeds
   * @param seconds simulated for each seed
   */
  MutantHunt(Mutant mutant, long from, long seedsMax, long seconds) {
    this.mutant = mutant;
    this.from = from;
    this.seedsMax = seedsMax;
    this.seconds = seconds;
  }

  /** Empty if no seed finds the mutant. */
  Optional<Catch> run() {
    return search(simulation(), this::passesUnbroken);
  }

  /**
   * Tries one seed; empty if it doesn't find the mutant.
   *
   * @param passes whether the seed is known to pass without the mutant
   */
  Optional<Catch> with(long seed, boolean passes) {
    return simulation()
        .apply(seed)
        .filter(_ -> passes || passesUnbroken(seed))
        .map(end -> caught(seed, end));
  }

  /**
   * @param broken runs a seed with the mutant; returns the simulated nanoseconds until a failure,
   *     and the failure
   * @param passesUnbroken whether a seed passes without the mutant
   */
  Optional<Catch> search(
      LongFunction<Optional<Map.Entry<Long, String>>> broken, LongPredicate passesUnbroken) {
    var next = new AtomicLong(from);
    var found = new ConcurrentSkipListMap<Long, Map.Entry<Long, String>>();
    Callable<Void> worker =
        () -> {
          for (long seed = next.getAndIncrement();
              seed < from + seedsMax && (found.isEmpty() || seed < found.firstKey());
              seed = next.getAndIncrement()) {
            long tried = seed;
            broken
                .apply(seed)
                .filter(_ -> passesUnbroken.test(tried))
                .ifPresent(end -> found.put(tried, end));
          }
          return null;
        };
    onAllCores(worker);
    return Optional.ofNullable(found.firstEntry())
        .map(first -> caught(first.getKey(), first.getValue()));
  }

  private Catch caught(long seed, Map.Entry<Long, String> end) {
    return new Catch(mutant, seed, (seed - from) * seconds + end.getKey() / 1e9, end.getValue());
  }

  private boolean passesUnbroken(long seed) {
    try {
      Simulation.run(mutant.scenario(seed, seconds), Trace.SILENT);
      return true;
    } catch (SimFailure failure) {
      System.out.printf("seed %d fails without %s: %s%n", seed, mutant, failure.summary());
      return false;
    }
  }

  @SuppressWarnings("unchecked") // JDK types are the same in all class loaders
  private LongFunction<Optional<Map.Entry<Long, String>>> simulation() {
    try {
      var loader = new MutantLoader(mutant, MutantHunt.class.getClassLoader());
      return (LongFunction<Optional<Map.Entry<Long, String>>>)
          loader
              .loadClass(MutantRun.class.getName())
              .getMethod("of", String.class, long.class)
              .invoke(null, mutant.name(), seconds);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(mutant + " can't be run", e);
    }
  }

  private static void onAllCores(Callable<Void> worker) {
    int count = Runtime.getRuntime().availableProcessors();
    try (ExecutorService cores = Executors.newFixedThreadPool(count)) {
      List<Future<Void>> ends = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ends.add(cores.submit(worker));
      }
      for (Future<Void> end : ends) {
        end.get();
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("a seed could not be run", e);
    }
  }
}
