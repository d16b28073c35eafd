package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.ThrownResponses;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.tracing.SpanExport;
import dev.kvorum.kvnode.tracing.TraceParent;
import dev.kvorum.kvnode.tracing.TracedRequest;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Traces a request if its client asks, a collector gets it, or a slow one came before it.
 *
 * <pre>{@code
 * curl -i -X PUT -d hello 'http://127.0.0.1:8081/kv/default/a?explain'
 * Server-Timing: total;dur=1.904, route;dur=0.012;desc="shard=3 node=0 served-by=1 attempts=1", …
 * }</pre>
 *
 * @param service answers traced requests and others alike
 */
record RequestTracer(
    Gate.Guarded service,
    SlowRequests slowRequests,
    Optional<SpanExport> spans,
    Supplier<Optional<ClusterState>> cluster)
    implements Gate.Guarded {

  private static final String EXPLAIN = "explain";
  private static final HeaderName SERVER_TIMING = HeaderNames.create("Server-Timing");
  private static final HeaderName TRACEPARENT = HeaderNames.create("traceparent");

  @Override
  public HttpResponse answer(ServerRequest request, Caller caller) {
    boolean explains = explains(request.prologue());
    Optional<TraceParent> parent = spans.isPresent() ? sampledParent(request) : Optional.empty();
    boolean exports = spans.isPresent() && isSampled(parent);
    if (!explains && !exports && !slowRequests.takeTrace()) {
      return service.answer(request, caller);
    }
    long began = System.nanoTime();
    var trace = new RequestTrace(Clock.SYSTEM);
    HttpResponse response =
        hasStages(request.prologue())
            ? trace.call(() -> answerOrProblem(request, caller))
            : answerOrProblem(request, caller);
    List<Stage> stages = trace.stages();
    long ended = System.nanoTime();
    if (exports) {
      HttpPrologue prologue = request.prologue();
      String operation = KvPath.kindOf(prologue).label();
      int status = response.status().code();
      spans
          .orElseThrow()
          .offer(
              new TracedRequest(
                  operation, keyspace(prologue), status, began, ended, stages, parent));
    }
    return explains
        ? response.with(
            HeaderValues.create(SERVER_TIMING, StageTexts.header(ended - began, stages)))
        : response;
  }

  /** Without parsing the whole query: a request that is refused for it is explained, too. */
  private static boolean explains(HttpPrologue prologue) {
    if (!prologue.hasQuery() || !prologue.query().rawValue().contains(EXPLAIN)) {
      return false;
    }
    for (String pair : prologue.query().rawValue().split("&", -1)) {
      if (pair.equals(EXPLAIN) || pair.equals(EXPLAIN + "=")) {
        return true;
      }
      if (pair.startsWith(EXPLAIN + "=")) {
        return QueryParameters.isTrue(EXPLAIN, pair.substring(EXPLAIN.length() + 1));
      }
    }
    return false;
  }

  private static Optional<TraceParent> sampledParent(ServerRequest request) {
    return request.headers().first(TRACEPARENT).flatMap(TraceParent::ifSampled);
  }

  private boolean isSampled(Optional<TraceParent> parent) {
    var sampler = spans.orElseThrow().sampler();
    return (parent.isPresent() && sampler.followsParent()) || sampler.samples();
  }

  /** Scans, bulk batches and range deletions are many requests to shards, some side by side. */
  private static boolean hasStages(HttpPrologue prologue) {
    return !KvPath.isRange(prologue) || KvPath.hasParameter(prologue, "atomic");
  }

  private HttpResponse answerOrProblem(ServerRequest request, Caller caller) {
    try {
      return service.answer(request, caller);
    } catch (RuntimeException | Error e) {
      return ThrownResponses.of(e, request);
    }
  }

  private Optional<String> keyspace(HttpPrologue prologue) {
    String[] segments = prologue.uriPath().rawPath().split("/", 4);
    return Optional.of(segments.length > 2 ? segments[2] : "")
        .filter(name -> cluster.get().flatMap(state -> state.keyspace(name)).isPresent());
  }
}
