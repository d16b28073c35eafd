package dev.kvorum.kvnode.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.sim.KnownSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The simulation finds each mutant with the usual seeds; no scenario is made for one. */
class MutantTest {

  /** The same as for {@link KnownSeeds}, which pass without a mutant. */
  private static final int SECONDS = Integer.getInteger("sim.seconds", KnownSeeds.SECONDS);

  private static final int SEEDS_MAX = Integer.getInteger("sim.seeds", 5000);

  private static final int EARLY_SEEDS = 1000;

  private static final String HEAD =
      "| mutant | seed | simulated s | what was found |\n| --- | --- | --- | --- |";

  /** If a mutant's known seed no longer finds it, this tries the seeds from 1 on. */
  @Test
  @Tag("slow")
  void everyMutantIsCaughtByItsKnownSeedOrAnEarlyOne() {
    System.out.println(HEAD);
    List<Mutant> escaped = escaped(List.of(Mutant.values()), MutantSeeds.read());
    if (!escaped.isEmpty()) {
      System.out.println("their known seeds don't find them; others: " + hunting(escaped));
    }
    List<Mutant> missed =
        escaped.stream()
            .filter(mutant -> !isCaught(new MutantHunt(mutant, 1, EARLY_SEEDS, SECONDS).run()))
            .toList();
    assertEquals(List.of(), missed, "mutants that no early seed has found");
  }

  /**
   * Renews the file of seeds for the mutants in {@code -Dsim.mutant=} ({@code all}, or names with
   * commas). A seed that still finds its mutant stays. The search begins at {@code -Dsim.from=}.
   */
  @Test
  @Tag("slow")
  @EnabledIfSystemProperty(named = "sim.mutant", matches = ".+")
  void everyMutantIsCaughtByOneOfManySeeds() {
    MutantSeeds known = MutantSeeds.read();
    long from = Long.getLong("sim.from", 1);
    System.out.printf("mutants: seeds from %d on%n%s%n", from, HEAD);
    List<Mutant> missed = new ArrayList<>();
    for (Mutant mutant : escaped(wanted(System.getProperty("sim.mutant")), known)) {
      var caught = new MutantHunt(mutant, from, SEEDS_MAX, SECONDS).run();
      if (isCaught(caught)) {
        known.put(mutant, caught.orElseThrow().seed());
      } else {
        missed.add(mutant);
      }
    }
    assertEquals(List.of(), missed, "mutants that no seed has found");
  }

  private static List<Mutant> escaped(List<Mutant> mutants, MutantSeeds known) {
    return mutants.parallelStream()
        .filter(mutant -> !isCaughtBySeed(mutant, known.of(mutant)))
        .toList();
  }

  /** The command that finds new seeds for mutants. */
  static String hunting(List<Mutant> mutants) {
    return "mvn -pl kvnode/core -am test -Pslow -Dtest=MutantTest -Dsim.mutant="
        + mutants.stream().map(Mutant::name).collect(Collectors.joining(","));
  }

  private static List<Mutant> wanted(String names) {
    return names.equals("all")
        ? List.of(Mutant.values())
        : Arrays.stream(names.split(",")).map(Mutant::valueOf).toList();
  }

  private static boolean isCaughtBySeed(Mutant mutant, OptionalLong seed) {
    if (seed.isEmpty()) {
      return false;
    }
    long known = seed.getAsLong();
    boolean passes = known <= KnownSeeds.COUNT && SECONDS == KnownSeeds.SECONDS;
    return isCaught(new MutantHunt(mutant, known, 1, SECONDS).with(known, passes));
  }

  private static boolean isCaught(Optional<MutantHunt.Catch> caught) {
    caught.ifPresent(each -> System.out.println(each.row()));
    return caught.isPresent();
  }
}
