package dev.kvorum.kvnode.text;

import java.util.Base64;

/**
 * Bytes as text: base64url without padding (RFC 4648 §5), which needs no escaping in a URL. Padding
 * is accepted and never written.
 */
public final class Base64Text {

  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
  private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

  private Base64Text() {}

  public static String of(byte[] bytes) {
    return ENCODER.encodeToString(bytes);
  }

  /** The same in ASCII. */
  public static byte[] asciiOf(byte[] bytes) {
    return ENCODER.encode(bytes);
  }

  /** Throws {@link IllegalArgumentException} where the text is not base64url. */
  public static byte[] bytes(String text) {
    return DECODER.decode(text);
  }
}
