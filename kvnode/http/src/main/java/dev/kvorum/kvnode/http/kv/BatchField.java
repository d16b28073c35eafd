package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.text.NameSuggestion;
import dev.kvorum.kvnode.text.WholeNumber;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The members that lines of a batch may have. */
enum BatchField {
  OP("op"),
  KEY("key"),
  KEY64("key64"),
  VALUE("value"),
  VALUE64("value64"),
  IF_MATCH("ifMatch"),
  IF_NONE_MATCH("ifNoneMatch"),
  IF_DEADLINE("ifDeadline"),
  /** Ignored: lines of a range have it. */
  ETAG("etag"),
  TTL("ttl"),
  TTL_MS("ttlMs"),
  TTL_IF_NONE("ttlIfNone"),
  BY("by"),
  MIN("min"),
  MAX("max");

  private static final Map<String, BatchField> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(BatchField::slug, Function.identity()));

  private static final BatchField[] ALL = values();

  private final String slug;

  private final byte[] slugBytes;

  BatchField(String slug) {
    this.slug = slug;
    slugBytes = slug.getBytes(StandardCharsets.US_ASCII);
  }

  /** The name in JSON. */
  String slug() {
    return slug;
  }

  /**
   * Reads the next value; empty if it has the wrong type. The numbers of an add may be strings,
   * since JavaScript rounds large numbers.
   */
  Optional<String> read(JsonParser json) throws IOException {
    if (json.nextToken() == JsonToken.VALUE_STRING) {
      return takesString() ? Optional.of(json.getText()) : Optional.empty();
    }
    if (isNumber() && json.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
      return WholeNumber.ofFloat(json.getText()).map(Object::toString);
    }
    return isNumber() && json.hasToken(JsonToken.VALUE_NUMBER_INT)
        ? Optional.of(json.getText())
        : Optional.empty();
  }

  String form() {
    return isNumber() ? "a whole number" : "a string";
  }

  private boolean takesString() {
    return this != TTL_MS;
  }

  private boolean isNumber() {
    return this == TTL_MS || this == BY || this == MIN || this == MAX;
  }

  /** The member whose name these bytes are, if its value may be a string. */
  static Optional<BatchField> takingString(byte[] bytes, int from, int to) {
    for (BatchField member : ALL) {
      byte[] name = member.slugBytes;
      if (name.length == to - from && Arrays.equals(name, 0, name.length, bytes, from, to)) {
        return member.takesString() ? Optional.of(member) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** For a name that is known. */
  static BatchField of(String name) {
    return Objects.requireNonNull(BY_NAME.get(name));
  }

  static BatchField named(String name) throws BatchParser.BadLine {
    BatchField member = BY_NAME.get(name);
    if (member != null) {
      return member;
    }
    if (name.equals("cursor")) {
      throw new BatchParser.BadLine(
          "It is the end of a range that has more keys: fetch them with this cursor, and leave the"
              + " line out.");
    }
    String quoted = QueryParameters.quoted(name);
    throw new BatchParser.BadLine(
        "'"
            + quoted
            + "' is not known here"
            + NameSuggestion.closest(quoted, BY_NAME.keySet())
                .map(near -> "; did you mean '" + near + "'?")
                .orElse(".")
            + " Known ones: "
            + String.join(", ", new TreeSet<>(BY_NAME.keySet()))
            + ".");
  }
}
