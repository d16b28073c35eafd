package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.text.TtlText;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The parameters of an add, from the query or from a line of a batch.
 *
 * @param ttlIfNoneMillis the TTL for a key that has none
 */
record Increment(long by, long min, long max, OptionalLong ttlIfNoneMillis) {

  /** A plus that is typed into a URL arrives as a blank. */
  private static final Pattern NUMBER = Pattern.compile("[-+ ]?[0-9]+");

  /**
   * @param byName the name of the amount, which must be given
   * @param ttlIfNoneName the name of the TTL for a key that has none
   * @param texts the text that is given for a name
   * @param refusal makes the exception from a name and the rest of a sentence
   */
  static <E extends Exception> Increment parse(
      String byName,
      String ttlIfNoneName,
      Function<String, Optional<String>> texts,
      BiFunction<String, String, E> refusal)
      throws E {
    long by = number(byName, texts, refusal).orElseThrow();
    long min = number("min", texts, refusal).orElse(Long.MIN_VALUE);
    long max = number("max", texts, refusal).orElse(Long.MAX_VALUE);
    if (min > max) {
      throw refusal.apply("min", "may not be above max, but %d is above %d.".formatted(min, max));
    }
    return new Increment(by, min, max, ttlIfNone(ttlIfNoneName, texts, refusal));
  }

  private static <E extends Exception> OptionalLong ttlIfNone(
      String name, Function<String, Optional<String>> texts, BiFunction<String, String, E> refusal)
      throws E {
    Optional<String> text = texts.apply(name);
    if (text.isEmpty()) {
      return OptionalLong.empty();
    }
    if (texts.apply("ttl").isPresent()) {
      throw refusal.apply(name, "and ttl are given: give one of them.");
    }
    return text.flatMap(TtlText::parseDuration)
        .map(ttl -> OptionalLong.of(ttl.toMillis()))
        .orElseThrow(
            () ->
                refusal.apply(
                    name,
                    "takes 1s to 3650d, as 1m, not '%s'."
                        .formatted(QueryParameters.quoted(text.get()))));
  }

  Command.Add command(
      byte[] key, OptionalLong ttlMillis, Condition condition, Optional<RequestId> requestId) {
    boolean ifNone = ttlIfNoneMillis.isPresent();
    return new Command.Add(
        key, by, min, max, ifNone ? ttlIfNoneMillis : ttlMillis, ifNone, condition, requestId);
  }

  private static <E extends Exception> OptionalLong number(
      String name, Function<String, Optional<String>> texts, BiFunction<String, String, E> refusal)
      throws E {
    Optional<String> text = texts.apply(name);
    OptionalLong number = text.map(Increment::number).orElse(OptionalLong.empty());
    if (text.isPresent() && number.isEmpty()) {
      throw refusal.apply(
          name,
          "takes a whole number from %d to %d, not '%s'."
              .formatted(Long.MIN_VALUE, Long.MAX_VALUE, QueryParameters.quoted(text.get())));
    }
    return number;
  }

  /** Empty unless the text is a decimal number within 64 signed bits. */
  private static OptionalLong number(String text) {
    try {
      return NUMBER.matcher(text).matches()
          ? OptionalLong.of(Long.parseLong(text.strip()))
          : OptionalLong.empty();
    } catch (NumberFormatException tooLarge) {
      return OptionalLong.empty();
    }
  }
}
