package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Collections;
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
  private long objects;
  private long expired;
  private boolean hasMalformed;
  private boolean hasEvents;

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
      if (!isCursor(object)) {
        Optional<Row> row = decoder.decode(object);
        if (row.isPresent()) {
          hasMalformed |= row.get() instanceof Row.Malformed;
          return row;
        }
        expired++;
      }
    }
    return Optional.empty();
  }

  /** Whether it is the last line of a page. */
  private boolean isCursor(JsonRow object) {
    return object.has("cursor") && Collections.disjoint(decoder.names(), object.names());
  }

  @Override
  public long resumeLine() {
    return input.objectLine();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    ignored.warning().ifPresent(warnings::add);
    if (expired > 0) {
      warnings.add(expired + " keys are left out: their " + RowDecoder.EXPIRES_AT + " has passed");
    }
    if (hasEvents) {
      warnings.add("these are events of kv watch. " + PrintedEvents.ADVICE);
    } else if (origin == FormatOrigin.DETECTED) {
      otherFormat().ifPresent(warnings::add);
    }
    return warnings;
  }

  private Optional<String> otherFormat() {
    for (SourceStore store : SourceStore.values()) {
      if (store.typicalMembers().stream().anyMatch(ignored::contains)) {
        return Optional.of(
            "it resembles the JSON of %s, but no base64 is decoded. --format %s decodes it"
                .formatted(store.title(), store.format()));
      }
    }
    return objects == 1 && hasMalformed && ignored.warning().isPresent()
        ? Optional.of("if each member of this object is a key, add --format object")
        : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
