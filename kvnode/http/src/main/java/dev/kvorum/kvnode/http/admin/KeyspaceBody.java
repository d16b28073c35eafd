package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.http.DurationText;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.text.TtlText;
import io.helidon.webserver.http.ServerRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The settings that a request asks for a keyspace. Members that it leaves out are empty.
 *
 * <pre>{@code
 * {"shards":4,"defaultTtl":"1h","history":"1d","quotaBytes":1000000000,"engine":"rocksdb","replicationFactor":3}
 * }</pre>
 *
 * @param shards any number: the caller names the limits
 * @param defaultTtlMillis 0 for keys that live for ever
 * @param historyMillis how long changes are kept for watches; 0 for none
 */
record KeyspaceBody(
    OptionalInt shards,
    Optional<EngineKind> engine,
    OptionalInt replicationFactor,
    OptionalLong defaultTtlMillis,
    OptionalLong historyMillis,
    Optional<HistoryKeeps> historyKeeps,
    OptionalLong quotaBytes,
    Optional<KeyspaceMode> mode,
    Optional<Boolean> logWrites,
    Optional<Boolean> readOnly) {
  private static final String FORM =
      "The body is an object such as {\"shards\":4,\"defaultTtl\":\"1h\",\"quotaBytes\":0}.";
  private static final Duration HISTORY_MIN = Duration.ofMinutes(1);
  private static final Duration HISTORY_MAX = Duration.ofDays(7);

  static KeyspaceBody of(ServerRequest request) {
    return of(JsonRequestBody.read(request, AdminBodies.KeyspaceSettings.class, FORM));
  }

  /** The settings in the body of a restore. */
  static KeyspaceBody ofMember(JsonNode json) {
    for (String member : List.of("logWrites", "readOnly")) {
      if (json.has(member)) {
        throw JsonRequestBody.bad(
            "A restore takes no " + member + ": set it when the keyspace serves.");
      }
    }
    return of(JsonRequestBody.check(json, AdminBodies.KeyspaceSettings.class, FORM));
  }

  private static KeyspaceBody of(JsonNode json) {
    return new KeyspaceBody(
        integer(json, "shards"),
        engine(json.path("engine")),
        integer(json, "replicationFactor"),
        ttl(json.path("defaultTtl")),
        history(json.path("history")),
        oneOf(HistoryKeeps.values(), "historyKeeps", json.path("historyKeeps")),
        quota(json.path("quotaBytes")),
        mode(json.path("mode")),
        flag(json, "logWrites"),
        flag(json, "readOnly"));
  }

  /** Refuses a history with values in an engine that has all on the heap. */
  void checkHistoryFits(EngineKind engine) {
    if (engine == EngineKind.MEMORY && historyKeeps.equals(Optional.of(HistoryKeeps.VALUES))) {
      throw Problem.of(
              ProblemType.CHANGE_REFUSED,
              "The engine memory keeps no values in a history: ask for renewals, or use another engine.")
          .asException();
    }
  }

  /** Whether it asks for a history with more than keys. */
  boolean extendsHistory() {
    return historyKeeps.orElse(HistoryKeeps.KEYS) != HistoryKeeps.KEYS;
  }

  /** A number beyond int exceeds every limit. */
  private static OptionalInt integer(JsonNode json, String member) {
    JsonNode value = json.path(member);
    if (value.isMissingNode()) {
      return OptionalInt.empty();
    }
    if (!value.isIntegralNumber()) {
      throw JsonRequestBody.bad(member + " is a whole number. " + FORM);
    }
    return OptionalInt.of(value.canConvertToInt() ? value.intValue() : Integer.MAX_VALUE);
  }

  private static Optional<EngineKind> engine(JsonNode value) {
    return oneOf(EngineKind.values(), "engine", value);
  }

  private static Optional<KeyspaceMode> mode(JsonNode value) {
    return oneOf(KeyspaceMode.values(), "mode", value);
  }

  private static <T extends Enum<T>> Optional<T> oneOf(T[] all, String member, JsonNode value) {
    if (value.isMissingNode()) {
      return Optional.empty();
    }
    return Optional.of(
        Arrays.stream(all)
            .filter(each -> Labels.word(each).equals(value.asText().toLowerCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow(
                () ->
                    JsonRequestBody.bad(
                        member
                            + " takes "
                            + Arrays.stream(all).map(Labels::word).collect(Collectors.joining(", "))
                            + ".")));
  }

  private static OptionalLong ttl(JsonNode value) {
    if (value.isMissingNode()) {
      return OptionalLong.empty();
    }
    return value.asText().equals("0s")
        ? OptionalLong.of(0)
        : TtlText.parse(value.asText())
            .orElseThrow(() -> JsonRequestBody.bad("defaultTtl takes " + TtlText.FORM + "."));
  }

  private static OptionalLong history(JsonNode value) {
    if (value.isMissingNode()) {
      return OptionalLong.empty();
    }
    if (value.asText().equals("none")) {
      return OptionalLong.of(0);
    }
    return DurationText.parse(value.asText())
        .filter(
            history ->
                history.isZero()
                    || history.compareTo(HISTORY_MIN) >= 0 && history.compareTo(HISTORY_MAX) <= 0)
        .map(history -> OptionalLong.of(history.toMillis()))
        .orElseThrow(() -> JsonRequestBody.bad("history takes 1m to 7d, as 1h, or none."));
  }

  private static OptionalLong quota(JsonNode value) {
    if (value.isMissingNode()) {
      return OptionalLong.empty();
    }
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 0) {
      throw JsonRequestBody.bad("quotaBytes is a number of bytes, or 0 for none.");
    }
    return OptionalLong.of(value.longValue());
  }

  static Optional<Boolean> flag(JsonNode json, String member) {
    JsonNode value = json.path(member);
    if (value.isMissingNode()) {
      return Optional.empty();
    }
    if (!value.isBoolean()) {
      throw JsonRequestBody.bad(member + " is true or false.");
    }
    return Optional.of(value.booleanValue());
  }
}
