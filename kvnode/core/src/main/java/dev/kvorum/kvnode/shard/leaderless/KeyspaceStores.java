package dev.kvorum.kvnode.shard.leaderless;

import dev.kvorum.kvnode.fair.BusyRetries;
import dev.kvorum.kvnode.fair.ShardQueues;
import dev.kvorum.kvnode.meta.ClusterMap;
import dev.kvorum.kvnode.shard.machine.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.shard.route.KeyspaceLayout;
import dev.kvorum.kvnode.shard.route.ReadGroup;
import dev.kvorum.kvnode.shard.route.RecordReserve;
import dev.kvorum.kvnode.shard.route.Snapshot;
import dev.kvorum.kvnode.shard.transaction.TransactionCoordinator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Hands each request to the store for the mode of its keyspace.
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
    Function<String, Snapshot> snapshots,
    RecordReserve records,
    ShardQueues queues,
    BusyRetries retries)
    implements KeyValueStore {

  private KeyValueStore of(String keyspace) {
    queues.noteRequest();
    if (map.shardsOf(keyspace).isEmpty()) {
      var _ = raft.layout(keyspace); // asks for a newer map: it may have been made just now
    }
    return known(keyspace);
  }

  /** Never waits: a batch asks for the group of one line after the other. */
  private KeyValueStore known(String keyspace) {
    return isLeaderless(keyspace) ? leaderless : raft;
  }

  @Override
  public Outcome.OfWrite write(String keyspace, Command command, long deadlineNanos) {
    KeyValueStore store = of(keyspace);
    Command sent = command instanceof Transaction given ? given.withoutNeedlessId() : command;
    Supplier<Outcome.OfWrite> write =
        () ->
            sent instanceof Transaction transaction
                    && !isLeaderless(keyspace)
                    && !transaction.isInOnePartition()
                ? transactions.commit(keyspace, transaction, deadlineNanos)
                : store.write(keyspace, sent, deadlineNanos);
    Supplier<Outcome.OfWrite> recorded =
        () -> records.write(keyspace, sent, deadlineNanos, () -> sendOne(write, deadlineNanos));
    return !queues.isShared()
        ? recorded.get()
        : queues.send(keyspace, sent, deadlineNanos, () -> List.of(recorded.get())).getFirst();
  }

  @Override
  public Outcome.OfWrite writeToOne(String keyspace, Command.Write command, long deadlineNanos) {
    return sendOne(() -> of(keyspace).writeToOne(keyspace, command, deadlineNanos), deadlineNanos);
  }

  @Override
  public boolean isLeaderless(String keyspace) {
    return map.isLeaderless(keyspace);
  }

  @Override
  public OptionalLong groupOf(String keyspace, byte[] key) {
    return known(keyspace).groupOf(keyspace, key);
  }

  @Override
  public List<Outcome.OfWrite> writeGroup(String keyspace, WriteGroup group, long deadlineNanos) {
    KeyValueStore store = of(keyspace);
    Function<WriteGroup, List<Outcome.OfWrite>> write =
        some -> sendGroup(() -> store.writeGroup(keyspace, some, deadlineNanos), deadlineNanos);
    return queues.send(
        keyspace,
        group,
        deadlineNanos,
        () -> records.writeGroup(keyspace, group, deadlineNanos, write));
  }

  @Override
  public Outcome.OfRead read(
      String keyspace, byte[] key, Consistency consistency, long deadlineNanos) {
    KeyValueStore store = of(keyspace);
    // The first try keeps the stack short, which each wait of a virtual thread copies.
    Outcome.OfRead first = store.read(keyspace, key, consistency, deadlineNanos);
    return retries.repeatIfBusy(
        first,
        () -> store.read(keyspace, key, consistency, deadlineNanos),
        Outcome.Busy.class::isInstance,
        deadlineNanos);
  }

  @Override
  public OptionalLong readGroupOf(String keyspace, byte[] key) {
    return known(keyspace).readGroupOf(keyspace, key);
  }

  @Override
  public List<Outcome.OfRead> readGroup(String keyspace, ReadGroup group, long deadlineNanos) {
    return sendGroup(() -> of(keyspace).readGroup(keyspace, group, deadlineNanos), deadlineNanos);
  }

  @Override
  public ScanResult scan(String keyspace, ScanRequest request, long deadlineNanos) {
    return retries.send(
        () -> of(keyspace).scan(keyspace, request, deadlineNanos),
        result -> result instanceof ScanResult.Refused(Outcome.Busy _),
        deadlineNanos);
  }

  @Override
  public ChangesResult changes(String keyspace, ChangesRequest request, long deadlineNanos) {
    return of(keyspace).changes(keyspace, request, deadlineNanos);
  }

  @Override
  public Optional<KeyspaceLayout> layout(String keyspace) {
    return raft.layout(keyspace);
  }

  @Override
  public Snapshot snapshot(String keyspace) {
    KeyValueStore store = of(keyspace);
    return isLeaderless(keyspace) ? store.snapshot(keyspace) : snapshots.apply(keyspace);
  }

  private <T extends Outcome> T sendOne(Supplier<T> request, long deadlineNanos) {
    return retries.send(request, Outcome.Busy.class::isInstance, deadlineNanos);
  }

  private <T extends Outcome> List<T> sendGroup(Supplier<List<T>> request, long deadlineNanos) {
    return retries.send(
        request,
        all -> !all.isEmpty() && all.stream().allMatch(Outcome.Busy.class::isInstance),
        deadlineNanos);
  }
}
