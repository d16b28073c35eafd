package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Walks through JSON objects and their members in bounded memory. Each error of the text is an
 * {@link UnreadableFileException}.
 */
final class JsonInput implements Closeable {

  /** Well above the largest value, so that one which is too large can go to the rejects. */
  private static final int STRING_CHARS_MAX = 8 * Content.VALUE_BYTES_MAX;

  /** How much a row keeps only for the rejects: of nested values, and of other members. */
  private static final int KEPT_CHARS_MAX = 2 * Content.VALUE_BYTES_MAX;

  private static final int KEPT_MEMBERS_MAX = 1000;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // they may be millions of keys
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(STRING_CHARS_MAX).build())
          .build();

  private final JsonParser parser;
  private long objectLine = 1;

  @FunctionalInterface
  private interface Step<T> {
    T run() throws IOException;
  }

  JsonInput(Reader text) throws IOException {
    parser = JSON.createParser(text);
  }

  /**
   * Enters the next object, also through arrays. Returns false at the end of the text, or of the
   * array that {@link #rowUpTo} has entered.
   */
  boolean nextObject() throws IOException {
    while (true) {
      JsonToken token = checked(parser::nextToken);
      if (token == JsonToken.START_OBJECT) {
        objectLine = line();
        return true;
      }
      if (token == null || parser.getParsingContext().inObject()) {
        return false;
      }
      if (token.isScalarValue()) {
        throw new UnreadableFileException(
            line(), "it is no object", "Write one in each line: {\"key\":\"a\",\"value\":\"x\"}");
      }
    }
  }

  /** The line in which the last object began. */
  long objectLine() {
    return objectLine;
  }

  long line() {
    return parser.currentTokenLocation().getLineNr();
  }

  /** Moves to the value of the next member. Returns false at the end of the object. */
  boolean nextMember() throws IOException {
    return checked(() -> parser.nextToken() == JsonToken.FIELD_NAME && parser.nextToken() != null);
  }

  /** Reads the member at which {@link #nextMember} has stopped. */
  JsonMember member() throws IOException {
    String name = parser.currentName();
    JsonToken type = parser.currentToken();
    return new JsonMember(
        name, type, checked(type.isStructStart() ? this::nested : parser::getText));
  }

  /**
   * Reads the rest of the object.
   *
   * @param needed members that are kept however large the object is
   */
  JsonRow row(Set<String> needed) throws IOException {
    return rowUpTo(Optional.empty(), needed);
  }

  /** Like {@link #row}, but stops inside an array of this name: see {@link #isInArray}. */
  JsonRow rowUpTo(Optional<String> array, Set<String> needed) throws IOException {
    List<JsonMember> members = new ArrayList<>();
    long chars = 0;
    while (nextMember()) {
      String name = parser.currentName();
      if (isInArray() && array.equals(Optional.of(name))) {
        break;
      }
      boolean fits = chars < KEPT_CHARS_MAX && members.size() < KEPT_MEMBERS_MAX;
      if (fits || needed.contains(name) && !hasTwice(members, name)) {
        members.add(memberOfRow(members));
        chars += name.length() + members.getLast().text().length();
      } else {
        checked(parser::skipChildren);
      }
    }
    return new JsonRow(objectLine, members);
  }

  private JsonMember memberOfRow(List<JsonMember> earlier) throws IOException {
    try {
      return member();
    } catch (UnreadableFileException wrong) {
      Optional<Content> key = new JsonRow(objectLine, earlier).key("key");
      throw key.isEmpty()
          ? wrong
          : new UnreadableFileException(wrong, "The row has the key '" + key.get().shown() + "'.");
    }
  }

  /** Whether an array has just begun, whose objects {@link #nextObject} would enter. */
  boolean isInArray() {
    return parser.hasToken(JsonToken.START_ARRAY);
  }

  private static boolean hasTwice(List<JsonMember> members, String name) {
    return members.stream().filter(member -> member.name().equals(name)).count() > 1;
  }

  /** An array or object with its numbers as typed; {@code null} if it is too large to keep. */
  private String nested() throws IOException {
    var bytes = new ByteArrayOutputStream();
    int depth = parser.getParsingContext().getNestingDepth();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      json.copyCurrentEvent(parser);
      while (parser.getParsingContext().getNestingDepth() >= depth) {
        JsonToken token = parser.nextToken();
        if (bytes.size() > KEPT_CHARS_MAX) {
          parser.skipChildren();
        } else if (token.isNumeric()) {
          json.writeNumber(parser.getText());
        } else {
          json.copyCurrentEvent(parser);
        }
      }
    }
    return bytes.size() > KEPT_CHARS_MAX ? "null" : bytes.toString(StandardCharsets.UTF_8);
  }

  private <T> T checked(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (CharacterCodingException wrong) {
      throw CellReader.undecodable(parser.currentLocation().getLineNr());
    } catch (StreamConstraintsException large) {
      throw new UnreadableFileException(
          parser.currentLocation().getLineNr(),
          "a member is too large to read",
          "Remove it. A value may have " + Content.VALUE_BYTES_MAX + " bytes.");
    } catch (JsonProcessingException wrong) {
      throw new UnreadableFileException(
          Objects.requireNonNullElse(wrong.getLocation(), parser.currentLocation()).getLineNr(),
          "it is no JSON: " + wrong.getOriginalMessage(),
          "Write one object in each line: {\"key\":\"a\",\"value\":\"x\"}");
    }
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
