package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.tracing.SpanExport;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/**
 * Where slow requests, traces and the log of writes go.
 *
 * @param slowRequest a request is slow if it is in the store for longer
 * @param spans empty without a collector
 */
public record HttpTracing(
    Duration slowRequest, EventLog events, Optional<SpanExport> spans, OutputStream writeLog) {
  /** Not {@code System.out}, whose lock a blocked write would hold, and which hides errors. */
  private static final OutputStream STANDARD_OUTPUT = new FileOutputStream(FileDescriptor.out);

  public HttpTracing(Duration slowRequest, EventLog events, Optional<SpanExport> spans) {
    this(slowRequest, events, spans, STANDARD_OUTPUT);
  }

  /** For ports without a node: no request is slow, and there is no collector. */
  static HttpTracing none() {
    return new HttpTracing(
        Duration.ofDays(1), new EventLog(Clock.SYSTEM, new ClusterMap()), Optional.empty());
  }
}
