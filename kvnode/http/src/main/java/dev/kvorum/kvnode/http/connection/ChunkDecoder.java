package dev.kvorum.kvnode.http.connection;

import io.helidon.http.Status;
import java.io.ByteArrayOutputStream;

/**
 * Decodes a chunked body strictly (RFC 9112 §7.1). Otherwise a proxy and this node may disagree
 * where a request ends, and a request can be smuggled in the body of another.
 *
 * <p>Chunk extensions and trailers are skipped. Anything that violates the RFC is refused, and so
 * are all bytes after it.
 */
final class ChunkDecoder {

  /** For all extensions and trailers of one body together. */
  static final int EXTRA_BYTES_MAX = 4 << 10;

  /** Some clients write leading zeros. */
  private static final int SIZE_DIGITS_MAX = 16;

  private enum State {
    SIZE_BEGINS,
    SIZE,
    /** Whitespace between a size and its extension. */
    SIZE_ENDED,
    EXTENSION,
    SIZE_LINE_ENDS,
    DATA,
    DATA_ENDED,
    DATA_LINE_ENDS,
    /** At the beginning of a trailer line, or of the empty line that ends the body. */
    TRAILER_BEGINS,
    TRAILER_NAME,
    TRAILER_VALUE,
    TRAILER_LINE_ENDS,
    BODY_ENDS,
    ENDED,
    BROKEN
  }

  private final int bytesMax;
  private State state = State.SIZE_BEGINS;

  /** The size of the current chunk; once its data begins, the bytes that remain. */
  private long size;

  private int sizeDigits;
  private int extraBytes;

  /** The sizes of all earlier chunks together. */
  private long total;

  /**
   * @param bytesMax for all chunks together; a chunk that exceeds it is refused once its size is
   *     read
   */
  ChunkDecoder(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Whether the whole body has been read. */
  boolean ended() {
    return state == State.ENDED;
  }

  /**
   * Decodes bytes up to the end of the body and returns how many it consumed; throws {@link
   * io.helidon.http.RequestException} for a malformed body.
   *
   * @param data receives the content of the chunks
   */
  int decode(byte[] bytes, ByteArrayOutputStream data) {
    int at = 0;
    while (at < bytes.length && state != State.ENDED) {
      if (state == State.DATA) {
        int length = (int) Math.min(size, bytes.length - at);
        data.write(bytes, at, length);
        at += length;
        size -= length;
        state = size == 0 ? State.DATA_ENDED : State.DATA;
      } else {
        State before = state;
        state = State.BROKEN; // unless the next byte is as it should be
        state = after(before, bytes[at++]);
      }
    }
    return at;
  }

  private State after(State before, byte next) {
    return switch (before) {
      case SIZE_BEGINS -> digit(next);
      case SIZE -> Character.digit(next, 16) >= 0 ? digit(next) : afterSize(next);
      case SIZE_ENDED -> isBlank(next) ? extra(State.SIZE_ENDED) : extension(next);
      case EXTENSION -> next == '\r' ? State.SIZE_LINE_ENDS : text(next, State.EXTENSION);
      case SIZE_LINE_ENDS -> expect('\n', next, sized());
      case DATA_ENDED -> expect('\r', next, State.DATA_LINE_ENDS);
      case DATA_LINE_ENDS -> expect('\n', next, State.SIZE_BEGINS);
      case TRAILER_BEGINS -> next == '\r' ? State.BODY_ENDS : name(next);
      case TRAILER_NAME -> next == ':' ? extra(State.TRAILER_VALUE) : name(next);
      case TRAILER_VALUE -> next == '\r' ? State.TRAILER_LINE_ENDS : text(next, before);
      case TRAILER_LINE_ENDS -> expect('\n', next, State.TRAILER_BEGINS);
      case BODY_ENDS -> expect('\n', next, State.ENDED);
      case DATA, ENDED, BROKEN -> throw BodyFraming.malformed("The chunked body is malformed.");
    };
  }

  private State digit(byte next) {
    int digit = Character.digit(next, 16);
    if (digit < 0 || ++sizeDigits > SIZE_DIGITS_MAX) {
      throw BodyFraming.malformed("A chunk doesn't begin with its size in hexadecimal digits.");
    }
    size = size << 4 | digit;
    if (size > bytesMax - total) {
      throw BodyFraming.refusal(Status.REQUEST_ENTITY_TOO_LARGE_413, "The chunks are too large.");
    }
    return State.SIZE;
  }

  private State afterSize(byte next) {
    return switch (next) {
      case '\r' -> State.SIZE_LINE_ENDS;
      case ' ', '\t' -> extra(State.SIZE_ENDED);
      default -> extension(next);
    };
  }

  private State extension(byte next) {
    return expect(';', next, extra(State.EXTENSION));
  }

  private State sized() {
    total += size;
    sizeDigits = 0;
    return size == 0 ? State.TRAILER_BEGINS : State.DATA;
  }

  private State name(byte next) {
    boolean token =
        next >= '0' && next <= '9'
            || next >= 'A' && next <= 'Z'
            || next >= 'a' && next <= 'z'
            || "!#$%&'*+-.^_`|~".indexOf(next) >= 0;
    if (!token) {
      throw BodyFraming.malformed("A trailer of the chunked body is malformed.");
    }
    return extra(State.TRAILER_NAME);
  }

  private State text(byte next, State same) {
    if (next >= 0 && next < ' ' && next != '\t' || next == 0x7f) {
      throw BodyFraming.malformed("The chunked body has a control character outside of its data.");
    }
    return extra(same);
  }

  private State extra(State then) {
    if (++extraBytes > EXTRA_BYTES_MAX) {
      throw BodyFraming.malformed(
          "Chunk extensions and trailers may have " + EXTRA_BYTES_MAX + " bytes together.");
    }
    return then;
  }

  private static boolean isBlank(byte next) {
    return next == ' ' || next == '\t';
  }

  private static State expect(char expected, byte next, State then) {
    if (next != expected) {
      throw BodyFraming.malformed("A chunk is longer or shorter than its size, or malformed.");
    }
    return then;
  }
}
