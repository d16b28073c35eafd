package dev.kvorum.chaos.report;

import dev.kvorum.chaos.checker.SerializabilityChecker.Violation;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.history.TransactionCall.End;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Transactions as text, one a line. */
public final class TransactionText {

  private TransactionText() {}

  public static String of(Violation violation) {
    return """
        These transactions are not strictly serializable: %s.

        %s
        Times are nanoseconds. A transaction has read what it got, checked or was to replace; "" is a missing key.
        """
        .formatted(violation.why(), of(violation.calls()));
  }

  public static String of(List<TransactionCall> calls) {
    return calls.stream().map(TransactionText::line).collect(Collectors.joining());
  }

  private static String line(TransactionCall call) {
    return "%s %d..%s%s%s -> %s\n"
        .formatted(
            call.name(),
            call.beganAt(),
            call.end() == End.UNKNOWN ? "" : Long.toString(call.endedAt()),
            values("read", call.read()),
            values("write", call.written()),
            switch (call.end()) {
              case COMMITTED -> "committed";
              case NOT_DONE -> "not-done";
              case UNKNOWN -> "unknown";
            });
  }

  private static String values(String verb, Map<String, String> values) {
    return values.entrySet().stream()
        .map(value -> " %s %s=\"%s\"".formatted(verb, value.getKey(), value.getValue()))
        .collect(Collectors.joining());
  }
}
