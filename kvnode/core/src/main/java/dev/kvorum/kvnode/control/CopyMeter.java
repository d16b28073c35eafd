package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import dev.kvorum.kvnode.text.TimeLeft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Works out the time that the copies of a node still need, from their last rate. Thread-safe. */
public final class CopyMeter {

  /** Less is copied before anybody has read the report. */
  private static final long BYTES_MIN = 16 << 20;

  private static final Duration RATE_WINDOW = Duration.ofSeconds(30);
  private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private final long node;
  private final Map<Group, Copies> byGroup = new HashMap<>();

  public CopyMeter(long node) {
    this.node = node;
  }

  /** Reports each snapshot twice: by its step, and as a part of the node's rebuild. */
  public synchronized List<CopyReport> report(List<CopyProgress> running, long now) {
    Stream<CopyProgress> rebuilds =
        running.stream().filter(copy -> copy.kind().isOfSnapshot()).map(CopyProgress::asRebuild);
    Map<Group, Map<Long, ByteProgress>> groups = new LinkedHashMap<>();
    Stream.concat(running.stream(), rebuilds)
        .forEach(
            copy ->
                groups
                    .computeIfAbsent(Group.of(copy), _ -> new TreeMap<>())
                    .merge(copy.shard(), copy.bytes(), ByteProgress::plus));
    byGroup
        .entrySet()
        .removeIf(each -> !groups.containsKey(each.getKey()) && !each.getValue().mayGoOn(now));
    byGroup.keySet().forEach(paused -> groups.putIfAbsent(paused, Map.of()));
    List<CopyReport> reports = new ArrayList<>();
    groups.forEach(
        (group, byShard) ->
            reports.addAll(
                byGroup
                    .computeIfAbsent(
                        group,
                        _ ->
                            group.kind() == Kind.REBUILD ? new Rebuild() : new Copies(group.kind()))
                    .report(byShard, now)));
    return reports;
  }

  /** Copies that have one time left: those of a kind, or a step of one shard's snapshot. */
  private record Group(Kind kind, OptionalLong shard) {
    static Group of(CopyProgress copy) {
      return new Group(
          copy.kind(),
          copy.kind().isOfSnapshot() ? OptionalLong.of(copy.shard()) : OptionalLong.empty());
    }
  }

  /** Those of one group, since there was none. */
  private class Copies {
    private final Kind kind;
    private final TimeLeft timeLeft = new TimeLeft(RATE_WINDOW);
    private Map<Long, ByteProgress> last = Map.of();

    /** The bytes of the copies that have ended, by shard. */
    private final Map<Long, ByteProgress> ended = new TreeMap<>();

    Copies(Kind kind) {
      this.kind = kind;
    }

    List<CopyReport> report(Map<Long, ByteProgress> running, long now) {
      last.forEach(
          (shard, before) ->
              end(before, running.getOrDefault(shard, ByteProgress.NONE))
                  .ifPresent(bytes -> ended.merge(shard, bytes, ByteProgress::plus)));
      last = running;
      Map<Long, ByteProgress> all = new TreeMap<>(ended);
      running.forEach((shard, bytes) -> all.merge(shard, bytes, ByteProgress::plus));
      ByteProgress sum = all.values().stream().reduce(ByteProgress.NONE, ByteProgress::plus);
      long millisLeft = timeLeft.millis(sum.doneBytes(), sum.leftBytes(), now);
      // People see the sum of these, which must not fall when one ends.
      return (kind == Kind.RESHARDING || kind == Kind.REBUILD ? all : running)
          .entrySet().stream()
              .filter(_ -> sum.totalBytes() >= BYTES_MIN)
              .map(each -> new CopyProgress(kind, each.getKey(), each.getValue()))
              .map(copy -> new CopyReport(node, copy, millisLeft))
              .toList();
    }

    /** Whether the group stays although none of its copies runs. */
    boolean mayGoOn(long now) {
      return false;
    }

    /** What a copy has done, if it has ended. */
    Optional<ByteProgress> end(ByteProgress before, ByteProgress now) {
      return Optional.of(new ByteProgress(before.doneBytes(), 0))
          .filter(_ -> !kind.isOfSnapshot() && now.doneBytes() < before.doneBytes());
    }
  }

  /** All snapshots that the node receives. */
  private final class Rebuild extends Copies {
    private long ranAtNanos;

    Rebuild() {
      super(Kind.REBUILD);
    }

    @Override
    List<CopyReport> report(Map<Long, ByteProgress> running, long now) {
      if (!running.isEmpty()) {
        ranAtNanos = now;
      }
      return super.report(running, now);
    }

    /** The next snapshot may begin a moment after the last one has ended. */
    @Override
    boolean mayGoOn(long now) {
      return now - ranAtNanos < PAUSE_NANOS_MAX;
    }

    /** A snapshot that was dropped half way has done nothing. */
    @Override
    Optional<ByteProgress> end(ByteProgress before, ByteProgress now) {
      boolean wasReceived = before.doneBytes() >= before.totalBytes() / 2;
      return Optional.of(new ByteProgress(before.totalBytes(), 0))
          .filter(_ -> wasReceived && now.equals(ByteProgress.NONE));
    }
  }
}
