package dev.kvorum.kvnode.sim.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The file {@code src/test/resources/sim/mutants.txt}: for each mutant a line with its name and a
 * seed that finds it. It is only a cache, which {@link MutantTest} renews.
 */
final class MutantSeeds {

  private static final Path FILE = Path.of("src/test/resources/sim/mutants.txt");

  private final Path file;
  private final Map<Mutant, Long> seeds = new EnumMap<>(Mutant.class);

  private MutantSeeds(Path file) {
    this.file = file;
  }

  static MutantSeeds read() {
    return read(FILE);
  }

  /** Ignores lines of mutants that no longer exist. */
  static MutantSeeds read(Path file) {
    var known = new MutantSeeds(file);
    Map<String, Mutant> mutants =
        Arrays.stream(Mutant.values()).collect(Collectors.toMap(Mutant::name, mutant -> mutant));
    try {
      for (String line : Files.readAllLines(file)) {
        String[] words = line.split(" ");
        if (mutants.containsKey(words[0])) {
          known.seeds.put(mutants.get(words[0]), Long.valueOf(words[1]));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return known;
  }

  OptionalLong of(Mutant mutant) {
    Long seed = seeds.get(mutant);
    return seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
  }

  List<Mutant> without() {
    return Arrays.stream(Mutant.values()).filter(mutant -> !seeds.containsKey(mutant)).toList();
  }

  /** Writes the file at once, as a long hunt may be interrupted. */
  void put(Mutant mutant, long seed) {
    seeds.put(mutant, seed);
    try {
      Files.write(
          file,
          seeds.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
