package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.QueryBuilder;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Reads a range one page at a time, for a caller that keeps the cursor: to show a page to a user,
 * or to go on after a restart. A page has up to 1000 rows, or fewer by {@link Range#limit}; a
 * {@link Range#snapshot} is a single page. The options are those of a {@link Keyspace#get(String,
 * Option...) get}. Thread-safe.
 */
public final class Pages {
  private static final int ROWS_MAX = 1000;
  private static final int SNAPSHOT_ROWS_MAX = 10_000;

  private final KeyspaceCalls calls;
  private final RateLimitWait rateLimitWait;

  /**
   * @param rateLimitWait of a page without the option {@code timeout}
   */
  Pages(KeyspaceCalls calls, RateLimitWait rateLimitWait) {
    this.rateLimitWait = rateLimitWait;
    this.calls = calls;
  }

  /** Reads a page of {@link Keyspace#scan}. */
  public Page<Entry> scan(Range range, Option... options) {
    return read(
        "scan",
        range,
        List.of(limit(range)),
        (row, age) ->
            new Entry(row.bytes("key"), row.bytes("value"), row.version(), row.ttl(), age),
        options);
  }

  /** Reads a page of {@link Keyspace#keys}. */
  public Page<ListItem.Key> keys(Range range, Option... options) {
    return read(
        "scan", range, List.of(limit(range), "values=false"), (row, age) -> key(row), options);
  }

  /** Reads a page of {@link Keyspace#list}. */
  public Page<ListItem> list(Range range, String delimiter, Option... options) {
    return read(
        "scan",
        range,
        List.of(
            limit(range), "values=false", "delimiter64=" + Range.base64(Operation.utf8(delimiter))),
        (row, age) -> row.hasBytes("folder") ? new ListItem.Folder(row.bytes("folder")) : key(row),
        options);
  }

  /** Its row is the count of as many keys as the node had time for. */
  Page<Count> count(Range range, Option... options) {
    return read("count", range, List.of("count=true"), (row, age) -> count(row), options);
  }

  /** The last folder may have more keys on the next page. The empty row is the sum of all keys. */
  Page<Optional<FolderCount>> countFolders(Range range, String delimiter, Option... options) {
    return read(
        "count",
        range,
        List.of("count=true", "delimiter64=" + Range.base64(Operation.utf8(delimiter))),
        (row, age) ->
            row.hasBytes("folder")
                ? Optional.of(new FolderCount(new ListItem.Folder(row.bytes("folder")), count(row)))
                : Optional.empty(),
        options);
  }

  private static Count count(JsonRow row) {
    return new Count(row.number("count"), row.number("bytes"));
  }

  private static String limit(Range range) {
    return "limit=" + Math.min(range.limit, range.isSnapshot() ? SNAPSHOT_ROWS_MAX : ROWS_MAX);
  }

  private static ListItem.Key key(JsonRow row) {
    return new ListItem.Key(row.bytes("key"), row.number("bytes"), row.version(), row.ttl());
  }

  private <T> Page<T> read(
      String call,
      Range range,
      List<String> parameters,
      BiFunction<JsonRow, Optional<Duration>, T> toRow,
      Option... options) {
    CallOptions checked = CallOptions.of(call, CallOptions.OF_READ, options);
    var request = Request.get(QueryBuilder.append(range.target(calls.keyspace()), parameters));
    Page<T> page =
        calls.fetch(
            calls.begin(call, false, checked).with(rateLimitWait.limitedBy(checked)),
            checked.addTo(request),
            Repetition.ALWAYS,
            response -> page(response, toRow));
    return range.isSnapshot() ? wholeSnapshot(call, range, page) : page;
  }

  /** A further page would be of another moment. */
  private <T> Page<T> wholeSnapshot(String call, Range range, Page<T> page) {
    if (page.cursor().isPresent() && page.rows().size() < range.limit) {
      throw new NotDoneException(
          call + " in keyspace " + calls.keyspace(),
          new CallFailedException(
              "the snapshot doesn't fit one response, which ends after "
                  + (call.equals("count") ? "3 s" : "10,000 rows, 32 MiB or 3 s")
                  + ": ask for a smaller range, or use 'kv export --snapshot'"));
    }
    return new Page<>(page.rows(), Optional.empty());
  }

  /** Reads all rows before the caller gets one: nodes cut off a slow reader. */
  private static <T> Page<T> page(
      Response response, BiFunction<JsonRow, Optional<Duration>, T> toRow) throws IOException {
    List<T> rows = new ArrayList<>();
    List<String> cursors = new ArrayList<>();
    JsonRows.read(
        response,
        row -> {
          if (row.has("cursor")) {
            cursors.add(row.text("cursor"));
          } else {
            rows.add(toRow.apply(row, Reply.staleness(response)));
          }
        });
    return new Page<>(List.copyOf(rows), cursors.stream().findFirst());
  }
}
