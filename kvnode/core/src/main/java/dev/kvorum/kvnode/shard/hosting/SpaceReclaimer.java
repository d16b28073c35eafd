package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.log.DiskSpace;
import dev.kvorum.kvnode.log.DiskSpaceMonitor;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.context.SnapshotDiskBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.function.LongPredicate;

/**
 * Compacts engines, one after the other: after mass deletions, while disk space is low, and in
 * keyspaces above their quota. An engine gives the space of deleted keys back when more is written,
 * and puts may be refused just then.
 *
 * <p>Engines only estimate their garbage. So where puts are refused, the others that have changed
 * are compacted too, with pauses, if a copy fits.
 *
 * <p>An engine is also compacted once scans have spent about as long on its replaced values as that
 * takes.
 */
final class SpaceReclaimer {
  private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());
  private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SHORT_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** The pause after a compaction as a multiple of its time: its reads and writes slow others. */
  private static final int PAUSE_FACTOR = 10;

  /** While space is short, this part of an engine is worth a compaction; otherwise half. */
  private static final int GAIN_DIVISOR = 8;

  /** Less garbage than this part of the reserve is worth none. */
  private static final int RESERVE_DIVISOR = 128;

  /** Stepping over one replaced value takes about as long as compacting so many bytes. */
  private static final int BYTES_PER_SKIPPED_VERSION = 64;

  /** Even the smallest compaction writes and syncs files. */
  private static final int SKIPPED_VERSIONS_MIN = 100_000;

  /** Snapshots wait for a compaction, which takes some seconds up to this size. */
  private static final long SCANNED_BYTES_MAX = 256 << 20;

  /** Instead of an applied index: the compaction is repeated even without changes. */
  private static final long FAILED = -1;

  private record Choice(Candidate candidate, Reason reason) {}

  private record Candidate(long replica, Engine engine, long bytes, long liveBytes) {
    long garbageBytes() {
      return Math.max(0, bytes - liveBytes);
    }
  }

  /**
   * @param applied the engine's index; without changes another compaction is mostly vain
   * @param trustedFromNanos until then the estimate is ignored, because it has promised too much
   */
  private record Compaction(long applied, long trustedFromNanos) {}

  private enum Reason {
    GARBAGE,
    REFUSED_PUTS,
    SLOW_SCANS
  }

  private final BackgroundQueues backgroundQueues;
  private final SnapshotDiskBudget room;
  private final DiskSpaceMonitor space;
  private final Clock clock;

  /** Engines forget their garbage at a restart, so each is tried even if it seems not to fit. */
  private final boolean hasStartedLow;

  /** The last compaction of each replica, the latest last. */
  private final SequencedMap<Long, Compaction> compacted = new LinkedHashMap<>();

  private boolean isUnderWay;

  /** Whether the last compaction was worth its work; then the next one may be, too. */
  private boolean hasGained;

  /** The end of the pause, and that of the shorter one while space is short. */
  private long nextNanos;

  private long nextUrgentNanos;

  /** When an engine without known garbage may be compacted. */
  private long nextGuessNanos;

  SpaceReclaimer(
      BackgroundQueues backgroundQueues,
      SnapshotDiskBudget room,
      DiskSpaceMonitor space,
      Clock clock) {
    this.backgroundQueues = backgroundQueues;
    this.room = room;
    this.space = space;
    this.clock = clock;
    hasStartedLow = space.usableBytes() < space.limits().clearBytes();
    nextNanos = clock.nanos();
    nextUrgentNanos = nextNanos;
    nextGuessNanos = nextNanos;
  }

  /** Whether to call {@link #compactNext} now; false from then until that has ended. Any thread. */
  synchronized boolean isDue(long now) {
    if (isUnderWay || now - (isSpaceShort() ? nextUrgentNanos : nextNanos) < 0) {
      return false;
    }
    isUnderWay = true;
    nextNanos = now + PAUSE_NANOS;
    nextUrgentNanos = now + SHORT_PAUSE_NANOS;
    return true;
  }

  /** Whether space is low or soon will be. */
  boolean isSpaceShort() {
    return space.isShort();
  }

  /**
   * @param engines by replica
   */
  void compactNext(SortedMap<Long, Engine> engines, LongPredicate isAboveQuota) {
    var all = new ArrayList<Candidate>();
    engines.forEach(
        (replica, engine) ->
            all.add(new Candidate(replica, engine, engine.allocatedBytes(), engine.liveBytes())));
    synchronized (this) {
      compacted.keySet().retainAll(engines.keySet());
      Optional<Choice> chosen =
          withMostGarbage(all)
              .map(each -> new Choice(each, Reason.GARBAGE))
              .or(
                  () ->
                      waitingLongest(all, isAboveQuota)
                          .map(each -> new Choice(each, Reason.REFUSED_PUTS)))
              .or(() -> slowingScans(all).map(each -> new Choice(each, Reason.SLOW_SCANS)));
      isUnderWay = chosen.isPresent();
      // The queue of snapshots, too: no engine is restored or closed meanwhile.
      chosen.ifPresent(
          next -> backgroundQueues.copy(() -> compact(next.candidate(), next.reason())));
    }
  }

  synchronized boolean isCompacting() {
    return isUnderWay;
  }

  private Optional<Candidate> withMostGarbage(List<Candidate> all) {
    List<Candidate> worthwhile =
        all.stream()
            .filter(each -> isWorthwhile(each.garbageBytes(), each) && isTrusted(each))
            .toList();
    long garbage = worthwhile.stream().mapToLong(Candidate::garbageBytes).sum();
    return isSpaceShort() || garbage >= space.limits().reserveBytes()
        ? worthwhile.stream()
            .min(Comparator.comparingDouble(each -> (double) each.liveBytes() / each.bytes()))
        : Optional.empty();
  }

  private boolean isWorthwhile(long gainBytes, Candidate of) {
    return gainBytes
        > Math.max(
            of.bytes() / (isSpaceShort() ? GAIN_DIVISOR : 2),
            space.limits().reserveBytes() / RESERVE_DIVISOR);
  }

  private boolean isTrusted(Candidate candidate) {
    Compaction last = compacted.get(candidate.replica());
    return last == null
        || clock.nanos() - last.trustedFromNanos() >= 0 && (isLow() || hasChanged(candidate));
  }

  private Optional<Candidate> waitingLongest(List<Candidate> all, LongPredicate isAboveQuota) {
    if (isSpaceShort() && clock.nanos() - nextGuessNanos < 0) {
      return Optional.empty();
    }
    List<Long> order = List.copyOf(compacted.keySet());
    return all.stream()
        .filter(
            each ->
                (isLow() || hasGained && isSpaceShort() || isAboveQuota.test(each.replica()))
                    && hasChanged(each))
        .filter(
            each ->
                each.liveBytes() <= room.freeBytes() - bytesToLeave(each, Reason.REFUSED_PUTS)
                    || hasStartedLow && !compacted.containsKey(each.replica()))
        .min(Comparator.comparing(each -> order.indexOf(each.replica())));
  }

  private Optional<Candidate> slowingScans(List<Candidate> all) {
    return all.stream()
        .filter(
            each ->
                each.engine().skippedVersions()
                    > Math.max(SKIPPED_VERSIONS_MIN, each.bytes() / BYTES_PER_SKIPPED_VERSION))
        .filter(
            each ->
                !isSpaceShort()
                    && each.bytes()
                        <= Math.min(
                            SCANNED_BYTES_MAX,
                            room.freeBytes() - bytesToLeave(each, Reason.SLOW_SCANS)))
        .max(Comparator.comparingLong(each -> each.engine().skippedVersions()));
  }

  private boolean hasChanged(Candidate candidate) {
    Compaction last = compacted.get(candidate.replica());
    return last == null || last.applied() != candidate.engine().appliedIndex();
  }

  private boolean isLow() {
    return space.space() != DiskSpace.OK;
  }

  private void compact(Candidate candidate, Reason reason) {
    Engine engine = candidate.engine();
    long begun = clock.nanos();
    long applied = engine.appliedIndex();
    long leftBytes = bytesToLeave(candidate, reason);
    backgroundQueues.throwIfStopping();
    try {
      engine.compact(() -> backgroundQueues.isStopping() || room.freeBytes() < leftBytes);
    } catch (EngineException e) {
      if (!e.isDamage()) {
        e.throwUnlessDiskFull();
      }
      applied = FAILED;
      LOG.log(
          System.Logger.Level.WARNING,
          "replica %d can't be compacted: %s".formatted(candidate.replica(), e.getMessage()));
    }
    long took = clock.nanos() - begun;
    long gainBytes = candidate.bytes() - engine.allocatedBytes();
    synchronized (this) {
      hasGained = isWorthwhile(gainBytes, candidate);
      long now = clock.nanos();
      isUnderWay = false;
      long pause = reason == Reason.SLOW_SCANS ? SHORT_PAUSE_NANOS : PAUSE_NANOS;
      nextNanos = now + Math.max(pause, PAUSE_FACTOR * took);
      long urgentPause = isLow() ? 0 : took;
      nextUrgentNanos = now + (applied == FAILED ? PAUSE_NANOS / 2 : urgentPause);
      nextGuessNanos = hasGained ? now : now + PAUSE_FACTOR * took;
      compacted.putLast(
          candidate.replica(),
          new Compaction(applied, reason == Reason.GARBAGE && !hasGained ? nextNanos : now));
    }
  }

  /**
   * A compaction causes no refused put, unless most of the engine is garbage. Once puts are
   * refused, it may use more of the disk.
   */
  private long bytesToLeave(Candidate candidate, Reason reason) {
    if (!isLow()) {
      return room.floorBytes()
          + (candidate.garbageBytes() > candidate.liveBytes()
              ? space.limits().fullBytes()
              : space.limits().lowBytes());
    }
    return switch (reason) {
      case GARBAGE -> Math.min(room.floorBytes(), room.freeBytes() / 2);
      case REFUSED_PUTS, SLOW_SCANS -> room.freeBytes() * 2 / 3;
    };
  }
}
