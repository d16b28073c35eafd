package dev.kvorum.kvnode.text;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Writes lines of JSON (NDJSON) in which keys and values are any bytes; for one thread. */
public final class JsonLines {

  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .characterEscapes(new LineBreakEscapes())
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          // By default each thread keeps buffers, and so each connection.
          .recyclerPool(JsonRecyclerPools.newBoundedPool(16))
          .build();

  /** Longer values are written piece by piece, so that a slow client holds no copy of them. */
  private static final int COPIED_BYTES_MAX = 8 << 10;

  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = ONES << 7;
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  /** Reports invalid UTF-8, where {@code new String} would replace and lose bytes. */
  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();

  private CharBuffer text = CharBuffer.allocate(0);

  /** Closing it leaves {@code out} open. */
  public JsonGenerator open(OutputStream out) throws IOException {
    return JSON.createGenerator(out).setRootValueSeparator(null);
  }

  /** Writes bytes that aren't UTF-8 as the member {@code name64}. */
  public void member(JsonGenerator json, String name, byte[] bytes) throws IOException {
    long marks = marks(bytes);
    if ((marks & HIGH_BITS) == 0) {
      json.writeFieldName(name);
      if (marks == 0) {
        json.writeRawUTF8String(bytes, 0, bytes.length);
      } else {
        json.writeUTF8String(bytes, 0, bytes.length);
      }
    } else if (bytes.length > COPIED_BYTES_MAX) {
      longMember(json, name, bytes);
    } else {
      text = text.capacity() < bytes.length ? CharBuffer.allocate(bytes.length) : text.clear();
      if (utf8.reset().decode(ByteBuffer.wrap(bytes), text, true).isError()) {
        byte[] encoded = Base64Text.asciiOf(bytes);
        json.writeFieldName(name + "64");
        json.writeRawUTF8String(encoded, 0, encoded.length); // needs no escapes
      } else {
        json.writeFieldName(name);
        json.writeString(text.array(), 0, text.position());
      }
    }
  }

  /**
   * Looks at eight bytes at a time. One of {@link #HIGH_BITS} is set if a byte is not ASCII, and
   * another bit if one needs an escape.
   */
  private static long marks(byte[] bytes) {
    long all = 0;
    long escaped = 0;
    for (int at = 0; at < bytes.length; at += Long.BYTES) {
      long word = wordAt(bytes, at);
      all |= word;
      // A byte that is less than what is subtracted gets its high bit.
      escaped |=
          (word - ONES * ' ') | ((word ^ (ONES * '"')) - ONES) | ((word ^ (ONES * '\\')) - ONES);
    }
    return (all & HIGH_BITS) | (escaped & HIGH_BITS) >>> 1;
  }

  /** Blanks stand for bytes beyond the end. */
  private static long wordAt(byte[] bytes, int at) {
    if (bytes.length - at >= Long.BYTES) {
      return (long) WORDS.get(bytes, at);
    }
    long word = ONES * ' ';
    for (int i = at; i < bytes.length; i++) {
      word = word << Byte.SIZE | (bytes[i] & 0xff);
    }
    return word;
  }

  private static void longMember(JsonGenerator json, String name, byte[] bytes) throws IOException {
    if (utf8Length(bytes) == bytes.length) {
      json.writeFieldName(name);
      json.writeString(
          new InputStreamReader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8), -1);
    } else {
      json.writeFieldName(name + "64");
      json.writeBinary(Base64Variants.MODIFIED_FOR_URL, bytes, 0, bytes.length);
    }
  }

  /** How many bytes from the first on are valid UTF-8. */
  public static int utf8Length(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    CharBuffer ignored = CharBuffer.allocate(Math.min(bytes.length, COPIED_BYTES_MAX));
    while (decoder.decode(rest, ignored.clear(), true).isOverflow()) {}
    return rest.position();
  }
}
