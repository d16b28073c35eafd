package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Optional;

/** A row of a file that is neither blank nor a header. */
public sealed interface Row {

  /** The line of the file in which it begins, from 1. */
  long line();

  /** A key and its value, within the limits of the store. */
  record Pair(long line, Content key, Content value, Lifetime lifetime) implements Row {

    public Pair with(Lifetime other) {
      return new Pair(line, key, value, other);
    }

    /** The same row, as one that can't be written. */
    public Malformed refused(String reason) {
      var content = new StringWriter();
      try (JsonGenerator json = JsonMember.JSON.createGenerator(content)) {
        json.writeStartObject();
        key.write(json, "key");
        value.write(json, "value");
        lifetime.write(json);
        json.writeEndObject();
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      return new Malformed(line, Optional.of(key), reason, content.toString());
    }
  }

  /**
   * A row that can't be written. The rows after it can be read.
   *
   * @param key if one can be made out
   * @param reason what is wrong, and what would be allowed
   * @param content a JSON object with its members, or with its cells by the numbers of their
   *     columns
   */
  record Malformed(long line, Optional<Content> key, String reason, String content) implements Row {

    public String place() {
      return Row.place(line, key);
    }
  }

  /** Names a row in a message. One line of JSON may hold all rows of a dump. */
  static String place(long line, Optional<Content> key) {
    return "line "
        + line
        + key.filter(known -> !known.isEmpty())
            .map(known -> ", key '" + known.shown() + "'")
            .orElse("");
  }

  /** Throws {@link IllegalArgumentException} for a pair that the store would refuse. */
  static Pair of(long line, Content key, Content value, Lifetime lifetime) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key is empty; it needs at least one byte");
    }
    if (key.exceeds(Content.KEY_BYTES_MAX)) {
      throw new IllegalArgumentException(
          "the key is too long; it may have " + Content.KEY_BYTES_MAX + " bytes");
    }
    if (value.exceeds(Content.VALUE_BYTES_MAX)) {
      throw new IllegalArgumentException(
          "the value is too large; it may have " + Content.VALUE_BYTES_MAX + " bytes");
    }
    return new Pair(line, key, value, lifetime);
  }
}
