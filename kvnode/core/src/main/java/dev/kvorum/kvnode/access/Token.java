package dev.kvorum.kvnode.access;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * A user's secret: {@code kvt_<id>_<secret>_<crc>}, all in hexadecimal. The id may be shown. The
 * checksum tells a token that was copied badly from one that is unknown.
 */
public final class Token {

  /** Lets scanners for leaked secrets find tokens. */
  public static final String PREFIX = "kvt_";

  private static final int ID_BYTES = 6;
  private static final int SECRET_BYTES = 32;
  private static final int CRC_CHARS = 8;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{12}");
  private static final Pattern WHOLE = Pattern.compile(PREFIX + ID + "_[0-9a-f]{64}_[0-9a-f]{8}");
  private static final Pattern SECRET_IN_TEXT = Pattern.compile("(" + PREFIX + ID + "_)\\w+");

  private final String text;

  private Token(String text) {
    this.text = text;
  }

  /**
   * @param random must be cryptographically strong
   */
  public static Token generate(RandomGenerator random) {
    String body = PREFIX + hex(random, ID_BYTES) + "_" + hex(random, SECRET_BYTES) + "_";
    return new Token(body + checksum(body));
  }

  /** Empty for a text that is no token, or a damaged one. */
  public static Optional<Token> parse(String text) {
    return WHOLE.matcher(text).matches()
            && text.endsWith(checksum(text.substring(0, text.length() - CRC_CHARS)))
        ? Optional.of(new Token(text))
        : Optional.empty();
  }

  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /** Any text with the secrets of its tokens replaced, for logs and messages (safety rule S13). */
  public static String redact(String any) {
    return any.contains(PREFIX) ? SECRET_IN_TEXT.matcher(any).replaceAll("$1***") : any;
  }

  public String id() {
    return text.substring(PREFIX.length(), PREFIX.length() + 2 * ID_BYTES);
  }

  /** With the secret. */
  public String text() {
    return text;
  }

  public String sha256() {
    return HexFormat.of()
        .formatHex(Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return redact(text);
  }

  private static String hex(RandomGenerator random, int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String checksum(String body) {
    var crc = new CRC32();
    crc.update(body.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
