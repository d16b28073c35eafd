package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.watch.ChangeStream;
import dev.kvorum.kvnode.watch.ListCursor;
import dev.kvorum.kvnode.watch.WatchContext;
import dev.kvorum.kvnode.watch.WatchCursor;
import dev.kvorum.kvnode.watch.Watches;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Streams the changes of a keyspace as server-sent events.
 *
 * <pre>{@code
 * curl -N 'http://127.0.0.1:8081/watch/default?prefix=greetings/&from=start'
 * data: {"type":"put","key":"greetings/en","value":"hello","etag":"\"7\""}
 *
 * event: listed
 * id: AQCAgICAEAcA3sXh1Q
 * data: {}
 * }</pre>
 */
public final class WatchService implements Gate.Guarded {
  public static final String ROOT = "/watch/";

  private static final Set<String> PARAMETERS = Set.of("prefix", "prefix64", "from", "changes");
  private static final HeaderName LAST_EVENT_ID = HeaderNames.create("Last-Event-ID");
  private static final byte[] ANY = {};

  private final Watches watches;
  private final BooleanSupplier draining;
  private final Metrics metrics;

  /**
   * @param draining whether watches are to end, so that their clients go to other nodes
   */
  public WatchService(
      KeyValueStore store, HeapBudget heap, BooleanSupplier draining, Metrics metrics) {
    HeapAccount account = heap.account(HeapShare.WATCHES);
    Executor threads = task -> Thread.ofVirtual().name("watch-reader").start(task);
    watches =
        new Watches(
            new WatchContext(
                store, threads, Clock.SYSTEM, EventWriter::format, WatchContext.Limits.of(account)),
            heap);
    this.draining = draining;
    this.metrics = metrics;
  }

  @Override
  public HttpResponse answer(ServerRequest request, Caller caller) {
    String path = request.prologue().uriPath().rawPath();
    String keyspace = path.startsWith(ROOT) ? path.substring(ROOT.length()) : "";
    if (keyspace.isEmpty() || keyspace.indexOf('/') >= 0) {
      return Problems.answer(
          ProblemType.PATH_NOT_FOUND,
          "Changes are at /watch/{keyspace}, as in /watch/default?prefix=a.");
    }
    return AllowedMethods.only("GET", request, () -> begin(keyspace, request, caller));
  }

  private HttpResponse begin(String keyspace, ServerRequest request, Caller caller) {
    QueryParameters parameters = QueryParameters.of(request.prologue(), PARAMETERS);
    byte[] prefix = parameters.bytesOr64("prefix").orElse(ANY);
    WatchedChanges changes = changes(parameters);
    KeyRange keys = KeyRange.prefix(prefix);
    caller.requireRead(keyspace, keys);
    // A browser sends the URL of the first request again, with the last cursor that it got.
    String from =
        request
            .headers()
            .first(LAST_EVENT_ID)
            .filter(id -> !id.isEmpty())
            .or(() -> parameters.text("from"))
            .orElse("now");
    if (from.equals(EventWriter.GONE_ID)) {
      return historyGone();
    }
    if (draining.getAsBoolean()) {
      return Problems.answer(ProblemType.NOT_READY, "This node stops: ask another one.");
    }
    TrackedConnection connection = TrackedConnection.current();
    connection.admit(caller.name(), keyspace);
    if (!connection.tryAdmitWatch()) {
      return noRoom(Limit.CONNECTIONS);
    }
    Optional<ChangeStream> stream =
        watches.open(
            keyspace,
            prefix,
            changes,
            () -> draining.getAsBoolean() || !caller.stillHas(now -> now.mayRead(keyspace, keys)));
    if (stream.isEmpty()) {
      return noRoom(Limit.WATCH_MEMORY);
    }
    connection.beginWatch(stream.get());
    return begin(stream.get(), keyspace, from, changes, request);
  }

  private static WatchedChanges changes(QueryParameters parameters) {
    return switch (parameters.text("changes").orElse("latest")) {
      case "latest" -> WatchedChanges.LATEST;
      case "all" -> WatchedChanges.ALL;
      case String other ->
          throw QueryParameters.bad(
              "changes", "takes latest or all, and not '" + QueryParameters.quoted(other) + "'.");
    };
  }

  private HttpResponse begin(
      ChangeStream stream,
      String keyspace,
      String from,
      WatchedChanges changes,
      ServerRequest request) {
    Optional<ListCursor> inList = stream.parseListCursor(from);
    ChangesResult begun =
        switch (from) {
          case "now" -> stream.beginNow();
          case "start" -> stream.beginWithList();
          case String text ->
              inList.map(stream::resumeList).orElseGet(() -> stream.beginAfter(cursor(text)));
        };
    var wishes =
        new EventWriter.Wishes(
            acceptsEvents(request), inList.isPresent() || Preference.RESUMABLE_LIST.isIn(request));
    return switch (begun) {
      case ChangesResult.Page _ ->
          EventWriter.stream(
              out -> run(stream, new EventWriter(out, changes, wishes, metrics::watchHistoryGone)));
      case ChangesResult.Refused(Outcome.Refusal why) -> OutcomeResponses.of(why);
      case ChangesResult.HistoryOff _ ->
          Problems.answer(
              ProblemType.HISTORY_OFF,
              (changes == WatchedChanges.ALL
                      ? "changes=all needs a history with values: 'kv keyspaces set %s --history 1h --history-keeps values' turns it on."
                      : "'kv keyspaces set %s --history 1h' turns it on.")
                  .formatted(keyspace));
      case ChangesResult.Gone _ -> {
        metrics.watchHistoryGone();
        yield isBrowser(request) ? EventWriter.onlyGone(changes) : historyGone();
      }
    };
  }

  private static HttpResponse historyGone() {
    return Problems.answer(
        ProblemType.HISTORY_GONE,
        "Begin with from=start, which sends all keys first. The cursor is older than the"
            + " history, or of another keyspace.");
  }

  /**
   * An {@code EventSource} gives up for good after any status but 200, without telling why. So in
   * place of 429, 503 and 410 it gets a stream that ends at once. A program that also accepts other
   * types gets the status.
   */
  static boolean isBrowser(ServerRequest request) {
    return request
        .headers()
        .first(HeaderNames.ACCEPT)
        .filter(EventWriter.MEDIA_TYPE::equals)
        .isPresent();
  }

  private static boolean acceptsEvents(ServerRequest request) {
    return request.headers().values(HeaderNames.ACCEPT).stream()
        .anyMatch(type -> type.toLowerCase(Locale.ROOT).contains(EventWriter.MEDIA_TYPE));
  }

  /** Closes the connection: otherwise refused watches keep the places that are left for others. */
  private static HttpResponse noRoom(Limit limit) {
    return Problems.busy(limit).with(HeaderValues.CONNECTION_CLOSE);
  }

  private static WatchCursor cursor(String text) {
    return WatchCursor.parse(text)
        .orElseThrow(
            () ->
                Problem.of(
                        ProblemType.BAD_CURSOR,
                        "from takes now, start, or the id of an event, unchanged, as the header"
                            + " Last-Event-ID does; '%s' is none."
                                .formatted(QueryParameters.quoted(text))
                            + " The id of a listed key is valid only with the prefix of its list.")
                    .asException());
  }

  private void run(ChangeStream stream, EventWriter events) throws IOException {
    metrics.watchBegan();
    try {
      stream.run(events);
    } finally {
      metrics.watchEnded();
    }
  }
}
