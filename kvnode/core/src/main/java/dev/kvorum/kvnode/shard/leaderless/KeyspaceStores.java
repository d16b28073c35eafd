package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.Snapshot;
import dev.kvorum.kvnode.shard.transaction.TransactionCoordinator;
import java.util.function.Function;

/**
 * Finds the store for the mode of a keyspace.
 *
 * @param raft for keyspaces whose shards have leaders
 * @param transactions for their transactions in several partitions
 * @param snapshots of such a keyspace, by its name
 */
public record KeyspaceStores(
    ClusterMap map,
    KeyValueStore raft,
    KeyValueStore leaderless,
    TransactionCoordinator transactions,
    Function<String, Snapshot> snapshots) {

  /** Waits for a newer map if the keyspace is unknown: it may have been made just now. */
  public KeyValueStore of(String keyspace) {
    if (map.shardsOf(keyspace).isEmpty()) {
      var _ = raft.layout(keyspace);
    }
    return known(keyspace);
  }

  /** Never waits: a batch asks for the group of one line after the other. */
  public KeyValueStore known(String keyspace) {
    return isLeaderless(keyspace) ? leaderless : raft;
  }

  public boolean isLeaderless(String keyspace) {
    return map.isLeaderless(keyspace);
  }

  /**
   * Writes to the store that is {@link #known}.
   *
   * @param waitUntilNanos a transaction across shards may wait for memory until this time
   */
  public Outcome.OfWrite write(
      String keyspace, Command command, long deadlineNanos, long waitUntilNanos) {
    return command instanceof Transaction transaction
            && !isLeaderless(keyspace)
            && !transaction.isInOnePartition()
        ? transactions.commit(keyspace, transaction, deadlineNanos, waitUntilNanos)
        : known(keyspace).write(keyspace, command, deadlineNanos);
  }

  public Snapshot snapshot(String keyspace) {
    KeyValueStore store = of(keyspace);
    return isLeaderless(keyspace) ? store.snapshot(keyspace) : snapshots.apply(keyspace);
  }
}
