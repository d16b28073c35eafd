package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the rows of a {@link SourceStore}: one a line, in arrays, or in etcd's responses, which
 * look like {@code {"header":{"revision":5},"kvs":[…],"count":4}}.
 */
final class SourceRowReader implements RowReader {

  private static final Set<String> RESPONSE_MEMBERS = Set.of("header", "more", "count");

  private static final Set<String> READ_MEMBERS =
      Stream.of(SourceStore.CONTENT, OtherFields.KNOWN, Set.of("Session", "LockIndex"))
          .flatMap(Collection::stream)
          .collect(Collectors.toSet());

  private final JsonInput input;
  private final SourceStore store;
  private final FormatOrigin origin;
  private final RowDecoder decoder;
  private final IgnoredMembers ignored = new IgnoredMembers();

  /** The members before the {@code kvs} that is being read. */
  private Optional<JsonRow> response = Optional.empty();

  private boolean hasResponse;
  private boolean hasValues;
  private long rows;
  private long rowsBeforeResponse;

  /** How many keys etcd's last response has counted and not listed. */
  private long unlisted;

  private boolean lacksPage;

  SourceRowReader(Reader text, SourceStore store, FormatOrigin origin, RowDecoder decoder)
      throws IOException {
    this.input = new JsonInput(text);
    this.store = store;
    this.origin = origin;
    this.decoder = decoder;
  }

  /** Whether the text has the exact members of the store, and valid base64. */
  static boolean recognises(Sample sample, SourceStore store) throws IOException {
    boolean hasRows = false;
    var decoder = new RowDecoder(ReadOptions.NONE);
    try (var reader =
        new SourceRowReader(sample.allText(), store, FormatOrigin.DETECTED, decoder)) {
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
        endResponse(object);
      } else if (response.isPresent()) {
        object = restOf(response.get());
        response = Optional.empty();
        endResponse(object);
      } else {
        return Optional.empty();
      }
      if (!RESPONSE_MEMBERS.containsAll(object.names())) {
        return Optional.of(object);
      }
      hasResponse = true;
    }
  }

  /** The count of a response is that of all keys from its first one to the end of the range. */
  private void endResponse(JsonRow whole) {
    long count =
        whole
            .member("count")
            .map(JsonMember::text)
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::parseLong)
            .orElse(0L);
    long listed = rows - rowsBeforeResponse;
    boolean hasMore = whole.member("more").filter(more -> more.text().equals("true")).isPresent();
    lacksPage |= count < unlisted;
    unlisted = hasMore ? Math.max(1, count - listed) : listed == 0 ? count : 0;
    rowsBeforeResponse = rows;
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

  private Row decode(JsonRow object) {
    rows++;
    hasValues |= object.has("value") || object.has("Value");
    ignored.add(object, READ_MEMBERS);
    JsonRow row = isUnexpected(object) ? object : store.translate(object, decoder);
    return mistake(object)
        .<Row>map(reason -> row.malformed(row.key("key"), reason))
        .orElseGet(() -> decoder.decode(row));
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
  public Optional<String> gap() {
    if (unlisted > 0 || lacksPage) {
      return Optional.of("etcd has counted more keys than it has listed here");
    }
    return store == SourceStore.ETCD && rows > 0 && !hasValues
        ? Optional.of("it has no values, as after etcdctl get --keys-only")
        : Optional.empty();
  }

  @Override
  public List<String> warnings() {
    return ignored.warning().stream().toList();
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
