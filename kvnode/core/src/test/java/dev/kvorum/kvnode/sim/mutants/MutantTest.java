package dev.kvorum.kvnode.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.sim.KnownSeeds;
import dev.kvorum.kvnode.sim.mutants.DirectedTest.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each mutant is caught by its directed test, or else by a seed of the usual scenarios. {@code
 * -Dsim.mutant=A,B} checks only the named mutants.
 */
class MutantTest {

  /** The same as for {@link KnownSeeds}, which pass without a mutant. */
  private static final int SECONDS = Integer.getInteger("sim.seconds", KnownSeeds.SECONDS);

  /** Whether the seeds that are found are written to the file. */
  private static final boolean RENEWS = Boolean.getBoolean("sim.renew");

  private static final long FIRST_SEED = Long.getLong("sim.from", 1);
  private static final int SEEDS_MAX = Integer.getInteger("sim.seeds", 1000);

  /** Directed tests take seconds, so only one that hangs meets this limit. */
  private static final Duration TEST_LIMIT = Duration.ofMinutes(3);

  private static final ClassLoader ORIGINAL = MutantTest.class.getClassLoader();

  private final MutantCatchers known = MutantCatchers.read();

  @Test
  @Tag("slow")
  void everyDirectedTestFailsWithItsMutantAndPassesWithout() {
    System.out.println("| mutant | test | what was found |\n| --- | --- | --- |");
    List<String> problems = new ArrayList<>();
    for (Mutant mutant : wanted().toList()) {
      known
          .testOf(mutant)
          .flatMap(test -> problemOf(test, mutant))
          .ifPresent(problem -> problems.add(mutant + ": " + problem));
    }
    assertEquals(List.of(), problems);
  }

  /** If a mutant's known seed no longer finds it, this tries other seeds. */
  @Test
  @Tag("slow")
  void everyOtherMutantIsCaughtByItsKnownSeedOrAnEarlyOne() {
    System.out.println(
        "| mutant | seed | simulated s | what was found |\n| --- | --- | --- | --- |");
    List<Mutant> escaped =
        wanted()
            .parallel()
            .filter(mutant -> known.testOf(mutant).isEmpty())
            .filter(mutant -> !isCaughtBySeed(mutant, known.seedOf(mutant)))
            .toList();
    if (!escaped.isEmpty() && !RENEWS) {
      System.out.println("their known seeds don't find them; others: " + hunting(escaped));
    }
    List<Mutant> missed = new ArrayList<>();
    for (Mutant mutant : escaped) {
      var caught = new MutantHunt(mutant, FIRST_SEED, SEEDS_MAX, SECONDS).run();
      if (!isCaught(caught)) {
        missed.add(mutant);
      } else if (RENEWS) {
        known.put(mutant, caught.orElseThrow().seed());
      }
    }
    assertEquals(List.of(), missed, "no seed has found these mutants: give each a directed test");
  }

  /** The command that finds new seeds for mutants. */
  static String hunting(List<Mutant> mutants) {
    return "mvn -pl kvnode/core -am test -Pslow -Dtest=MutantTest -Dsim.renew=true -Dsim.mutant="
        + mutants.stream().map(Mutant::name).collect(Collectors.joining(","));
  }

  private static Stream<Mutant> wanted() {
    String names = System.getProperty("sim.mutant", "all");
    return names.equals("all")
        ? Arrays.stream(Mutant.values())
        : Arrays.stream(names.split(",")).map(Mutant::valueOf);
  }

  /** Empty if the test catches the mutant. */
  private static Optional<String> problemOf(DirectedTest test, Mutant mutant) {
    Result broken = test.run(new MutantLoader(mutant, ORIGINAL), TEST_LIMIT);
    if (!(broken instanceof Result.Failed(String message))) {
      return Optional.of(test + " with the mutant: " + broken);
    }
    Result unbroken = test.run(ORIGINAL, TEST_LIMIT);
    if (!(unbroken instanceof Result.Passed)) {
      return Optional.of(test + " without the mutant: " + unbroken);
    }
    System.out.printf("| `%s` | `%s` | %.120s |%n", mutant, test, message);
    return Optional.empty();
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
