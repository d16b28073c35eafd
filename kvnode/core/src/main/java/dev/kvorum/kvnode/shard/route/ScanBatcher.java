package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Lets scans share their read indexes on a busy node. While the scans that have theirs keep all
 * processors at work, new ones wait, and then ask together. Otherwise nearly each scan costs a
 * round of messages in each shard. Any thread.
 */
final class ScanBatcher {

  /** The others may wait for a disk. */
  private static final long WAIT_NANOS_MAX = Duration.ofMillis(50).toNanos();

  private final Clock clock;
  private final int processors;
  private final AtomicInteger reading = new AtomicInteger();
  private final Queue<ReadPermissions> waiting = new ConcurrentLinkedQueue<>();

  ScanBatcher(Clock clock, int processors) {
    this.clock = clock;
    this.processors = processors;
  }

  /** Asks for the permissions now or soon, and reads when all are answered. */
  <T> T read(ReadPermissions permissions, long deadlineNanos, Supplier<T> read) {
    permissions.whenAnswered(reading::incrementAndGet);
    waiting.add(permissions);
    if (reading.get() >= processors) {
      long now = clock.nanos();
      long until = now + Math.min(WAIT_NANOS_MAX, (deadlineNanos - now) / 4);
      while (!permissions.areAnswered() && clock.nanos() - until < 0) {
        clock.parkNanos(this, until - clock.nanos());
      }
    }
    if (!permissions.areAnswered()) {
      askForAll();
    }
    try {
      permissions.await();
      return read.get();
    } finally {
      if (reading.decrementAndGet() < processors) {
        askForAll();
      }
    }
  }

  /** Shard by shard, so that a replica finds all its reads in one turn. */
  private void askForAll() {
    List<ReadPermissions> batch = new ArrayList<>();
    for (ReadPermissions next = waiting.poll(); next != null; next = waiting.poll()) {
      batch.add(next);
    }
    while (!batch.isEmpty()) {
      batch.removeIf(permissions -> !permissions.askNext());
    }
  }
}
