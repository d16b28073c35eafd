package dev.kvorum.kvnode.http.common;

import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import io.helidon.http.HeaderNames;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.Optional;

/** Reads complete bodies up to a limit. An incomplete body never leaves this class. */
public final class BodyReader {

  private BodyReader() {}

  /** A value with its share of {@link ValueMemory}, which {@link #close} returns. */
  public record ReservedValue(byte[] value, ValueMemory memory) implements AutoCloseable {
    @Override
    public void close() {
      memory.release(value.length);
    }
  }

  /** Waits for memory and reads a value; refuses it with 503 if there is none in time. */
  public static ReservedValue readValue(
      ServerRequest request, int bytesMax, ValueMemory memory, long deadlineNanos) {
    if (isChunked(request)) {
      return readChunkedValue(request.content().inputStream(), bytesMax, memory, deadlineNanos);
    }
    int length = length(request, bytesMax);
    await(length, memory, deadlineNanos);
    int held = length;
    try {
      byte[] value = whole(request, length);
      held = 0;
      return new ReservedValue(value, memory);
    } finally {
      memory.release(held);
    }
  }

  /**
   * The length of a chunked body is unknown in advance: a small value reserves no memory, and a
   * larger one reserves enough for the largest. Otherwise many requests each hold some memory and
   * wait for more, and none completes.
   */
  private static ReservedValue readChunkedValue(
      InputStream content, int bytesMax, ValueMemory memory, long deadlineNanos) {
    int smallMax = Math.min(ValueMemory.SMALL_BYTES_MAX, bytesMax);
    byte[] first = read(content, in -> in.readNBytes(smallMax + 1));
    if (first.length <= smallMax) {
      return new ReservedValue(first, memory);
    }
    await(bytesMax, memory, deadlineNanos);
    int held = bytesMax;
    try {
      Optional<byte[]> value = chunks(first, content, bytesMax);
      if (value.isPresent()) {
        memory.releaseExcess(value.get().length, bytesMax);
        held = 0;
        return new ReservedValue(value.get(), memory);
      }
    } finally {
      memory.release(held);
    }
    throw tooLarge(content, bytesMax);
  }

  /** Refuses a longer body with 413. */
  public static byte[] read(ServerRequest request, int bytesMax) {
    return whole(request, length(request, bytesMax));
  }

  /**
   * Skips a body that has no meaning and refuses what {@link #read} refuses: a request after a
   * malformed body must not be carried out. Returns its length.
   */
  public static long discard(ServerRequest request, int bytesMax) {
    boolean hasBody = length(request, bytesMax) > 0 || isChunked(request);
    long bytes = hasBody ? discard(request.content().inputStream()) : 0;
    if (bytes > bytesMax) {
      throw tooLarge(bytesMax);
    }
    return bytes;
  }

  /** The declared length of the body, or {@code bytesMax} if it is chunked. */
  static int length(ServerRequest request, int bytesMax) {
    if (!request.content().hasEntity()) {
      return 0;
    }
    if (isChunked(request)) {
      return bytesMax;
    }
    long declared = request.headers().contentLength().orElse(0);
    if (declared > bytesMax) {
      throw Problem.of(
              ProblemType.BODY_TOO_LARGE,
              "The body has " + declared + " bytes; at most " + bytesMax + " are allowed.")
          .asException();
    }
    return (int) declared;
  }

  /**
   * @param length from {@link #length}
   */
  static byte[] whole(ServerRequest request, int length) {
    if (isChunked(request)) {
      InputStream content = request.content().inputStream();
      return chunks(HttpResponse.NO_BODY, content, length)
          .orElseThrow(() -> tooLarge(content, length));
    }
    if (length == 0) {
      return HttpResponse.NO_BODY;
    }
    InputStream content = request.content().inputStream();
    // Reading to the exact length spares the copies of readAllBytes.
    byte[] body = new byte[length];
    if (read(content, in -> in.readNBytes(body, 0, length)) < length) {
      throw new CloseConnectionException("the client left in the middle of a body");
    }
    return body;
  }

  /** The complete chunked body, whose first bytes have been read; empty if it is too large. */
  private static Optional<byte[]> chunks(byte[] first, InputStream content, int bytesMax) {
    var all = new SequenceInputStream(new ByteArrayInputStream(first), content);
    byte[] body = read(all, in -> in.readNBytes(bytesMax + 1));
    return body.length > bytesMax ? Optional.empty() : Optional.of(body);
  }

  private interface Reading<T> {
    T of(InputStream content) throws IOException;
  }

  private static <T> T read(InputStream content, Reading<T> reading) {
    try {
      return reading.of(content);
    } catch (RequestException e) {
      throw e; // answered by MalformedRequests
    } catch (IOException | RuntimeException e) {
      throw new CloseConnectionException("the client left in the middle of a body", e);
    }
  }

  private static void await(int bytes, ValueMemory memory, long deadlineNanos) {
    if (!memory.reserve(bytes, deadlineNanos)) {
      throw Problem.busy(Limit.REQUEST_MEMORY).asException();
    }
  }

  private static boolean isChunked(ServerRequest request) {
    return request.headers().contains(HeaderNames.TRANSFER_ENCODING);
  }

  /**
   * Skips the rest of the body, which may take minutes, and holds no memory for it. Otherwise the
   * connection is closed with unread bytes, and the client may not get the response.
   */
  private static Problem.ProblemException tooLarge(InputStream rest, int bytesMax) {
    discard(rest);
    return tooLarge(bytesMax);
  }

  private static long discard(InputStream content) {
    return read(content, in -> in.transferTo(OutputStream.nullOutputStream()));
  }

  private static Problem.ProblemException tooLarge(int bytesMax) {
    return Problem.of(
            ProblemType.BODY_TOO_LARGE, "The body may have at most " + bytesMax + " bytes.")
        .asException();
  }
}
