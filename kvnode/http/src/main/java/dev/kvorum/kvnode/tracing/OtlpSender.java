package dev.kvorum.kvnode.tracing;

import dev.kvorum.kvnode.shard.replica.Stage;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.MemoryMode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Turns requests into spans, and sends them by OTLP over HTTP. For one thread. */
final class OtlpSender implements AutoCloseable {

  /** It would log each failure with a stack trace. A logger that nobody holds forgets its level. */
  private static final Logger LIBRARY_LOG = Logger.getLogger("io.opentelemetry");

  private static final int SERVER_ERROR = 500;

  private final SpanExport.Collector collector;
  private final SpanExporter exporter;

  private final List<SpanData> ended = new ArrayList<>();
  private Optional<String> cluster = Optional.empty();
  private Tracer tracer;

  OtlpSender(SpanExport.Collector collector) {
    this.collector = collector;
    LIBRARY_LOG.setLevel(Level.OFF);
    exporter =
        OtlpHttpSpanExporter.builder()
            .setEndpoint(collector.endpoint().toString())
            .setConnectTimeout(collector.timeout())
            .setTimeout(collector.timeout())
            .setRetryPolicy(null)
            .setMemoryMode(MemoryMode.IMMUTABLE_DATA)
            .build();
    tracer = tracer(cluster);
  }

  private Tracer tracer(Optional<String> clusterId) {
    AttributesBuilder node =
        Attributes.builder()
            .put("service.name", "kvorum")
            .put("service.instance.id", collector.node());
    clusterId.ifPresent(id -> node.put("service.namespace", id));
    return SdkTracerProvider.builder()
        .addSpanProcessor(new Gatherer())
        .addResource(Resource.create(node.build()))
        .build()
        .get("kvorum");
  }

  /** Returns why the collector hasn't taken them, if it hasn't. */
  Optional<String> send(List<TracedRequest> requests) throws InterruptedException {
    if (cluster.isEmpty()) {
      cluster = collector.cluster().get();
      tracer = tracer(cluster);
    }
    Instant origin = Instant.now().minusNanos(System.nanoTime());
    for (TracedRequest request : requests) {
      Span server = serverSpan(request, origin);
      for (Stage stage : request.stages()) {
        child(server, stage, origin).end(origin.plusNanos(stage.endNanos()));
      }
      server.end(origin.plusNanos(request.endNanos()));
    }
    List<SpanData> spans = List.copyOf(ended);
    ended.clear();
    CompletableResultCode result =
        exporter.export(spans).join(collector.timeout().toNanos(), TimeUnit.NANOSECONDS);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return result.isSuccess() ? Optional.empty() : Optional.of(reason(result));
  }

  private Span serverSpan(TracedRequest request, Instant origin) {
    SpanBuilder builder =
        tracer
            .spanBuilder(request.operation() + request.keyspace().map(" "::concat).orElse(""))
            .setSpanKind(SpanKind.SERVER)
            .setParent(request.parent().map(OtlpSender::context).orElse(Context.root()))
            .setStartTimestamp(origin.plusNanos(request.startNanos()))
            .setAttribute("db.system.name", "kvorum")
            .setAttribute("db.operation.name", request.operation())
            .setAttribute("http.response.status_code", request.status());
    request.keyspace().ifPresent(name -> builder.setAttribute("db.namespace", name));
    Span span = builder.startSpan();
    return request.status() >= SERVER_ERROR ? span.setStatus(StatusCode.ERROR) : span;
  }

  private static Context context(TraceParent parent) {
    SpanContext remote =
        SpanContext.createFromRemoteParent(
            parent.traceId(), parent.spanId(), TraceFlags.getSampled(), TraceState.getDefault());
    return Context.root().with(Span.wrap(remote));
  }

  private Span child(Span server, Stage stage, Instant origin) {
    SpanBuilder builder =
        tracer
            .spanBuilder(stage.kind().label())
            .setParent(Context.root().with(server))
            .setStartTimestamp(origin.plusNanos(stage.startNanos()));
    for (String pair : stage.detail().split(" ", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        builder.setAttribute("kvorum." + pair.substring(0, equals), pair.substring(equals + 1));
      }
    }
    return builder.startSpan();
  }

  private static String reason(CompletableResultCode result) {
    Throwable failure = result.getFailureThrowable();
    if (failure == null) {
      return "no answer in time";
    }
    return failure.getCause() == null ? "it has refused them" : failure.getCause().toString();
  }

  @Override
  public void close() {
    exporter.shutdown();
  }

  /** The library's own processors have a queue and a thread, and don't tell what they drop. */
  private final class Gatherer implements SpanProcessor {

    @Override
    public boolean isStartRequired() {
      return false;
    }

    @Override
    public void onStart(Context parent, ReadWriteSpan span) {}

    @Override
    public boolean isEndRequired() {
      return true;
    }

    @Override
    public void onEnd(ReadableSpan span) {
      ended.add(span.toSpanData());
    }
  }
}
