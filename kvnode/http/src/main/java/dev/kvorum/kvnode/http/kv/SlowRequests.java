package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.HttpTracing;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import io.helidon.webserver.http.ServerRequest;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts and logs requests that were in the store for long. The requests after a logged one are
 * traced, so that the next lines say where the time goes. Thread-safe.
 */
final class SlowRequests {

  static final int TRACED_AFTER = 16;

  private final long slowNanos;
  private final EventLog events;
  private final Metrics metrics;
  private final AtomicInteger tracesLeft = new AtomicInteger();

  SlowRequests(HttpTracing tracing, Metrics metrics) {
    slowNanos = tracing.slowRequest().toNanos();
    events = tracing.events();
    this.metrics = metrics;
  }

  /** Whether the next request is to be traced. */
  boolean takeTrace() {
    return tracesLeft.get() > 0 && tracesLeft.getAndDecrement() > 0;
  }

  /**
   * Called when the store has returned; returns the response.
   *
   * @param key only finds the shard
   * @param beganNanos when the store was called
   */
  HttpResponse check(
      ServerRequest request, String keyspace, byte[] key, long beganNanos, HttpResponse response) {
    long nanos = System.nanoTime() - beganNanos;
    if (nanos > slowNanos) {
      metrics.slowRequest();
      var slow =
          new EventLog.SlowRequest(
              Requester.current().tenant().user(),
              KvPath.kindOf(request.prologue()).label(),
              keyspace,
              PartitionKey.hash(key),
              response.status().code(),
              nanos,
              RequestTrace.current().map(trace -> StageTexts.field(trace.stages())).orElse(""));
      if (events.slowRequest(slow)) {
        tracesLeft.set(TRACED_AFTER);
      }
    }
    return response;
  }
}
