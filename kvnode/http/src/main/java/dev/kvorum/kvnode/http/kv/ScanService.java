package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.admission.WaitBudget;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.connection.TrackedConnection;
import dev.kvorum.kvnode.http.usage.RequestUsage;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.Snapshot;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * Scans ranges of keys.
 *
 * <pre>{@code
 * curl 'http://127.0.0.1:8081/kv/default?prefix=greetings/&limit=2'
 * {"key":"greetings/de","value":"hallo","etag":"\"8\""}
 * {"key":"greetings/en","value":"hello","etag":"\"7\""}
 * {"cursor":"AQAADWdyZWV0aW5ncy9lbgAACmdyZWV0aW5nczA…"}
 * }</pre>
 *
 * <p>The response is streamed in pages, so that a node holds at most one of them. The first page is
 * read before the status is sent. If the response reaches its size limit or deadline, or memory or
 * a shard isn't available, or the caller loses its right, it ends with a cursor and is complete up
 * to there. A response that breaks off has no last chunk.
 */
final class ScanService {

  /** Per page: small compared to the heap, and enough to amortise the cost of a call. */
  private static final int PAGE_ROWS_MAX = 1024;

  /** Keys and values per page; a single larger row still fits. */
  private static final int PAGE_BYTES_MAX = 1 << 20;

  /** Per page of a count. */
  private static final int COUNTED_ROWS_MAX = 2048;

  /**
   * A listing asks for so many rows for each that its last page had. A shard that doesn't skip
   * folders itself then reads little of a large folder, and many small ones at once.
   */
  private static final int LISTING_GROWTH = 16;

  /** A page goes to the socket in pieces of this size. */
  private static final int WRITE_BYTES_MAX = 64 << 10;

  /** Per response: then it ends with a cursor. */
  private static final int ANSWER_BYTES_MAX = 32 << 20;

  private final KeyValueStore store;
  private final HttpLimits limits;

  private final ValueMemory pages;

  ScanService(KeyValueStore store, HttpLimits limits, RequestMemory memory) {
    this.store = store;
    this.limits = limits;

    pages = memory.phase("answer-bytes", limits.requests().largeBytesMax(), 1);
  }

  HttpResponse answer(String keyspace, ServerRequest request, Caller caller) {
    QueryParameters queryParameters = QueryParameters.of(request.prologue(), ScanParameters.KNOWN);
    long deadlineNanos =
        System.nanoTime() + WaitBudget.restNanos(RequestOptions.timeout(queryParameters, limits));
    LineFormat format = LineFormat.of(queryParameters);
    var pagedScan =
        new PagedScan(
            keyspace,
            ScanParameters.of(keyspace, queryParameters, limits, store, caller),
            deadlineNanos);
    boolean isStreamed = false;
    try {
      ScanResult first = pagedScan.read();
      if (first instanceof ScanResult.Refused refused) {
        return OutcomeResponses.of(refused.why());
      }
      if (pagedScan.due.isEmpty()) {
        return Problems.busy(Limit.REQUEST_MEMORY);
      }
      // The body of an answer to HEAD is never written, so it would not close the scan.
      isStreamed = !request.prologue().method().text().equals("HEAD");
      return new HttpResponse.Streamed(
          Status.OK_200,
          List.of(format.contentType(), CacheControl.NO_CACHE),
          out -> {
            try (pagedScan) {
              pagedScan.write(format, out, caller);
            }
          });
    } finally {
      if (!isStreamed) {
        pagedScan.close();
      }
    }
  }

  private static int heapBytes(ScanResult.Page page) {
    int bytes = page.bytes();
    return bytes <= ValueMemory.SMALL_BYTES_MAX
        ? bytes
        : bytes + page.rows().size() * ScanResult.Row.OBJECT_BYTES + bufferBytes(bytes);
  }

  private static int bufferBytes(int pageBytes) {
    return Math.min(2 * pageBytes, WRITE_BYTES_MAX);
  }

