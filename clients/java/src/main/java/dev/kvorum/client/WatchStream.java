package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Holds;
import dev.kvorum.client.call.OpenResponse;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.JsonLines;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.ServerEvents;
import dev.kvorum.client.http.WriteOutcome;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** The events of one connection of a watch. Each failure is a {@link NotDoneException}. */
final class WatchStream implements AutoCloseable {
  /** The status of {@code history-gone}, and of each event {@code gone}. */
  static final int GONE = 410;

  /** A node sends something every 2 s, or after 8 s while a shard has no leader. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  private final KeyspaceCalls calls;
  private final OpenResponse open;
  private final ServerEvents events;

  /** Sends no {@code Accept: text/event-stream}, with which nodes hide a 503 and a 410. */
  WatchStream(
      KeyspaceCalls calls,
      WatchRequest watch,
      String from,
      WatchRules.Position position,
      Holds holds) {
    this.calls = calls;
    Request request =
        Request.get("/watch/" + KeyTarget.queryValue(Operation.utf8(calls.keyspace())))
            .withParameter("from=" + KeyTarget.queryValue(Operation.utf8(from)))
            .withParameter("prefix=" + KeyTarget.queryValue(watch.prefix()));
    if (watch.isOfAllChanges()) {
      request = request.withParameter("changes=all");
    }
    if (position != WatchRules.Position.CHANGES) {
      request = request.with("Prefer", "resumable-list");
    }
    try {
      open = calls.transport().open(request, calls.settings().timeout(), SILENCE_MAX, holds);
    } catch (CallFailedException failed) {
      throw notDone(calls, failed);
    }
    events = new ServerEvents(open.response().body());
  }

  static NotDoneException notDone(KeyspaceCalls calls, CallFailedException cause) {
    return new NotDoneException("watch in keyspace " + calls.keyspace(), cause);
  }

  /** Returns nothing if the node has ended the stream in order. */
  Optional<ServerEvents.Event> next() {
    Optional<ServerEvents.Event> event;
    try {
      event = events.next();
    } catch (IOException broken) {
      var lost = new NoResponseException(open.response().endpoint(), broken);
      throw notDone(new Failure.Lost(open.response().endpoint(), lost));
    }
    if (event.isPresent() && event.get().name().equals("gone")) {
      String reason = row(event.get()).optional("reason").orElse("history-gone");
      throw answered(GONE, reason, reason);
    }
    return event;
  }

  /** Reads an event without a name. */
  Change change(ServerEvents.Event event) {
    JsonRow row = row(event);
    try {
      var type = Change.Type.valueOf(row.text("type").toUpperCase(Locale.ROOT));
      byte[] key = row.bytes("key");
      return new Change(
          type,
          key,
          type == Change.Type.PUT
              ? Optional.of(Entry.of(key, row.bytes("value"), row.version()))
              : Optional.empty(),
          row.optional("etag").map(Version::parse));
    } catch (IllegalArgumentException unexpected) {
      throw unreadable();
    }
  }

  private JsonRow row(ServerEvents.Event event) {
    try (var json = new JsonLines(new ByteArrayInputStream(Operation.utf8(event.data())))) {
      return new JsonRow(json.next());
    } catch (IOException notJson) {
      throw unreadable();
    }
  }

  /** A repeat would get the same event, and skipping it could hide a change. */
  private NotDoneException unreadable() {
    return answered(open.response().status(), "", "an event of the watch is unreadable");
  }

  private NotDoneException answered(int status, String type, String summary) {
    var problem = new ProblemDetail(status, type, summary, "", WriteOutcome.REJECTED);
    return notDone(
        new Failure.Answered(open.response().endpoint(), problem, Optional.empty(), new byte[0]));
  }

  private NotDoneException notDone(Failure failure) {
    return notDone(calls, new CallFailedException(failure, RetryRules.Step.NOT_DONE));
  }

  /** Any thread may call it; a blocked {@link #next} then fails. */
  @Override
  public void close() {
    open.close();
  }
}
