package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Judges a {@link Command.Add}. A number is stored as decimal text without a plus or leading zeros.
 */
sealed interface Addition {
  /** The length of the lowest number. */
  int TEXT_BYTES_MAX = 20;

  record Sum(long value) implements Addition {
    byte[] text() {
      return Long.toString(value).getBytes(StandardCharsets.US_ASCII);
    }
  }

  record Failed(Outcome.OfWrite outcome) implements Addition {}

  /**
   * @param live the stored value of the key, unless it is missing or has expired
   * @param nowMillis the stamp of the command's entry
   */
  static Addition of(Command.Add add, Optional<byte[]> live, long nowMillis) {
    OptionalLong number =
        live.isEmpty() ? OptionalLong.of(0) : parse(StoredValue.decode(live.get()).value());
    if (number.isEmpty()) {
      return new Failed(new Outcome.NotANumber());
    }
    long current = number.getAsLong();
    long sum = current + add.by();
    boolean overflows = add.by() >= 0 ? sum < current : sum > current;
    return overflows || sum < add.min() || sum > add.max()
        ? new Failed(
            new Outcome.OutOfRange(
                current,
                timeLeft(
                    add, live.map(StoredValue::deadlineOf).orElse(StoredValue.NEVER), nowMillis)))
        : new Sum(sum);
  }

  /** Only an add with {@code ttlIfNone} tells the time that is left. */
  static OptionalLong timeLeft(Command.Add add, long deadlineMillis, long nowMillis) {
    return add.ttlIfNone() && deadlineMillis != StoredValue.NEVER
        ? OptionalLong.of(deadlineMillis - nowMillis)
        : OptionalLong.empty();
  }

  private static OptionalLong parse(byte[] value) {
    if (value.length > TEXT_BYTES_MAX) {
      return OptionalLong.empty();
    }
    var text = new String(value, StandardCharsets.US_ASCII);
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }
}
