package dev.kvorum.client.call;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * The writers of a client, and the keyspaces that take none. A shard keeps a record for each writer
 * that it has seen lately, so the one that was returned last is lent first. Thread-safe.
 */
public final class WriterPool {
  private static final int ID_BYTES = 16;
  private static final long REFUSAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Deque<Writer> idle = new ArrayDeque<>();
  private final Map<String, Long> refusedAtNanos = new HashMap<>();

  /** Has one request open at a time. */
  static final class Writer {
    private final String id = Base64.getUrlEncoder().withoutPadding().encodeToString(randomId());
    private long number;

    /** The {@code ID.N} of a new request. */
    String next() {
      return id + "." + ++number;
    }
  }

  WriterPool() {}

  Writer borrow() {
    synchronized (this) {
      if (!idle.isEmpty()) {
        return idle.pop();
      }
    }
    return new Writer();
  }

  synchronized void giveBack(Writer writer) {
    idle.push(writer);
  }

  /** Notes that a write has worked without its writer, after it was refused with it. */
  public synchronized void refusedIn(String keyspace) {
    refusedAtNanos.put(keyspace, System.nanoTime());
  }

  /** The repetition with which a request in this keyspace begins. */
  public synchronized Repetition usable(Repetition wanted, String keyspace) {
    Long since = refusedAtNanos.get(keyspace);
    return since != null && System.nanoTime() - since < REFUSAL_NANOS
        ? wanted.withoutWriter()
        : wanted;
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
