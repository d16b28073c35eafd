package dev.kvorum.kvnode.sim.mutants;

import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.Simulation;
import dev.kvorum.kvnode.sim.Trace;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Runs a seed in the classes of a {@link MutantLoader}, which are other classes than the calling
 * test's. Returns the simulated nanoseconds until a failure, and the failure.
 */
public final class MutantRun implements LongFunction<Optional<Map.Entry<Long, String>>> {

  private final Mutant mutant;
  private final long seconds;

  private MutantRun(Mutant mutant, long seconds) {
    this.mutant = mutant;
    this.seconds = seconds;
  }

  /** {@link MutantHunt} calls it by reflection, in the loader's classes. */
  public static LongFunction<Optional<Map.Entry<Long, String>>> of(String mutant, long seconds) {
    return new MutantRun(Mutant.valueOf(mutant), seconds);
  }

  @Override
  public Optional<Map.Entry<Long, String>> apply(long seed) {
    try {
      Simulation.run(mutant.scenario(seed, seconds).onDisks(mutant.disks()), Trace.SILENT);
      return Optional.empty();
    } catch (SimFailure found) {
      return Optional.of(Map.entry(found.atNanos(), found.summary()));
    }
  }
}
