package dev.kvorum.kvnode.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import io.helidon.http.Header;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Writes lines of JSON (NDJSON) in which keys and values are any bytes; for one thread. */
public final class JsonLines {

  static final Header CONTENT_TYPE =
      HeaderValues.createCached(HeaderNames.CONTENT_TYPE, "application/x-ndjson");

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          .build();

  /** Throws for invalid UTF-8, where {@code new String} would replace and lose bytes. */
  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();

  /** Closing it leaves {@code out} open. */
  public JsonGenerator open(OutputStream out) throws IOException {
    return JSON.createGenerator(out).setRootValueSeparator(null);
  }

  /** Writes bytes that aren't UTF-8 as the member {@code name64}. */
  public void member(JsonGenerator json, String name, byte[] bytes) throws IOException {
    try {
      json.writeStringField(name, utf8.decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      json.writeStringField(name + "64", Base64Text.of(bytes));
    }
  }
}
