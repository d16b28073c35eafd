package dev.kvorum.client;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What a call is about.
 *
 * @param operation its name for the listener and for messages
 * @param key empty unless the call is on one key
 */
record CallSubject(String operation, boolean isWrite, Optional<byte[]> key) {
  private static final int SHOWN_BYTES_MAX = 100;

  static CallSubject of(Operation operation) {
    return new CallSubject(
        operation.type().word, operation.isWrite(), Optional.of(operation.key()));
  }

  /** As {@code put of key 'a'}. A long key is shortened, and stays on one line. */
  String withKey() {
    if (key.isEmpty()) {
      return operation;
    }
    int length = Math.min(key.get().length, SHOWN_BYTES_MAX);
    String text = new String(key.get(), 0, length, StandardCharsets.UTF_8);
    return "%s of key '%s%s'"
        .formatted(
            operation, text.replaceAll("\\p{Cc}", "?"), length < key.get().length ? "..." : "");
  }
}
