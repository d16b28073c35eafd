package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.log.Wal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/** Writes small files of a node, and repeats the writes for which the disk has no room. */
final class DeferredWrites {
  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  @FunctionalInterface
  interface Write {
    void run() throws IOException;
  }

  private final Wal wal;
  private final Executor background;
  private final Map<String, Write> deferred = new ConcurrentSkipListMap<>();
  private long nextNanos;

  DeferredWrites(Wal wal, Executor background, long now) {
    this.wal = wal;
    this.background = background;
    nextNanos = now;
  }

  /**
   * Called in the background. No write overtakes appends that wait for room in the log.
   *
   * @param what names the content; a later write of it replaces one that still waits
   * @return false if it waits for room
   */
  boolean write(String what, Write write) {
    try {
      if (wal.waitsForRoom() || !findsRoom(write)) {
        deferred.put(what, write);
        return false;
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(what + " can't be written", e);
    }
  }

  /** Called on the replica thread. */
  void tick(long now) {
    if (!deferred.isEmpty() && now - nextNanos >= 0) {
      nextNanos = now + RETRY_NANOS;
      for (String what : List.copyOf(deferred.keySet())) {
        Write write = Objects.requireNonNull(deferred.remove(what));
        background.execute(() -> write(what, write));
      }
    }
  }

  private boolean findsRoom(Write write) throws IOException {
    try {
      write.run();
      return true;
    } catch (IOException e) {
      if (wal.space().isLackOfSpace(e)) {
        return false;
      }
      throw e;
    }
  }
}
