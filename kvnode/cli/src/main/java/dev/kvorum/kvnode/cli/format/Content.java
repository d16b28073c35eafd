package dev.kvorum.kvnode.cli.format;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A key or a value. Binary content has a field name of its own in files and in the HTTP API: {@code
 * key64} or {@code value64}, with its base64url.
 */
public sealed interface Content {

  /** The limits of the HTTP API. */
  int KEY_BYTES_MAX = 1 << 10;

  int VALUE_BYTES_MAX = 1 << 20;

  /** Ends the name of what is in base64. */
  String BASE64 = "64";

  int SHOWN_CHARS_MAX = 60;

  byte[] bytes();

  /** Its beginning, for a message. */
  default String shown() {
    return PrintableText.of(new String(bytes(), StandardCharsets.UTF_8), SHOWN_CHARS_MAX);
  }

  boolean isEmpty();

  boolean exceeds(int bytesMax);

  /** Writes a member of the JSON object that is open. */
  void write(JsonGenerator json, String name) throws IOException;

  /**
   * @param text without halves of surrogate pairs, which have no UTF-8
   */
  record Text(String text) implements Content {

    private static final int UTF8_BYTES_MAX = 3; // for each char

    @Override
    public byte[] bytes() {
      return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isEmpty() {
      return text.isEmpty();
    }

    @Override
    public boolean exceeds(int bytesMax) {
      return text.length() > bytesMax / UTF8_BYTES_MAX && bytes().length > bytesMax;
    }

    @Override
    public void write(JsonGenerator json, String name) throws IOException {
      json.writeStringField(name, text);
    }
  }

  /** Any bytes. */
  record Binary(byte[] bytes) implements Content {

    /**
     * Takes both alphabets, with and without padding.
     *
     * @throws IllegalArgumentException where it is no base64
     */
    static Binary ofBase64(String text) {
      String url = text.strip().replace("=", "").replace('+', '-').replace('/', '_');
      try {
        return new Binary(Base64.getUrlDecoder().decode(url));
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException("the text isn't valid base64", wrong);
      }
    }

    @Override
    public boolean isEmpty() {
      return bytes.length == 0;
    }

    @Override
    public boolean exceeds(int bytesMax) {
      return bytes.length > bytesMax;
    }

    @Override
    public void write(JsonGenerator json, String name) throws IOException {
      json.writeStringField(
          name + BASE64, Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
    }
  }
}
