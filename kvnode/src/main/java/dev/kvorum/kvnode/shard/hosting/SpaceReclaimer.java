package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.shard.replica.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.SnapshotDiskBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;

/**
 * Compacts the engines of keyspaces that are above their quota, one after the other. An engine
 * gives the space of deleted keys back when more is written, and puts are refused there.
 */
final class SpaceReclaimer {
  private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());
  private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

  /** The pause after a compaction as a multiple of its time: its reads and writes slow others. */
  private static final int PAUSE_FACTOR = 10;

  private final BackgroundQueues backgroundQueues;
  private final SnapshotDiskBudget room;
  private final Clock clock;

  /**
   * The applied index of each replica at its last compaction, the latest last. Without changes
   * another is vain.
   */
  private final SequencedMap<Long, Long> compacted = new LinkedHashMap<>();

  private boolean isUnderWay;
  private long nextNanos;

  SpaceReclaimer(BackgroundQueues backgroundQueues, SnapshotDiskBudget room, Clock clock) {
    this.backgroundQueues = backgroundQueues;
    this.room = room;
    this.clock = clock;
    nextNanos = clock.nanos();
  }

  /** Whether to call {@link #compactNext} now; false from then until that has ended. Any thread. */
  synchronized boolean isDue(long now) {
    if (isUnderWay || now - nextNanos < 0) {
      return false;
    }
    isUnderWay = true;
    nextNanos = now + PAUSE_NANOS;
    return true;
  }

  /**
   * @param engines of the replicas whose keyspaces are above their quota
   */
  synchronized void compactNext(SortedMap<Long, Engine> engines) {
    compacted.keySet().retainAll(engines.keySet());
    Optional<Map.Entry<Long, Engine>> chosen = next(engines);
    isUnderWay = chosen.isPresent();
    // The queue of snapshots, too: no engine is restored or closed meanwhile.
    chosen.ifPresent(next -> backgroundQueues.copy(() -> compact(next.getKey(), next.getValue())));
  }

  /** The one that has changed and waits longest. */
  private Optional<Map.Entry<Long, Engine>> next(SortedMap<Long, Engine> engines) {
    List<Long> order = List.copyOf(compacted.keySet());
    return engines.entrySet().stream()
        .filter(each -> compacted.getOrDefault(each.getKey(), -1L) < each.getValue().appliedIndex())
        .min(Comparator.comparing(each -> order.indexOf(each.getKey())));
  }

  private void compact(long replica, Engine engine) {
    long begun = clock.nanos();
    long applied = engine.appliedIndex();
    try {
      backgroundQueues.throwIfStopping();
      boolean hadRoom =
          room.runWith(engine.sizeBytes(), () -> engine.compact(backgroundQueues::isStopping));
      if (!hadRoom) {
        warn(replica, "there is no room for a second copy");
      }
    } catch (EngineException e) {
      if (!e.isDiskFull()) {
        throw e;
      }
      warn(replica, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      warn(replica, String.valueOf(e.getMessage()));
    } finally {
      ended(replica, applied, clock.nanos() - begun);
    }
  }

  private static void warn(long replica, String why) {
    LOG.log(
        System.Logger.Level.WARNING,
        "replica %d: its keyspace is above its quota, and can't be compacted: %s"
            .formatted(replica, why));
  }

  private synchronized void ended(long replica, long applied, long tookNanos) {
    isUnderWay = false;
    compacted.putLast(replica, applied);
    nextNanos = clock.nanos() + Math.max(PAUSE_NANOS, PAUSE_FACTOR * tookNanos);
  }
}
