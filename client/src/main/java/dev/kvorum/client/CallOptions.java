package dev.kvorum.client;

import dev.kvorum.client.Option.Kind;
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
      List.of(Kind.TIMEOUT, Kind.CONSISTENCY, Kind.MAX_STALENESS, Kind.R);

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

  Optional<String> text(Kind kind) {
    for (Option option : options) {
      if (option.kind == kind) {
        return Optional.of(option.text);
      }
    }
    return Optional.empty();
  }

  boolean has(Kind kind) {
    return text(kind).isPresent();
  }

  long timeoutNanos(Duration otherwise) {
    Optional<String> nanos = text(Kind.TIMEOUT);
    return nanos.isPresent() ? Long.parseLong(nanos.get()) : otherwise.toNanos();
  }

  /** For a write that may have a writer. */
  Repetition repetition() {
    if (has(Kind.IDEMPOTENCY_KEY)) {
      return Repetition.ALWAYS;
    }
    if (has(Kind.KEY_WITHOUT_WRITER)) {
      return Repetition.WRITER_OR_KEY;
    }
    return has(Kind.AT_LEAST_ONCE) ? Repetition.AT_LEAST_ONCE : Repetition.WRITER;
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
