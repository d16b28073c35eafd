package dev.kvorum.kvnode.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutantCatchersTest {

  @TempDir private Path folder;

  @Test
  void everyMutantHasASeedOrATest() {
    List<Mutant> without = MutantCatchers.read().without();
    assertEquals(
        List.of(),
        without,
        () -> "name a test for each in mutants.txt, or find seeds: " + MutantTest.hunting(without));
  }

  @Test
  void everyNamedTestExists() {
    MutantCatchers known = MutantCatchers.read();
    List<DirectedTest> missing =
        Arrays.stream(Mutant.values())
            .flatMap(mutant -> known.testOf(mutant).stream())
            .filter(test -> !test.exists())
            .toList();
    assertEquals(List.of(), missing, "mutants.txt names tests that don't exist");
  }

  @Test
  void aNewSeedIsWrittenDownAndTheOtherSeedsAndTestsStay() throws IOException {
    Path file = folder.resolve("mutants.txt");
    Files.write(file, List.of("WAS_TAKEN_AWAY 3", "FORGETS_THE_VOTE 7", "DISKS_LIE log.ATest#b"));
    MutantCatchers known = MutantCatchers.read(file);
    assertEquals(OptionalLong.empty(), known.seedOf(ClusterMutant.SKIPS_THE_FORCE));
    assertEquals(OptionalLong.empty(), known.seedOf(ClusterMutant.DISKS_LIE));
    assertEquals(
        Optional.of(new DirectedTest("log.ATest", "b")), known.testOf(ClusterMutant.DISKS_LIE));
    known.put(ClusterMutant.SKIPS_THE_FORCE, 12);
    assertEquals(
        List.of("SKIPS_THE_FORCE 12", "FORGETS_THE_VOTE 7", "DISKS_LIE log.ATest#b"),
        Files.readAllLines(file));
    assertEquals(Mutant.values().length - 3, MutantCatchers.read(file).without().size());
  }
}