  /** One scan, page by page. */
  private final class PagedScan implements AutoCloseable {
    private final String keyspace;
    private final ScanParameters parameters;
    private final long deadlineNanos;
    private final Optional<Snapshot> snapshot;
    private KeyRange rest;
    private int pageRowsMax;
    private long rows;
    private long written;

    /** The page that has been read and not yet written. Its memory is reserved. */
    private Optional<ScanResult.Page> due = Optional.empty();

    PagedScan(String keyspace, ScanParameters parameters, long deadlineNanos) {
      this.keyspace = keyspace;
      this.parameters = parameters;
      this.deadlineNanos = deadlineNanos;
      snapshot = parameters.isSnapshot() ? Optional.of(store.snapshot(keyspace)) : Optional.empty();
      rest = parameters.from().range();
      pageRowsMax = parameters.isCount() ? COUNTED_ROWS_MAX : PAGE_ROWS_MAX;
    }

    /** Reads the next page, which is due if there is memory for it. */
    ScanResult read() {
      var request =
          new ScanRequest(
              rest,
              parameters.from().direction(),
              parameters.consistency(),
              Math.min(rowsLeft(), pageRowsMax),
              PAGE_BYTES_MAX,
              parameters.ofPages());
      ScanResult result =
          snapshot.isPresent()
              ? snapshot.get().scan(request, deadlineNanos)
              : store.scan(keyspace, request, deadlineNanos);
      due =
          result instanceof ScanResult.Page page && pages.claim(heapBytes(page))
              ? Optional.of(page)
              : Optional.empty();
      return result;
    }

    void write(LineFormat format, OutputStream out, Caller caller) throws IOException {
      var lines = new ScanLines(format, parameters.projection(), out);
      var count = new RangeCount(parameters.projection(), lines);
      snapshot.ifPresent(_ -> RequestUsage.current().endPauses());
      lines.begin();
      Optional<KeyRange> more = Optional.of(rest);
      while (due.isPresent()) {
        more = writeDue(lines, count, out);
        if (more.isPresent() && !isEnough() && count.folders() < limits.scanRowsMax()) {
          rest = more.get();
          TrackedConnection.current().restAfterLongWrite();
          if (caller.stillHas(now -> now.mayRead(keyspace, parameters.from().range()))) {
            read();
          }
        }
      }
      if (parameters.isCount()) {
        count.end();
      }
      lines.end(more.map(range -> parameters.cursor(range).text(keyspace)));
    }

    /** Returns the rest of the range. The page is released before the next one is read. */
    private Optional<KeyRange> writeDue(ScanLines lines, RangeCount count, OutputStream out)
        throws IOException {
      ScanResult.Page page = due.orElseThrow();
      due = Optional.empty();
      try {
        if (parameters.isCount()) {
          count.add(page.rows());
        } else {
          int bytes = page.bytes();
          if (bytes > ValueMemory.SMALL_BYTES_MAX) {
            var buffered = new BufferedOutputStream(out, bufferBytes(bytes));
            lines.rows(page.rows(), buffered);
            buffered
                .flush(); // Helidon buffers the first part of a response until there is a second
          } else {
            lines.rows(page.rows(), out);
          }
          written += bytes;
        }
      } finally {
        pages.release(heapBytes(page));
      }
      rows += page.rows().size();
      if (parameters.ofPages().hasFolders()) {
        pageRowsMax =
            Math.clamp((long) page.rows().size() * LISTING_GROWTH, LISTING_GROWTH, PAGE_ROWS_MAX);
      }
      return page.more();
    }

    @Override
    public void close() {
      due.ifPresent(page -> pages.release(heapBytes(page)));
      due = Optional.empty();
      snapshot.ifPresent(Snapshot::close);
    }

    private int rowsLeft() {
      return parameters.isCount()
          ? Integer.MAX_VALUE
          : parameters.rowsMax().getAsInt() - (int) rows;
    }

    private boolean isEnough() {
      return (snapshot.isEmpty() && RequestUsage.current().spareBytes() == 0)
          || rowsLeft() == 0
          || written >= ANSWER_BYTES_MAX
          || System.nanoTime() - deadlineNanos >= 0;
    }
  }
}
