package dev.kvorum.kvnode.http.connection;

import dev.kvorum.kvnode.http.common.HttpLimits;
import io.helidon.common.buffers.DataReader;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a connection between the client and Helidon. It knows where each request begins, and
 * so adds what Helidon lacks: HTTP/1.0, bytes outside ASCII in a path, and strict chunk parsing.
 *
 * <p>Only Helidon parses request lines and headers, so that there is one interpretation. For a
 * plain request this class only searches the end of the first line. For the connection's thread.
 */
final class RequestStream {

  /** Waits for the next bytes of a client; null at the end of the stream. */
  interface Client {

    /** The first bytes of a request, while the connection is idle. */
    byte @Nullable [] awaitRequest();

    /** More bytes of a request that has begun. */
    byte @Nullable [] awaitMore();

    /**
     * Begins to read the next bytes on another thread. Returns the condition that the stream has
     * ended instead, which also unparks the calling thread.
     */
    default BooleanSupplier watchForEnd() {
      return () -> false;
    }
  }

  /**
   * Helidon's headers keep the pieces that they were read from. With a whole read as one piece, a
   * client that sends many requests at once would have them in memory twice.
   */
  private static final int HEAD_PIECE_BYTES = 2 << 10;

  private static final byte[] NOTHING = {};
  private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The part of the request that Helidon reads next. */
  private enum Part {
    REQUEST_LINE,
    HEADERS,
    BODY,
    CHUNKS
  }

  private final Client client;
  private final IntConsumer holdHead;
  private final int headPieceBytes;
  private final DataReader reader = new RenewingReader(this::next);

  private Part part = Part.REQUEST_LINE;
  private boolean http10;

  /** Bytes from the client that Helidon hasn't read yet. */
  private byte[] ahead = NOTHING;

  /** For a body with a length: the bytes that Helidon hasn't read yet. */
  private long bodyBytes;

  @SuppressWarnings("NullAway.Init") // headersEnd sets it before the first chunk
  private ChunkDecoder chunks;

  /** What Helidon has got of the current request up to the end of its headers. */
  private int headBytes;

  /**
   * @param holdHead is told how long the request line and headers are so far, and may throw
   */
  RequestStream(Client client, IntConsumer holdHead) {
    this(client, holdHead, HEAD_PIECE_BYTES);
  }

  RequestStream(Client client, IntConsumer holdHead, int headPieceBytes) {
    this.headPieceBytes = headPieceBytes;
    this.holdHead = holdHead;
    this.client = client;
  }

  /** For Helidon. */
  DataReader reader() {
    return reader;
  }

  /** Whether the current request is HTTP/1.0. */
  boolean http10() {
    return http10;
  }

  /** See {@link Client#watchForEnd}. */
  BooleanSupplier watchForEnd() {
    return client.watchForEnd();
  }

  boolean hasBytesAhead() {
    return ahead.length > 0;
  }

  /** Helidon has read the headers of a request. */
  void headersEnd(BodyFraming bodyFraming) {
    int given = reader.available();
    holdHead.accept(headBytes - given);
    headBytes = 0;
    switch (bodyFraming) {
      case BodyFraming.Length(long bytes) -> {
        if (given > bytes) {
          takeBack(given); // includes the next request
          given = 0;
        }
        bodyBytes = bytes - given;
        part = bodyBytes > 0 ? Part.BODY : Part.REQUEST_LINE;
      }
      case BodyFraming.Chunks() -> {
        takeBack(given);
        chunks = new ChunkDecoder(HttpLimits.DISCARD_BYTES_MAX);
        part = Part.CHUNKS;
      }
    }
  }

  /** Moves the bytes that Helidon has got, but not read, back to {@link #ahead}. */
  private void takeBack(int given) {
    if (given > 0) {
      ahead = RequestLine.joined(reader.readBytes(given), ahead);
    }
  }

  private byte @Nullable [] next() {
    return switch (part) {
      case REQUEST_LINE -> headPiece(requestLine());
      case HEADERS -> {
        holdHead.accept(headBytes);
        yield headPiece(more());
      }
      case BODY -> body();
      case CHUNKS -> chunk();
    };
  }

  private byte @Nullable [] headPiece(byte @Nullable [] bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] piece = first(headPieceBytes, bytes);
    headBytes += piece.length;
    return piece;
  }

  /** At least the complete first line of a request, unless the client stops before. */
  private byte @Nullable [] requestLine() {
    byte[] bytes = ahead.length > 0 ? more() : client.awaitRequest();
    http10 = false;
    if (bytes != null && !RequestLine.isPlain(bytes)) {
      RequestLine line = RequestLine.complete(bytes, client);
      http10 = line.http10();
      bytes = line.bytes().length > 0 ? line.bytes() : null;
    }
    part = Part.HEADERS;
    return bytes;
  }

  private byte @Nullable [] body() {
    byte[] bytes = more();
    if (bytes == null) {
      return null;
    }
    if (bytes.length > bodyBytes) {
      bytes = first((int) bodyBytes, bytes);
    }
    bodyBytes -= bytes.length;
    if (bodyBytes == 0) {
      part = Part.REQUEST_LINE;
    }
    return bytes;
  }

  /** The decoded data so far, as one chunk for Helidon. */
  private byte @Nullable [] chunk() {
    var data = new ByteArrayOutputStream();
    while (data.size() == 0 && !chunks.ended()) {
      byte[] bytes = more();
      if (bytes == null) {
        return null;
      }
      ahead = bytes; // a malformed body is refused again, without a wait, if Helidon reads again
      first(chunks.decode(bytes, data), bytes);
    }
    var whole = new ByteArrayOutputStream(data.size() + 16);
    if (data.size() > 0) {
      whole.writeBytes(
          (Integer.toHexString(data.size()) + "\r\n").getBytes(StandardCharsets.US_ASCII));
      whole.writeBytes(data.toByteArray());
      whole.write('\r');
      whole.write('\n');
    }
    if (chunks.ended()) {
      whole.writeBytes(LAST_CHUNK);
      part = Part.REQUEST_LINE;
    }
    return whole.toByteArray();
  }

  private byte @Nullable [] more() {
    byte[] bytes = ahead;
    ahead = NOTHING;
    return bytes.length > 0 ? bytes : client.awaitMore();
  }

  /** Returns the first bytes and keeps the rest in {@link #ahead}. */
  private byte[] first(int length, byte[] bytes) {
    ahead = length < bytes.length ? Arrays.copyOfRange(bytes, length, bytes.length) : NOTHING;
    return length < bytes.length ? Arrays.copyOf(bytes, length) : bytes;
  }
}
