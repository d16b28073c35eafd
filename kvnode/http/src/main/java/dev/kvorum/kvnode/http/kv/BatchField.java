package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonToken;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.text.NameSuggestion;
import java.util.Arrays;
import java.util.Map;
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
  /** Ignored: lines of a range have it. */
  ETAG("etag"),
  TTL("ttl"),
  TTL_MS("ttlMs"),
  BY("by"),
  MIN("min"),
  MAX("max");

  private static final Map<String, BatchField> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(BatchField::slug, Function.identity()));

  private final String slug;

  BatchField(String slug) {
    this.slug = slug;
  }

  /** The name in JSON. */
  String slug() {
    return slug;
  }

  /** The numbers of an add may be strings, since JavaScript rounds large numbers. */
  boolean takes(JsonToken value) {
    return value == JsonToken.VALUE_NUMBER_INT
        ? isNumber()
        : value == JsonToken.VALUE_STRING && this != TTL_MS;
  }

  String form() {
    return isNumber() ? "a whole number" : "a string";
  }

  private boolean isNumber() {
    return this == TTL_MS || this == BY || this == MIN || this == MAX;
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
