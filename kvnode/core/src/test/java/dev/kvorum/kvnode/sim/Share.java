package dev.kvorum.kvnode.sim;

import java.util.List;

/** One of some equal parts of the known seeds and mutants. {@code -Dsim.share=2/5} chooses it. */
record Share(int number, int count) {

  /** Everything, unless the property is set. */
  static final String CHOSEN = System.getProperty("sim.share", "1/1");

  Share {
    if (number < 1 || number > count) {
      throw new IllegalArgumentException("there is no share " + number + " of " + count);
    }
  }

  static Share parse(String text) {
    String[] parts = text.split("/");
    return new Share(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
  }

  <T> List<T> of(List<T> all) {
    return all.subList(all.size() * (number - 1) / count, all.size() * number / count);
  }
}
