package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Keys as they are typed: text, or base64 for those that aren't text. */
public final class KeyEncoding {

  private KeyEncoding() {}

  /** The key, which must be given in exactly one of the two ways. */
  static byte[] ofOne(Optional<String> text, Optional<String> base64) {
    if (text.isPresent() == base64.isPresent()) {
      throw CommandFailedException.usage(
          text.isPresent() ? "KEY and --key64 are both given" : "a key is missing",
          "Give KEY, or --key64 for one that isn't text.");
    }
    return text.map(KeyEncoding::ofText).orElseGet(() -> ofBase64(base64.orElseThrow()));
  }

  public static byte[] ofText(String text) {
    if (text.isEmpty()) {
      throw CommandFailedException.usage("a key has at least one byte", "");
    }
    // The JVM has replaced bytes that it could not decode: a write would go to another key.
    if (text.indexOf('\ufffd') >= 0) {
      throw CommandFailedException.usage(
          "the key has bytes that are not UTF-8",
          "Give it as --key64, for example: --key64 \"$(printf '\\xff' | base64)\"");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Takes both alphabets, with or without padding, and the line ends that {@code base64} inserts.
   */
  public static byte[] ofBase64(String base64) {
    String url = base64.replaceAll("[=\\s]", "").replace('+', '-').replace('/', '_');
    try {
      byte[] key = Base64.getUrlDecoder().decode(url);
      if (key.length > 0) {
        return key;
      }
      throw CommandFailedException.usage("a key has at least one byte", "");
    } catch (IllegalArgumentException unreadable) {
      throw CommandFailedException.usage(
          "'" + base64 + "' is not base64", "For example: --key64 \"$(printf 'a//b' | base64)\"");
    }
  }
}
