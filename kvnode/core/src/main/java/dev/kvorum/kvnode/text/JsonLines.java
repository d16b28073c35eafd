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
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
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

  /** Throws for invalid UTF-8, where {@code new String} would replace and lose bytes. */
  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();

  /** Closing it leaves {@code out} open. */
  public JsonGenerator open(OutputStream out) throws IOException {
    return JSON.createGenerator(out).setRootValueSeparator(null);
  }

  /** Writes bytes that aren't UTF-8 as the member {@code name64}. */
  public void member(JsonGenerator json, String name, byte[] bytes) throws IOException {
    if (bytes.length > COPIED_BYTES_MAX) {
      longMember(json, name, bytes);
      return;
    }
    try {
      json.writeStringField(name, utf8.decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      json.writeStringField(name + "64", Base64Text.of(bytes));
    }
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
    CharBuffer ignored = CharBuffer.allocate(COPIED_BYTES_MAX);
    while (decoder.decode(rest, ignored.clear(), true).isOverflow()) {}
    return rest.position();
  }
}
