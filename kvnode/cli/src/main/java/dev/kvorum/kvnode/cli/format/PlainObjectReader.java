package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Reads an object with a member for each key, like {@code {"a":"x","b":"y"}}. */
final class PlainObjectReader implements RowReader {

  /** An object with one of these is a row, perhaps with a mistake. */
  private static final Set<String> ROW_MEMBERS = Set.of("key", "key64", "value", "value64");

  private final RowDecoder decoder = new RowDecoder(ReadOptions.NONE);
  private final JsonInput input;
  private boolean inObject;
  private long line = 1;

  PlainObjectReader(Reader text) throws IOException {
    input = new JsonInput(text);
  }

  /**
   * Whether the text is a single object of strings, and nothing that {@code kv} prints. Other types
   * of values are typical of documents that are no data, such as a server's error.
   */
  static boolean recognises(Sample sample) throws IOException {
    boolean hasKeys = false;
    try (var input = new JsonInput(sample.allText())) {
      if (!sample.beginning().stripLeading().startsWith("{") || !input.nextObject()) {
        return false;
      }
      while (input.nextMember()) {
        JsonMember member = input.member();
        if (!member.isString() || ROW_MEMBERS.contains(member.name().toLowerCase(Locale.ROOT))) {
          return false;
        }
        hasKeys |=
            !member.name().equals("cursor")
                && !member.name().equals(ExportMark.FIELD)
                && !PrintedEvents.isEvent(new JsonRow(input.line(), List.of(member)));
      }
      return hasKeys && !input.nextObject();
    } catch (UnreadableFileException cutOff) { // if the file is broken, the full read reports it
      return hasKeys && !sample.whole();
    }
  }

  @Override
  public Optional<Row> next() throws IOException {
    while (!inObject || !input.nextMember()) {
      inObject = input.nextObject();
      if (!inObject) {
        return Optional.empty();
      }
    }
    line = input.line();
    JsonMember member = input.member();
    JsonMember value =
        member.type().isNumeric() || member.type().isBoolean()
            ? JsonMember.string("value", member.text())
            : member.renamed("value");
    return Optional.of(
        decoder.decode(new JsonRow(line, List.of(JsonMember.string("key", member.name()), value))));
  }

  @Override
  public long resumeLine() {
    return line;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
