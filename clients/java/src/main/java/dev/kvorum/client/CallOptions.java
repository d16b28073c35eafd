package dev.kvorum.client;

import dev.kvorum.client.Option.Kind;
import dev.kvorum.client.call.ExchangeListener;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The options of one call, checked. */
final class CallOptions {
  static final CallOptions NONE = new CallOptions(List.of());

  static final List<Kind> OF_READ =
      List.of(Kind.TIMEOUT, Kind.CONSISTENCY, Kind.MAX_STALENESS, Kind.R, Kind.EXPLAIN);

  /** Those that a line of a batch has as members. */
  static final List<Kind> OF_LINE = List.of(Kind.TTL, Kind.TTL_IF_NONE, Kind.MIN, Kind.MAX);

  static final Duration TTL_MIN = Duration.ofSeconds(1);
  static final Duration TTL_MAX = Duration.ofDays(3650);

  private final List<Option> options;

  private CallOptions(List<Option> options) {
    this.options = options;
  }

  static CallOptions of(String call, List<Kind> allowed, Option... given) {
    if (given.length == 0) {
      return NONE;
    }
    var options = new CallOptions(List.of(given));
    for (Option option : given) {
      if (!allowed.contains(option.kind)) {
        throw new IllegalArgumentException(name(option) + " is no option of " + call);
      }
    }
    for (int i = 0; i < given.length; i++) {
      for (int earlier = 0; earlier < i; earlier++) {
        if (given[earlier].kind == given[i].kind) {
          throw new IllegalArgumentException(call + " has the option " + name(given[i]) + " twice");
        }
      }
    }
    return options;
  }

  private static String name(Option option) {
    return "'" + option.kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + "'";
  }

  List<Option> all() {
    return options;
  }

  private Optional<Option> find(Kind kind) {
    for (Option option : options) {
      if (option.kind == kind) {
        return Optional.of(option);
      }
    }
    return Optional.empty();
  }

  boolean has(Kind kind) {
    return find(kind).isPresent();
  }

  boolean keepsTtl() {
    return options.contains(Option.keepTtl());
  }

  boolean setsTtl() {
    return has(Kind.TTL) && !keepsTtl();
  }

  private long number(Kind kind, long otherwise) {
    Optional<Option> option = find(kind);
    return option.isPresent() ? option.get().number : otherwise;
  }

  long timeoutNanos(Duration otherwise) {
    return number(Kind.TIMEOUT, otherwise.toNanos());
  }

  long waitNanos() {
    return number(Kind.WAIT, 0);
  }

  Optional<ExchangeListener> listener() {
    Optional<Option> option = find(Kind.EXPLAIN);
    return option.isPresent() ? option.get().listener : Optional.empty();
  }

  boolean allowsStaleRead() {
    Optional<Option> consistency = find(Kind.CONSISTENCY);
    return consistency.isPresent() && consistency.get().text.equals("stale");
  }

  /** For a write that may have a writer. */
  Repetition repetition() {
    if (has(Kind.IDEMPOTENCY_KEY)) {
      return Repetition.ALWAYS;
    }
    return has(Kind.AT_LEAST_ONCE) ? Repetition.AT_LEAST_ONCE : Repetition.WRITER;
  }

  /** Whether a bulk batch can carry them, and a node will accept their values. */
  boolean fitsBulkLine() {
    for (Option option : options) {
      boolean fits =
          switch (option.kind) {
            case TIMEOUT, AT_LEAST_ONCE, MAX -> true;
            case MIN -> option.number <= number(Kind.MAX, Long.MAX_VALUE);
            case TTL, TTL_IF_NONE ->
                option.text.equals("none")
                    || option.equals(Option.keepTtl())
                    || (option.number >= TTL_MIN.toMillis() && option.number <= TTL_MAX.toMillis());
            case TIME_LEFT, CONSISTENCY, MAX_STALENESS, R, W, EXPLAIN, WAIT, IDEMPOTENCY_KEY ->
                false;
          };
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  Request addTo(Request plain) {
    Request request = plain;
    for (Option option : options) {
      if (option.kind == Kind.IDEMPOTENCY_KEY) {
        request = request.with("Idempotency-Key", option.text);
      } else if (!option.kind.parameter.isEmpty()) {
        request = request.withParameter(option.kind.parameter + "=" + option.text);
      }
    }
    return request;
  }
}
