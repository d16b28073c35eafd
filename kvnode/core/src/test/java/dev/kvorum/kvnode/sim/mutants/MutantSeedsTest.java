package dev.kvorum.kvnode.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutantSeedsTest {

  @TempDir private Path folder;

  @Test
  void everyMutantHasAKnownSeed() {
    List<Mutant> without = MutantSeeds.read().without();
    assertEquals(List.of(), without, () -> "find a seed for each: " + MutantTest.hunting(without));
  }

  @Test
  void aSeedThatWasFoundIsWrittenDownAndNoOtherIsLost() throws IOException {
    Path file = folder.resolve("mutants.txt");
    Files.write(file, List.of("WAS_TAKEN_AWAY 3", "FORGETS_THE_VOTE 7"));
    MutantSeeds seeds = MutantSeeds.read(file);
    assertEquals(OptionalLong.empty(), seeds.of(Mutant.SKIPS_THE_FORCE));
    seeds.put(Mutant.SKIPS_THE_FORCE, 12);
    assertEquals(List.of("SKIPS_THE_FORCE 12", "FORGETS_THE_VOTE 7"), Files.readAllLines(file));
    assertEquals(
        Arrays.asList(Mutant.values()).size() - 2, MutantSeeds.read(file).without().size());
  }
}
