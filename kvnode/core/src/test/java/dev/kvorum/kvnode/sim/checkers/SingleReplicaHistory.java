package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The writes that single replicas of a leaderless keyspace have acknowledged. */
public final class SingleReplicaHistory {

  private final RunTotals totals;

  /** By key: the highest versions that were acknowledged. */
  private final Map<String, Long> puts = new HashMap<>();

  private final Map<String, Long> deletions = new HashMap<>();

  /** Keys with a deletion that may have happened, at any time. */
  private final Set<String> perhapsDeleted = new HashSet<>();

  public SingleReplicaHistory(RunTotals totals) {
    this.totals = totals;
  }

  public void written(String key, Outcome.OfWrite outcome) {
    switch (outcome) {
      case Outcome.Replaced(long version) -> puts.merge(key, version, Math::max);
      case Outcome.Deleted(long version) -> deletions.merge(key, version, Math::max);
      default -> throw new SimFailure("a write to one replica ended as " + outcome);
    }
    totals.count("leaderless writes to one replica");
  }

  public void mayBeDeleted(String key) {
    perhapsDeleted.add(key);
  }

  /** Checks what a healed cluster has: the newest acknowledged write or a newer one. */
  public void checkKept(String key, Outcome.OfRead found) {
    long put = puts.getOrDefault(key, 0L);
    long deletion = deletions.getOrDefault(key, 0L);
    boolean kept =
        found instanceof Outcome.Found value
            ? value.version() >= Math.max(put, deletion)
            : deletion >= put || perhapsDeleted.contains(key);
    SimFailure.check(
        kept, "a write that one replica has acknowledged is kept", key, put, deletion, found);
    totals.count("keys written to one replica that were kept");
  }
}
