package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.log.Disk;
import dev.kvorum.kvnode.meta.map.MetaFile;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says whether this node may repair damage by itself. A disk that needs that again and again is
 * failing, and each repair loads the other nodes. The file outlasts restarts and a new identity.
 * Thread-safe.
 */
public final class RepairPolicy {
  private static final System.Logger LOG = System.getLogger(RepairPolicy.class.getName());
  private static final int REPAIRS_MAX = 3;

  /**
   * @param atMillis when the last repairs began, by the date
   */
  record History(List<Long> atMillis) {}

  private final RepairOptions options;
  private final Clock clock;
  private final MetaFile<History> file;
  private List<Long> begun = List.of();

  public RepairPolicy(RepairOptions options, Disk disk, Clock clock) {
    this.options = options;
    this.clock = clock;
    file = new MetaFile<>(disk, DataDirectory.REPAIRS, History.class, Set.of(ChecksumStatus.WHOLE));
    try {
      begun = file.read().map(History::atMillis).orElse(List.of());
    } catch (IOException | IllegalStateException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          DataDirectory.REPAIRS + " can't be read, so earlier repairs don't count");
    }
  }

  public synchronized Repair judge() {
    if (!options.isAutomatic()) {
      return Repair.TURNED_OFF;
    }
    return recent().count() < REPAIRS_MAX ? Repair.AUTOMATIC : Repair.TOO_OFTEN;
  }

  /** Counts a repair, of however many replicas. */
  public synchronized void count() {
    // The date may be wrong now, so repairs that seem old may count again after its correction.
    Stream<Long> kept = begun.stream().skip(Math.max(0, begun.size() - 2 * REPAIRS_MAX));
    begun = Stream.concat(kept, Stream.of(clock.wallMillis())).toList();
    try {
      file.write(new History(begun));
    } catch (IOException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          DataDirectory.REPAIRS + " can't be written: " + e.getMessage());
    }
  }

  Duration retryAfter() {
    return options.retryAfter();
  }

  private Stream<Long> recent() {
    return begun.stream()
        .filter(at -> Math.abs(clock.wallMillis() - at) < options.period().toMillis());
  }
}
