package dev.kvorum.operator.api;

/** The formats of durations in resources, as regular expressions for CEL and Java. */
public final class DurationFormat {

  private static final String NUMBER = "[0-9]{1,9}([.][0-9]{1,9})?";

  /** As Go prints them: {@code 1h30m0s}, {@code 1.5s}. */
  static final String GO = "^(" + NUMBER + "(ns|us|µs|ms|s|m|h))+$";

  /** From {@code 1d} to {@code 365d}. CEL can't compare durations that are given in days. */
  static final String DAYS_OF_A_YEAR = "^([1-9][0-9]?|[12][0-9]{2}|3[0-5][0-9]|36[0-5])d$";

  public static final String GO_WITH_DAYS = "^(" + NUMBER + "(ns|us|µs|ms|s|m|h|d))+$";

  public static final String PROMETHEUS =
      "^([0-9]+y)?([0-9]+w)?([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?$";

  private DurationFormat() {}
}
