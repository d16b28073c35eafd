package dev.kvorum.kvnode.sim;

import java.util.Arrays;

/** An invariant was violated, or the run failed otherwise. */
public final class SimFailure extends AssertionError {

  private static final long serialVersionUID = 1;

  /** The length of a line in the table of mutants; the message has the whole text. */
  private static final int LINE_MAX = 120;

  private final long atNanos;

  public SimFailure(String what) {
    this(what, null);
  }

  public SimFailure(String what, Throwable cause) {
    super(what, cause);
    atNanos = 0;
  }

  private SimFailure(long atNanos, Throwable failure) {
    super("after %.3f s: %s".formatted(atNanos / 1e9, failure.getMessage()), failure);
    this.atNanos = atNanos;
  }

  /** A run failed at a simulated time. */
  static SimFailure at(long nanos, Throwable failure) {
    return new SimFailure(nanos, failure);
  }

  /** The simulated time of the failure; 0 if unknown. */
  public long atNanos() {
    return atNanos;
  }

  /** The first lines of the failure and of its root cause. */
  public String summary() {
    Throwable origin = this;
    while (origin.getCause() != null) {
      origin = origin.getCause();
    }
    return line(getCause() == null ? this : getCause())
        + (origin == this || origin == getCause() ? "" : ": " + line(origin));
  }

  private static String line(Throwable failure) {
    String words = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    return words.length() <= LINE_MAX ? words : words.substring(0, LINE_MAX) + " …";
  }

  public static void check(boolean holds, String claim, Object... numbers) {
    if (!holds) {
      throw new SimFailure(claim + " " + Arrays.toString(numbers));
    }
  }
}
