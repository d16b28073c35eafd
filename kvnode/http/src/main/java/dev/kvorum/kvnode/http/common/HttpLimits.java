package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import java.time.Duration;

/**
 * Limits for clients. A response that refuses a request for one of them names its value
 * (docs/reference/limits.md).
 *
 * @param keyBytesMax of a key, after percent-decoding; above it 414
 * @param valueBytesMax of a value; above it 413
 * @param scanRowsMax rows in the response to one scan
 * @param requests limits for concurrent requests
 * @param timeouts of requests and connections
 */
public record HttpLimits(
    int keyBytesMax, int valueBytesMax, int scanRowsMax, Concurrency requests, Timeouts timeouts) {

  public static final HttpLimits DEFAULT =
      new HttpLimits(1 << 10, 1 << 20, 10_000, Concurrency.DEFAULT, Timeouts.DEFAULT);

  /**
   * Beyond any of them but the first, requests get 503. The heap budget limits their sum; the sizes
   * here keep one kind of request from taking all of it.
   *
   * @param connectionsMax per listener; further ones wait in the kernel's backlog
   * @param inFlightMax requests per listener, without watches
   * @param largeBytesMax memory for large values in request bodies; as much again for responses,
   *     and for pages of scans
   */
  public record Concurrency(int connectionsMax, int inFlightMax, int largeBytesMax) {

    public static final Concurrency DEFAULT = of(HeapBudget.ofThisJvm());

    public static Concurrency of(HeapBudget heap) {
      int share = Math.clamp(heap.account(HeapShare.REQUESTS).limitBytes(), 1, Integer.MAX_VALUE);
      return new Concurrency(12_000, 2_048, share / 5);
    }
  }

  /**
   * @param request how long a request without {@code ?timeout=} may take
   * @param requestMax the largest {@code ?timeout=}
   * @param idleConnection an idle connection is closed after this time; longer than proxies keep
   *     theirs, so that the proxy closes first and never sends into a closing connection
   * @param stalledClient how long a client may take to send a request, or to read the response,
   *     before it is cut off: otherwise stalled requests use up {@code inFlightMax}. It starts anew
   *     after a number of bytes ({@code ClientStallTimer}). In 30 s TCP retransmits a lost packet
   *     some seven times
   */
  public record Timeouts(
      Duration request, Duration requestMax, Duration idleConnection, Duration stalledClient) {
    public static final Timeouts DEFAULT =
        new Timeouts(
            Duration.ofSeconds(5),
            Duration.ofSeconds(60),
            Duration.ofMinutes(65),
            Duration.ofSeconds(30));
  }

  /**
   * For the request line: a fully percent-encoded key of {@link #keyBytesMax}, and as much again
   * for a cursor; above it 414.
   */
  public static final int REQUEST_LINE_BYTES_MAX = 16 << 10;

  /** For all headers together; above it 400. */
  public static final int HEADER_BYTES_MAX = 16 << 10;

  /**
   * For a refused body, which is read and discarded so that the client can read the response; with
   * a longer one the connection is cut off. It is far above every limit of a body, as many clients
   * read only after they have sent everything.
   */
  public static final int DISCARD_BYTES_MAX = 64 << 20;

  /** For the body of a batch; above it 413. */
  public static final int BATCH_BYTES_MAX = 8 << 20;

  /** For a batch, without blank lines; above it 413. */
  public static final int BATCH_LINES_MAX = 1 << 16;

  /** For the body of an atomic batch, which is one entry of a log; above it 413. */
  public static final int ATOMIC_BATCH_BYTES_MAX = 1 << 20;

  /** For a body on the admin port. */
  public static final int ADMIN_BODY_BYTES_MAX = 4 << 10;
}
