package dev.kvorum.client.call;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * The writers of a client, and the keyspaces that take none. A shard keeps a record for each writer
 * that it has seen lately, so the one that was returned last is lent first. Thread-safe.
 */
public final class WriterPool {
  private static final long REFUSAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Deque<Writer> idle = new ArrayDeque<>();
  private final Map<String, Long> refusedAtNanos = new HashMap<>();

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
}
