package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/** Wrong code for the mutants of increments. */
public final class BrokenHistory {
  private BrokenHistory() {}

  public static BackupRow deletionIfAbsent(byte[] key, Optional<byte[]> stored) {
    return stored.isEmpty() ? BackupRow.deletion(key) : null;
  }

  /** Gives all hashes the furthest position of any. */
  public static List<HistoryPart> partsOfShard(
      NavigableMap<Long, Watermark> watermarks, List<WatchPosition> positions, HashRange own) {
    long version =
        positions.stream()
            .filter(each -> each.overlaps(own))
            .mapToLong(WatchPosition::version)
            .max()
            .orElseThrow();
    return HistoryPart.of(watermarks, List.of(new WatchPosition(own, version, version)), own);
  }
}
