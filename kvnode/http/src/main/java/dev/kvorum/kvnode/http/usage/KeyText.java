package dev.kvorum.kvnode.http.usage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.access.Token;
import dev.kvorum.kvnode.text.Base64Text;
import dev.kvorum.kvnode.text.JsonLines;

/**
 * A key for people and log collectors, without the secret of a token that it may contain.
 *
 * @param text base64url unless the key is UTF-8
 */
public record KeyText(String text, boolean isUtf8) {
  public static KeyText of(byte[] key) {
    return JsonLines.utf8Length(key) == key.length
        ? new KeyText(Token.redact(new String(key, UTF_8)), true)
        : new KeyText(
            Base64Text.of(Token.redact(new String(key, ISO_8859_1)).getBytes(ISO_8859_1)), false);
  }

  /** Adds the member {@code name}, or {@code name64}. */
  ObjectNode addTo(ObjectNode json, String name) {
    return json.put(isUtf8 ? name : name + "64", text);
  }
}
