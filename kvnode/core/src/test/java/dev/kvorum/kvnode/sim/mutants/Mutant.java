package dev.kvorum.kvnode.sim.mutants;

import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimFaults;
import java.util.List;
import java.util.stream.Stream;

/**
 * A fault that is put into the production code on purpose, to prove that the tests find it. Most
 * break a rule of {@code docs/internals/safety.md}.
 */
public sealed interface Mutant permits ClusterMutant, StandbyMutant {
  static Mutant[] values() {
    return Stream.<Mutant>concat(
            Stream.of(ClusterMutant.values()), Stream.of(StandbyMutant.values()))
        .toArray(Mutant[]::new);
  }

  static Mutant valueOf(String name) {
    return Stream.of(values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no mutant " + name));
  }

  String name();

  /** A scenario of the kind that uses the broken code. */
  Scenario scenario(long seed, long seconds);

  List<Mutation> mutations();

  SimFaults.Honesty disks();
}
