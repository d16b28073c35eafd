package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the rows of a {@link SourceStore}: one a line, in arrays, or in etcd's responses, which
 * look like {@code {"header":{"revision":5},"kvs":[…],"count":4}}.
 */
final class SourceRowReader implements RowReader {

  private static final Set<String> RESPONSE_MEMBERS = Set.of("header", "more", "count");

  private final JsonInput input;
  private final SourceStore store;
  private final FormatOrigin origin;
  private final IgnoredMembers ignored = new IgnoredMembers();

  /** The members before the {@code kvs} that is being read. */
  private Optional<JsonRow> response = Optional.empty();

  private boolean hasResponse;
  private boolean incomplete;
  private boolean hasValues;
  private long rows;
  private long leased;

  SourceRowReader(Reader text, SourceStore store, FormatOrigin origin) throws IOException {
    this.input = new JsonInput(text);
    this.store = store;
    this.origin = origin;
  }

  /** Whether the text has the exact members of the store, and valid base64. */
  static boolean recognises(Sample sample, SourceStore store) throws IOException {
    boolean hasRows = false;
    try (var reader = new SourceRowReader(sample.allText(), store, FormatOrigin.DETECTED)) {
      for (var next = reader.nextObject(); next.isPresent(); next = reader.nextObject()) {
        if (reader.mistake(next.get()).isPresent()) {
          return false;
        }
        hasRows = true;
      }
      return hasRows || reader.hasResponse;
    } catch (UnreadableFileException cutOff) { // if the file is broken, the full read reports it
      return hasRows;
    }
  }

  @Override
  public Optional<Row> next() throws IOException {
    return nextObject().map(this::decode);
  }

  private Optional<JsonRow> nextObject() throws IOException {
    while (true) {
      JsonRow object;
      if (input.nextObject()) {
        boolean mayBeResponse = store == SourceStore.ETCD && response.isEmpty();
        object =
            input.rowUpTo(
                mayBeResponse ? Optional.of("kvs") : Optional.empty(), SourceStore.CONTENT);
        if (input.isInArray()) {
          response = Optional.of(object);
          continue;
        }
        if (!mayBeResponse || !hasRevision(object)) {
          return Optional.of(object);
        }
        incomplete = isSet(object, "count"); // it has counted keys, and lists none
      } else if (response.isPresent()) {
        object = restOf(response.get());
        response = Optional.empty();
        incomplete = object.member("more").filter(more -> more.text().equals("true")).isPresent();
      } else {
        return Optional.empty();
      }
      if (!RESPONSE_MEMBERS.containsAll(object.names())) {
        return Optional.of(object);
      }
      hasResponse = true;
    }
  }

  private JsonRow restOf(JsonRow beginning) throws IOException {
    List<JsonMember> members = new ArrayList<>(beginning.members());
    members.addAll(input.row(SourceStore.CONTENT).members());
    return new JsonRow(input.line(), members);
  }

  private static boolean hasRevision(JsonRow object) {
    return object
        .member("header")
        .filter(header -> !header.isString() && header.text().contains("\"revision\":"))
        .isPresent();
  }

  private static boolean isSet(JsonRow object, String name) {
    return object.member(name).filter(JsonMember::isSet).isPresent();
  }

  private Row decode(JsonRow object) {
    rows++;
    leased += isSet(object, "lease") || isSet(object, "Session") ? 1 : 0;
    hasValues |= object.has("value") || object.has("Value");
    ignored.add(object, SourceStore.CONTENT);
    JsonRow row = isUnexpected(object) ? object : store.translate(object);
    return mistake(object)
        .<Row>map(row::malformed)
        .orElseGet(() -> RowDecoder.STANDARD.decode(row).orElseThrow());
  }

  /** The format of a stream is found from its beginning, and later rows may differ. */
  private boolean isUnexpected(JsonRow object) {
    return origin == FormatOrigin.DETECTED && !store.hasExactMembers(object);
  }

  private Optional<String> mistake(JsonRow object) {
    return isUnexpected(object)
        ? Optional.of(
            "it has other members than %s writes; choose --format %s or --format ndjson"
                .formatted(store.title(), store.format()))
        : store
            .invalidBase64(object)
            .map(member -> "'" + member.name() + "' isn't base64; --format ndjson reads text");
  }

  @Override
  public long resumeLine() {
    return input.objectLine();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    ignored.warning().ifPresent(warnings::add);
    if (leased > 0) {
      warnings.add(leased + " keys have a lease or a session, and won't expire with it");
    }
    if (incomplete) {
      warnings.add("etcd has more keys than it has listed here; ask it without a limit");
    }
    if (store == SourceStore.ETCD && rows > 0 && !hasValues) {
      warnings.add("all values are empty, as after etcdctl get --keys-only");
    }
    return warnings;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
