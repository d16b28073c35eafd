package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.ChangesResult;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.watch.ChangeStream;
import dev.kvorum.kvnode.watch.WatchCursor;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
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
final class WatchService implements Gate.Guarded {
  static final String ROOT = "/watch/";

  private static final int WATCHES_MAX = 1000;
  private static final int ROWS_MAX = 256;
  private static final Set<String> PARAMETERS = Set.of("prefix", "prefix64", "from");
  private static final HeaderName LAST_EVENT_ID = HeaderNames.create("Last-Event-ID");
  private static final byte[] ANY = {};

  private final KeyValueStore store;
  private final BooleanSupplier draining;
  private final Metrics metrics;
  private final Executor threads = task -> Thread.ofVirtual().name("watch-shard").start(task);
  private final Semaphore room = new Semaphore(WATCHES_MAX);
  private final ValueMemory pages;

  /**
   * @param draining whether watches are to end, so that their clients go to other nodes
   */
  WatchService(KeyValueStore store, HttpLimits limits, BooleanSupplier draining, Metrics metrics) {
    this.store = store;
    pages = new ValueMemory(limits.requests().largeBytesMax());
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
    KeyRange keys = KeyRange.prefix(parameters.bytesOr64("prefix").orElse(ANY));
    caller.requireRead(keyspace, keys);
    // A browser sends the URL of the first request again, with the last cursor that it got.
    String from =
        request
            .headers()
            .first(LAST_EVENT_ID)
            .filter(id -> !id.isEmpty())
            .or(() -> parameters.text("from"))
            .orElse("now");
    if (draining.getAsBoolean()) {
      return refusal(
          Problems.answer(ProblemType.NOT_READY, "This node stops: ask another one."), request);
    }
    var stream =
        new ChangeStream(
            store,
            threads,
            Clock.SYSTEM,
            new ChangeStream.Options(keyspace, keys, ROWS_MAX, pages),
            () -> draining.getAsBoolean() || !caller.mayStillRead(keyspace, keys));
    ChangesResult begun =
        switch (from) {
          case "now", "start" -> stream.beginNow();
          case String text -> stream.beginAfter(cursor(text));
        };
    return switch (begun) {
      case ChangesResult.Page _ -> answer(stream, from.equals("start"), request);
      case ChangesResult.Refused(Outcome.Refusal why) -> refusal(OutcomeResponses.of(why), request);
      case ChangesResult.HistoryOff _ ->
          Problems.answer(
              ProblemType.HISTORY_OFF,
              "'kv keyspaces set %s --history 1h' turns it on.".formatted(keyspace));
      case ChangesResult.Gone _ -> {
        metrics.watchHistoryGone();
        yield refusal(
            Problems.answer(
                ProblemType.HISTORY_GONE,
                "Begin with from=start, which sends all keys first. The cursor is older than the"
                    + " history, or of another keyspace."),
            request);
      }
    };
  }

  /**
   * Adapts a refusal that a client can recover from (503, 410) to browsers: an {@code EventSource}
   * gives up for good after any status but 200, so it gets a stream that ends at once.
   */
  private static HttpResponse refusal(HttpResponse.Whole problem, ServerRequest request) {
    boolean isBrowser =
        request
            .headers()
            .first(HeaderNames.ACCEPT)
            .filter(EventWriter.CONTENT_TYPE.get()::equals)
            .isPresent();
    if (isBrowser && problem.status().code() == Status.SERVICE_UNAVAILABLE_503.code()) {
      return EventWriter.again();
    }
    return isBrowser && problem.status().code() == Status.GONE_410.code()
        ? EventWriter.onlyGone()
        : problem;
  }

  private static WatchCursor cursor(String text) {
    return WatchCursor.parse(text)
        .orElseThrow(
            () ->
                Problem.of(
                        ProblemType.BAD_CURSOR,
                        "from takes now, start, or the id of an event, unchanged, as the header"
                            + " Last-Event-ID does; '%s' is none."
                                .formatted(QueryParameters.quoted(text)))
                    .asException());
  }

  private HttpResponse answer(ChangeStream stream, boolean lists, ServerRequest request) {
    if (!room.tryAcquire()) {
      return refusal(
          Problems.answer(
              ProblemType.BUSY,
              "The node serves %d watches: ask another one.".formatted(WATCHES_MAX)),
          request);
    }
    return EventWriter.stream(out -> run(stream, lists, out));
  }

  private void run(ChangeStream stream, boolean lists, OutputStream out) throws IOException {
    metrics.watchBegan();
    try {
      var events = new EventWriter(out, metrics::watchHistoryGone);
      if (lists) {
        stream.list(events);
      }
      stream.run(events);
    } finally {
      room.release();
      metrics.watchEnded();
    }
  }
}
