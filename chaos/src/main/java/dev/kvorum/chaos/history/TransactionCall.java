package dev.kvorum.chaos.history;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A transaction as its client saw it. No value is written twice to a key, no key is deleted, and
 * each write is on the condition that the key has the value that was read.
 *
 * @param name for people
 * @param endedAt counts only if it has committed
 * @param read by key, the values that it got, checked or was to replace; {@link #MISSING} for a key
 *     that was never written
 * @param written by key; each of these keys is in {@code read} too
 */
public record TransactionCall(
    String name,
    long beganAt,
    long endedAt,
    End end,
    Map<String, String> read,
    Map<String, String> written) {
  public static final String MISSING = "";

  public enum End {
    COMMITTED,
    NOT_DONE,
    UNKNOWN
  }

  public TransactionCall {
    read = Collections.unmodifiableMap(new TreeMap<>(read));
    written = Collections.unmodifiableMap(new TreeMap<>(written));
    if (!read.keySet().containsAll(written.keySet())) {
      throw new IllegalArgumentException(name + " writes a key without a condition");
    }
    if (written.containsValue(MISSING)) {
      throw new IllegalArgumentException(name + " writes the value of a missing key");
    }
  }
}
