package dev.kvorum.kvnode.shard.replica.context;

import dev.kvorum.kvnode.engine.EngineException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The damage that was found in the engines and snapshots of this node's replicas, and that nobody
 * has dealt with yet. Thread-safe.
 */
public final class DamageReports {
  /**
   * @param stopsReplica false if only a read has failed, so that the replica can go on
   */
  public record Report(String cause, boolean stopsReplica) {}

  private final Map<Long, Report> byReplica = new ConcurrentSkipListMap<>();

  public void readFailed(long replica, EngineException damage) {
    byReplica.putIfAbsent(replica, new Report(String.valueOf(damage.getMessage()), false));
  }

  public void stopped(long replica, EngineException damage) {
    byReplica.merge(
        replica,
        new Report(String.valueOf(damage.getMessage()), true),
        (first, next) -> first.stopsReplica() ? first : next);
  }

  /** A live view, by replica; a report is dealt with by removing it. */
  public Map<Long, Report> byReplica() {
    return byReplica;
  }
}
