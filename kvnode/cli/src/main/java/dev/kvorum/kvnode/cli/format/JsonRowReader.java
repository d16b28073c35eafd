package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads objects like {@code {"key":"a","value":"x"}}, one a line or however they are broken into
 * lines, also in an array.
 */
final class JsonRowReader implements RowReader {

  private final JsonInput input;
  private final RowDecoder decoder;
  private final FormatOrigin origin;
  private final IgnoredMembers ignored = new IgnoredMembers();
  private final ExportMark.Balance marks = new ExportMark.Balance();
  private long objects;
  private boolean hasMalformed;
  private boolean hasEvents;
  private boolean endsWithCursor;

  JsonRowReader(Reader text, RowDecoder decoder, FormatOrigin origin) throws IOException {
    this.input = new JsonInput(text);
    this.decoder = decoder;
    this.origin = origin;
  }

  @Override
  public Optional<Row> next() throws IOException {
    while (input.nextObject()) {
      JsonRow object = input.row(decoder.names());
      objects++;
      ignored.add(object, decoder.names());
      hasEvents |= PrintedEvents.isEvent(object);
      Optional<JsonMember> mark = object.member(ExportMark.FIELD);
      mark.ifPresent(member -> marks.add(member.text()));
      endsWithCursor = object.has("cursor") && !decoder.hasKeyOrValue(object);
      boolean isOnlyMark = mark.isPresent() && object.members().size() == 1;
      if (!endsWithCursor && !isOnlyMark) {
        if (origin == FormatOrigin.DETECTED && !ignored.isEmpty()) {
          refuseIfOfAnotherStore(object);
        }
        Row row = decoder.decode(object);
        hasMalformed |= row instanceof Row.Malformed;
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }

  /** Otherwise the base64 of a dump that somebody has edited would be stored as the value. */
  private static void refuseIfOfAnotherStore(JsonRow object) throws UnreadableFileException {
    for (SourceStore store : SourceStore.values()) {
      if (store.mayHaveWritten(object)) {
        throw new UnreadableFileException(
            object.line(),
            "it resembles the JSON of %s, but not all rows have exactly that form"
                .formatted(store.title()),
            "Say what it is: --format %s decodes its base64, and --format ndjson keeps it."
                .formatted(store.format()));
      }
    }
  }

  @Override
  public Optional<String> gap() {
    return endsWithCursor
        ? Optional.of("it ends with a cursor, so the range has more keys")
        : marks.gap();
  }

  @Override
  public long resumeLine() {
    return input.objectLine();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    ignored.warning().ifPresent(warnings::add);
    if (hasEvents) {
      warnings.add("these are events of kv watch. " + PrintedEvents.ADVICE);
    } else if (origin == FormatOrigin.DETECTED
        && objects == 1
        && hasMalformed
        && !ignored.isEmpty()) {
      warnings.add("if each member of this object is a key, add --format object");
    }
    return warnings;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
