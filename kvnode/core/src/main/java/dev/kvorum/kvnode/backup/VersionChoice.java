package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides what the salvaged disks together say about a key of a leaderless keyspace (safety rule
 * L15). Pure.
 */
public final class VersionChoice {

  /** The replicas of each disk, by their first hash. */
  private final List<NavigableMap<Long, SalvagedReplica>> disks = new ArrayList<>();

  public enum Verdict {
    KEPT,

    /** The key is kept, although its deletion may have been forgotten. */
    IN_DOUBT,

    DELETED
  }

  public record Choice(BackupRow newest, Verdict verdict) {}

  public VersionChoice(List<List<SalvagedReplica>> replicasByDisk) {
    for (List<SalvagedReplica> replicas : replicasByDisk) {
      disks.add(new TreeMap<>());
      replicas.forEach(replica -> disks.getLast().put(replica.shard().from(), replica));
    }
  }

  /**
   * @param rows of one key, by the index of the disk; one at least
   */
  public Choice of(Map<Integer, BackupRow> rows) {
    BackupRow newest =
        rows.values().stream().max(Comparator.comparingLong(BackupRow::version)).orElseThrow();
    if (newest.isDeletion()) {
      return new Choice(newest, Verdict.DELETED);
    }
    int hash = PartitionKey.hash(newest.key());
    List<SalvagedReplica> holders = new ArrayList<>();
    List<SalvagedReplica> lacking = new ArrayList<>();
    for (int disk = 0; disk < disks.size(); disk++) {
      BackupRow row = rows.get(disk);
      Optional<SalvagedReplica> replica = replicaOf(disk, hash);
      if (row == null) {
        replica.filter(each -> newest.version() <= each.forgotten()).ifPresent(lacking::add);
      } else if (row.version() == newest.version()) {
        replica.ifPresent(holders::add);
      }
    }
    return new Choice(newest, judge(holders, lacking));
  }

  /**
   * @param holders have the newest value
   * @param lacking have no row of the key, and may have forgotten a deletion of that value
   */
  private static Verdict judge(List<SalvagedReplica> holders, List<SalvagedReplica> lacking) {
    Verdict verdict = Verdict.KEPT;
    for (SalvagedReplica other : lacking) {
      // A holder that has reached the same bound has seen every deletion that the other forgot.
      boolean isRefuted = holders.stream().anyMatch(each -> each.forgotten() >= other.forgotten());
      boolean isComplete = other.condition() == SalvagedReplica.Condition.COMPLETE;
      // The empty successor of a lost shard lacks keys that nobody has deleted.
      boolean isSameShard =
          holders.stream().anyMatch(each -> each.shard().id().equals(other.shard().id()));
      if (isComplete && isSameShard && !isRefuted) {
        return Verdict.DELETED;
      }
      if (isComplete || !isRefuted) {
        verdict = Verdict.IN_DOUBT;
      }
    }
    return verdict;
  }

  private Optional<SalvagedReplica> replicaOf(int disk, int hash) {
    return Optional.ofNullable(disks.get(disk).floorEntry(Integer.toUnsignedLong(hash)))
        .map(Map.Entry::getValue)
        .filter(replica -> replica.shard().range().contains(hash));
  }
}
