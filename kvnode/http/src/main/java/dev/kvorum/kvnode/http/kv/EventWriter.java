package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.Etag;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.text.JsonLines;
import dev.kvorum.kvnode.watch.ListCursor;
import dev.kvorum.kvnode.watch.WatchClient;
import dev.kvorum.kvnode.watch.WatchContext;
import dev.kvorum.kvnode.watch.WatchCursor;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Writes what a watch finds as server-sent events. Those that belong together leave together.
 *
 * <pre>{@code
 * id: AQCAgICAEAcA3sXh1Q
 * data: {"type":"put","key":"a","value":"x","etag":"\"9\""}
 * }</pre>
 */
public final class EventWriter implements WatchClient {
  static final String MEDIA_TYPE = "text/event-stream";

  /** Without the charset, Python's requests reads any text as Latin-1. */
  public static final Header CONTENT_TYPE =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, MEDIA_TYPE + "; charset=utf-8");

  /** Tells nginx to pass each event on at once. */
  static final Header NOT_BUFFERED = HeaderValues.createCached("X-Accel-Buffering", "no");

  /** The last id of a watch of all changes that has ended. No node goes on from it. */
  static final String GONE_ID = "gone";

  /** Helidon gathers smaller writes into one chunk, and copies larger ones whole. */
  private static final int PIECE_BYTES = 4 << 10;

  /** The node counts each write to the response for its user, which costs as much as an event. */
  private static final int GATHERED_BYTES = 16 << 10;

  private final OutputStream response;

  /** The response, or a buffer before it while a page is written that this watch has read. */
  private OutputStream out;

  private final WatchedChanges changes;
  private final WatchContext.Format format;
  private final Wishes wishes;
  private final Runnable onHistoryGone;

  /**
   * What a client has asked for.
   *
   * @param namesIdleEvents whether an idle cursor comes in a named event with data. Firefox and
   *     npm's eventsource drop an id without data, but plain readers take all data for changes
   * @param resumesLists whether listed keys may have an id. Other clients take any id as a sign
   *     that they have all keys
   */
  record Wishes(boolean namesIdleEvents, boolean resumesLists) {}

  EventWriter(OutputStream out, WatchedChanges changes, Wishes wishes, Runnable onHistoryGone) {
    response = out;
    this.out = out;
    this.changes = changes;
    format = format(changes);
    this.wishes = wishes;
    this.onHistoryGone = onHistoryGone;
  }

  static HttpResponse.Streamed stream(HttpResponse.Body body) {
    return new HttpResponse.Streamed(
        Status.OK_200, List.of(CONTENT_TYPE, CacheControl.NO_CACHE, NOT_BUFFERED), body);
  }

  /** Lets a browser ask again in two seconds. */
  static HttpResponse again() {
    return stream(out -> out.write(bytes("retry: 2000\n\n")));
  }

  /** Tells a browser that it has missed changes. */
  static HttpResponse onlyGone(WatchedChanges changes) {
    return stream(out -> out.write(bytes(gone(changes, ProblemType.HISTORY_GONE))));
  }

  /** A browser reconnects with the id: an empty one lets it begin anew, which skips changes. */
  private static String gone(WatchedChanges changes, ProblemType why) {
    String id =
        switch (changes) {
          case LATEST -> "id";
          case ALL -> "id: " + GONE_ID;
        };
    return "event: gone\n" + id + "\ndata: {\"reason\":\"" + why.slug() + "\"}\n\n";
  }

  @Override
  public void change(KeyChange change, Optional<WatchCursor> cursor) throws IOException {
    gatherUntilFlush();
    if (cursor.isPresent()) {
      id(cursor.get().text());
    }
    format.write(change, out);
  }

  private void gatherUntilFlush() {
    if (out.equals(response)) {
      out = new BufferedOutputStream(response, GATHERED_BYTES);
    }
  }

  @Override
  public void encodedChange(KeyChange change, byte[] encoded, Optional<WatchCursor> cursor)
      throws IOException {
    if (cursor.isPresent()) {
      id(cursor.get().text());
    }
    for (int from = 0; from < encoded.length; from += PIECE_BYTES) {
      out.write(encoded, from, Math.min(PIECE_BYTES, encoded.length - from));
    }
  }

  /** Writes an event without its id. */
  static WatchContext.Format format(WatchedChanges changes) {
    return (change, out) -> encode(change, changes, out);
  }

  private static void encode(KeyChange change, WatchedChanges changes, OutputStream out)
      throws IOException {
    var lines = new JsonLines();
    out.write(bytes("data: "));
    try (JsonGenerator json = lines.open(out)) {
      json.writeStartObject();
      json.writeStringField("type", change.type().name().toLowerCase(Locale.ROOT));
      lines.member(json, "key", change.key());
      if (change.type() == KeyChange.Type.PUT) {
        lines.member(json, "value", change.value());
      }
      if (change.type() == KeyChange.Type.PUT || changes == WatchedChanges.ALL) {
        json.writeStringField("etag", Etag.text(change.etag()));
      }
      json.writeEndObject();
    }
    out.write(bytes("\n\n"));
  }

  @Override
  public void keyWithCursor(KeyChange key, ListCursor after) throws IOException {
    gatherUntilFlush();
    if (wishes.resumesLists()) {
      id(after.text());
    }
    format.write(key, out);
  }

  @Override
  public void listed(WatchCursor cursor) throws IOException {
    namedEvent("listed", cursor);
    flush();
  }

  @Override
  public void idle(Optional<WatchCursor> cursor) throws IOException {
    if (cursor.isEmpty()) {
      write(":\n\n"); // a comment
    } else if (wishes.namesIdleEvents()) {
      namedEvent("idle", cursor.get());
    } else {
      id(cursor.get().text());
      write("\n");
    }
    flush();
  }

  @Override
  public void gone(Gone why) throws IOException {
    if (why == Gone.HISTORY_GONE) {
      onHistoryGone.run();
    }
    write(
        gone(
            changes,
            switch (why) {
              case HISTORY_GONE -> ProblemType.HISTORY_GONE;
              case HISTORY_OFF -> ProblemType.HISTORY_OFF;
              case KEYSPACE_NOT_FOUND -> ProblemType.KEYSPACE_NOT_FOUND;
            }));
    flush();
  }

  @Override
  public void flush() throws IOException {
    out.flush();
    out = response;
  }

  private void namedEvent(String name, WatchCursor cursor) throws IOException {
    write("event: " + name + "\n");
    id(cursor.text());
    write("data: {}\n\n");
  }

  private void id(String cursor) throws IOException {
    write("id: " + cursor + "\n");
  }

  private void write(String text) throws IOException {
    out.write(bytes(text));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
