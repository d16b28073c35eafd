package dev.kvorum.kvnode.text;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * JSON numbers such as {@code 3600000.0} and {@code 1e3}, which programs write for whole numbers.
 */
public final class WholeNumber {
  /** Above it, the sender's floating-point number may have lost digits. */
  private static final BigDecimal EXACT_MAX = BigDecimal.valueOf((1L << 53) - 1);

  private WholeNumber() {}

  /** Empty unless the number is whole, and below 2^53 in size. */
  public static Optional<Long> ofFloat(String text) {
    try {
      BigDecimal number = new BigDecimal(text).stripTrailingZeros();
      return number.scale() <= 0 && number.abs().compareTo(EXACT_MAX) <= 0
          ? Optional.of(number.longValue())
          : Optional.empty();
    } catch (NumberFormatException | ArithmeticException hugeExponent) {
      return Optional.empty();
    }
  }
}
