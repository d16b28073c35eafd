package dev.kvorum.kvnode.sim;

import java.util.List;
import java.util.stream.Stream;

/**
 * Some of the equal parts of the known seeds and mutants: {@code -Dsim.share=2,4/5} chooses two.
 */
public record Share(List<Integer> numbers, int count) {

  /** Everything, unless the property is set. */
  public static final String CHOSEN = System.getProperty("sim.share", "1/1");

  public Share {
    if (numbers.stream().anyMatch(number -> number < 1 || number > count)) {
      throw new IllegalArgumentException("there are no shares " + numbers + " of " + count);
    }
  }

  public static Share parse(String text) {
    String[] parts = text.split("/");
    return new Share(
        Stream.of(parts[0].split(",")).map(Integer::valueOf).toList(), Integer.parseInt(parts[1]));
  }

  public <T> List<T> of(List<T> all) {
    return numbers.stream()
        .map(number -> all.subList(all.size() * (number - 1) / count, all.size() * number / count))
        .flatMap(List::stream)
        .toList();
  }
}
