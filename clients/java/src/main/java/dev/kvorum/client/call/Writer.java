package dev.kvorum.client.call;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;

/** Names requests so that shards recognize a repeat. It has one request open at a time. */
public final class Writer {
  /** How many lines a bulk batch with a writer may have. */
  public static final int LINES_MAX = 256;

  /**
   * How long after its first attempt a write in doubt may be repeated. Nodes forget writers and
   * idempotency keys after ten minutes, and would then apply a repeat a second time.
   */
  public static final Duration REPEAT_TIME_MAX = Duration.ofMinutes(5);

  private static final int ID_BYTES = 16;

  private final String id = Base64.getUrlEncoder().withoutPadding().encodeToString(randomId());
  private long number;

  /** The {@code ID.N} of a new request. */
  public String next() {
    return id + "." + ++number;
  }

  /** {@link SecureRandom} reads the same device, but loading it would slow down {@code kv put}. */
  private static byte[] randomId() {
    byte[] id = new byte[ID_BYTES];
    try (InputStream device = new FileInputStream("/dev/urandom")) {
      if (device.readNBytes(id, 0, ID_BYTES) == ID_BYTES) {
        return id;
      }
    } catch (IOException noSuchDevice) {
      // As on Windows.
    }
    new SecureRandom().nextBytes(id);
    return id;
  }
}
