package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.shard.replica.CopyProgress;
import dev.kvorum.kvnode.shard.replica.CopyProgress.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Works out the time that the copies of a node still need, from their last rate. Thread-safe. */
public final class CopyMeter {

  /** Less is copied before anybody has read the report. */
  private static final long BYTES_MIN = 16 << 20;

  private static final long WINDOW_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

  private final long node;
  private final Map<Kind, Copies> byKind = new EnumMap<>(Kind.class);

  public CopyMeter(long node) {
    this.node = node;
  }

  public synchronized List<CopyReport> report(List<CopyProgress> running, long now) {
    List<CopyReport> reports = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      Map<Long, ByteProgress> byShard = new TreeMap<>();
      running.stream()
          .filter(copy -> copy.kind() == kind)
          .forEach(copy -> byShard.merge(copy.shard(), copy.bytes(), ByteProgress::plus));
      if (byShard.isEmpty()) {
        byKind.remove(kind);
      } else {
        reports.addAll(byKind.computeIfAbsent(kind, Copies::new).report(byShard, now));
      }
    }
    return reports;
  }

  private record Sample(long doneBytes, long atNanos) {}

  /** Those of one kind, since there was none. */
  private final class Copies {
    private final Kind kind;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private Map<Long, ByteProgress> last = Map.of();

    /** The bytes of the copies that have ended, by shard. */
    private final Map<Long, ByteProgress> ended = new TreeMap<>();

    Copies(Kind kind) {
      this.kind = kind;
    }

    List<CopyReport> report(Map<Long, ByteProgress> running, long now) {
      last.forEach(
          (shard, before) -> {
            if (running.getOrDefault(shard, ByteProgress.NONE).doneBytes() < before.doneBytes()) {
              ended.merge(shard, new ByteProgress(before.doneBytes(), 0), ByteProgress::plus);
            }
          });
      last = running;
      Map<Long, ByteProgress> all = new TreeMap<>(ended);
      running.forEach((shard, bytes) -> all.merge(shard, bytes, ByteProgress::plus));
      ByteProgress sum = all.values().stream().reduce(ByteProgress.NONE, ByteProgress::plus);
      long millisLeft = millisLeft(sum, now);
      // People see the sum of a resharding's copies, which must not fall when one ends.
      return (kind == Kind.RESHARDING ? all : running)
          .entrySet().stream()
              .filter(_ -> sum.totalBytes() >= BYTES_MIN)
              .map(each -> new CopyProgress(kind, each.getKey(), each.getValue()))
              .map(copy -> new CopyReport(node, copy, millisLeft))
              .toList();
    }

    private long millisLeft(ByteProgress sum, long now) {
      samples.removeIf(sample -> now - sample.atNanos() > WINDOW_NANOS);
      if (samples.isEmpty() || now - samples.getLast().atNanos() >= SAMPLE_NANOS) {
        samples.addLast(new Sample(sum.doneBytes(), now));
      }
      long bytes = sum.doneBytes() - samples.getFirst().doneBytes();
      long nanos = now - samples.getFirst().atNanos();
      return bytes <= 0 || nanos < SAMPLE_NANOS
          ? 0
          : (long) ((double) sum.leftBytes() / bytes * TimeUnit.NANOSECONDS.toMillis(nanos));
    }
  }
}
