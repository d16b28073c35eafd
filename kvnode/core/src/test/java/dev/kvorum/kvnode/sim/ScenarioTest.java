package dev.kvorum.kvnode.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.Checkout;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.sim.faults.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The seeds try everything together with everything else. */
class ScenarioTest {

  private static final List<Enum<?>> ALL =
      Stream.<Enum<?>[]>of(Feature.values(), Fault.values(), EngineKind.values())
          .flatMap(Stream::of)
          .toList();

  /** If a pair is missing by chance, make one of the two more likely. */
  @Test
  void eachPairOfFeaturesFaultsAndEnginesMeetsInTheKnownSeedsUnlessItIsExcluded() {
    List<Set<Enum<?>>> seeds = seedsFrom(1);
    List<String> wrong = new ArrayList<>();
    for (Enum<?> one : ALL) {
      for (Enum<?> other : ALL.subList(0, ALL.indexOf(one))) {
        boolean meet = seeds.stream().anyMatch(seed -> seed.contains(one) && seed.contains(other));
        boolean areEngines = one instanceof EngineKind && other instanceof EngineKind;
        if (meet == (areEngines || Exclusion.excludes(one, other))) {
          wrong.add(one + (meet ? " meets " : " never meets ") + other);
        }
      }
    }
    assertEquals(List.of(), wrong);
  }

  /** The seed draws only a wiped disk and the impostor, which that excludes. */
  @Test
  void aSeedThatCouldOnlyWipeOneDiskAlsoKills() {
    Scenario scenario = Scenario.of(Scenario.Kind.BACKED_UP, 72_100_165, KnownSeeds.SECONDS);
    assertEquals(Set.of(Fault.WIPED_DISK, Fault.KILL), scenario.faults());
  }

  @Test
  void usersCanReadTheReasonOfEachExclusion() throws IOException {
    for (Exclusion exclusion : Exclusion.ALL) {
      String page = Files.readString(Checkout.file("docs/" + exclusion.page()));
      assertTrue(page.replaceAll("\\s+", " ").contains(exclusion.reason()), exclusion::toString);
    }
  }

  @Test
  void theKnownSeedsHaveEverythingAboutAsOftenAsLargeOnes() {
    List<Set<Enum<?>>> known = seedsFrom(1);
    List<Set<Enum<?>>> large = seedsFrom(1L << 40);
    for (Enum<?> each : ALL) {
      long inKnown = known.stream().filter(seed -> seed.contains(each)).count();
      long inLarge = large.stream().filter(seed -> seed.contains(each)).count();
      assertEquals(inLarge, inKnown, 4 * Math.sqrt(inKnown + inLarge), each::toString);
    }
  }

  private static List<Set<Enum<?>>> seedsFrom(long first) {
    return Stream.of(Scenario.Kind.values())
        .flatMap(
            kind ->
                LongStream.range(first, first + KnownSeeds.COUNT)
                    .mapToObj(seed -> Scenario.of(kind, seed, KnownSeeds.SECONDS)))
        .map(ScenarioTest::contents)
        .toList();
  }

  private static Set<Enum<?>> contents(Scenario scenario) {
    Set<Enum<?>> all = new HashSet<>(scenario.features());
    all.addAll(scenario.faults());
    all.add(scenario.shape().engine());
    return all;
  }
}
