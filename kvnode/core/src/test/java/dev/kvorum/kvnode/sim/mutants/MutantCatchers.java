package dev.kvorum.kvnode.sim.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The file {@code src/test/resources/sim/mutants.txt}. Each line has the name of a mutant, and
 * either a seed or a {@link DirectedTest} that catches it. The seeds are only a cache, which {@link
 * MutantTest} renews. The tests are chosen by hand.
 */
final class MutantCatchers {

  private static final Path FILE = Path.of("src/test/resources/sim/mutants.txt");

  private final Path file;
  private final Map<Mutant, String> catchers =
      new TreeMap<>(Comparator.comparingInt(List.of(Mutant.values())::indexOf));

  private MutantCatchers(Path file) {
    this.file = file;
  }

  static MutantCatchers read() {
    return read(FILE);
  }

  /** Ignores lines of mutants that no longer exist. */
  static MutantCatchers read(Path file) {
    var known = new MutantCatchers(file);
    Map<String, Mutant> mutants =
        Arrays.stream(Mutant.values()).collect(Collectors.toMap(Mutant::name, mutant -> mutant));
    try {
      for (String line : Files.readAllLines(file)) {
        String[] words = line.split(" ");
        if (mutants.containsKey(words[0]) && words.length > 1) {
          known.catchers.put(mutants.get(words[0]), words[1]);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return known;
  }

  OptionalLong seedOf(Mutant mutant) {
    String catcher = catchers.get(mutant);
    return catcher != null && isSeed(catcher)
        ? OptionalLong.of(Long.parseLong(catcher))
        : OptionalLong.empty();
  }

  Optional<DirectedTest> testOf(Mutant mutant) {
    return Optional.ofNullable(catchers.get(mutant))
        .filter(catcher -> !isSeed(catcher))
        .map(DirectedTest::parse);
  }

  private static boolean isSeed(String catcher) {
    return catcher.matches("-?\\d+");
  }

  /** The mutants that have neither a seed nor a test. */
  List<Mutant> without() {
    return Arrays.stream(Mutant.values()).filter(mutant -> !catchers.containsKey(mutant)).toList();
  }

  /** Writes the file at once, as a long hunt may be interrupted. */
  void put(Mutant mutant, long seed) {
    catchers.put(mutant, Long.toString(seed));
    try {
      Files.write(
          file,
          catchers.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
