package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.DecisionTable;
import dev.kvorum.kvnode.shard.machine.LockedKey;
import dev.kvorum.kvnode.shard.machine.PartitionLocks;
import dev.kvorum.kvnode.shard.machine.RetryRecords;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.TransactionTables;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.machine.result.Tickets;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state and the keys of a shard at one index of its log, for a backup or a snapshot. It pins
 * files or memory of the engine until it is closed. One thread at a time uses it.
 */
public final class ShardView implements AutoCloseable {

  private final View view;
  private final ShardState state;
  private final Counters counters;
  private final long index;

  private final List<PartitionLocks> locks;
  private final Map<AttemptId, Outcome.Decided> decisions;

  /** Empty while it isn't known which of the locks are committed. */
  private volatile Optional<CommittedView> committed = Optional.empty();

  private ShardView(View view, ShardState state, TransactionTables tables) {
    this.view = view;
    this.state = state;
    counters = Counters.decode(view.get(EngineKeys.COUNTERS));
    index = view.appliedIndex();
    locks = tables.locks().all();
    decisions = Map.copyOf(tables.decisions().decisions());
    if (openAttempts().isEmpty()) {
      setCommits(Map.of());
    }
  }

  /** Empty for a replica that has no state yet. Called between two batches of the machine. */
  public static Optional<ShardView> of(StateMachine machine) {
    View view = machine.engine().view();
    Optional<ShardView> taken = Optional.empty();
    try {
      taken =
          view.get(EngineKeys.SHARD)
              .map(ShardState::decode)
              .map(
                  state ->
                      new ShardView(view, state, machine.keyValues().orElseThrow().transactions()));
      return taken;
    } finally {
      // A store that has failed is opened again only after all its views are closed.
      if (taken.isEmpty()) {
        view.close();
      }
    }
  }

  /** The attempts that have prepared writes here. The views of their homes know if they commit. */
  public List<AttemptId> openAttempts() {
    return locks.stream()
        .filter(PartitionLocks::hasWrites)
        .map(PartitionLocks::attempt)
        .distinct()
        .toList();
  }

  /** The tickets of those attempts that this shard has decided. Any thread. */
  public Map<AttemptId, Tickets> decisionsOf(List<AttemptId> attempts) {
    return DecisionTable.ticketsOf(decisions, attempts);
  }

  /**
   * From now on the rows have the prepared writes with these tickets, and no others. Any thread.
   */
  public void setCommits(Map<AttemptId, Tickets> commits) {
    committed = Optional.of(CommittedView.of(view, locks, commits, counters.stampMillis()));
  }

  /** Whether rows can be read: there are no open attempts, or their commits are set. */
  public boolean isReadable() {
    return committed.isPresent();
  }

  /** The tickets of all attempts that this shard has decided. */
  public Map<AttemptId, Tickets> decisions() {
    return decisionsOf(List.copyOf(decisions.keySet()));
  }

  /** A key as it will be if the attempt that has locked it commits. */
  public record PreparedRow(PartitionLocks lock, BackupRow row) {}

  public List<PreparedRow> preparedRows(Selection selection) {
    List<PreparedRow> rows = new ArrayList<>();
    for (PartitionLocks lock : locks) {
      if (selection.hashes().contains(lock.hash())) {
        var commit = new Tickets(new int[] {lock.hash()}, new long[] {lock.ticket()});
        View after =
            CommittedView.of(
                view, List.of(lock), Map.of(lock.attempt(), commit), counters.stampMillis());
        lock.keys().stream()
            .filter(LockedKey::isWrite)
            .forEach(key -> rows.add(new PreparedRow(lock, rowIn(after, key.key(), selection))));
      }
    }
    return rows;
  }

  /** One page of a range, as a scan of the shard would have read it at the view's moment. */
  public ShardScan scan(ScanRequest request) {
    long stamp = counters.stampMillis();
    try (var rows =
        new ShardRows(
            committed.orElseThrow(),
            state,
            stamp,
            new TreeMap<>(Arrays::compareUnsigned),
            () -> stamp,
            request)) {
      return RowMerge.page(List.of(rows), request, _ -> true);
    }
  }

  public ShardState state() {
    return state;
  }

  public Counters counters() {
    return counters;
  }

  public long index() {
    return index;
  }

  /**
   * The keys to read.
   *
   * @param hashes a part of the shard's range, or all of it
   * @param wallAheadMillis how far the wall clock is ahead of the shard's time
   */
  public record Selection(HashRange hashes, long wallAheadMillis) {}

  /**
   * @param next where the next rows begin; empty after the last
   */
  public record Rows(List<BackupRow> rows, Optional<byte[]> next) {
    public Rows withoutTtls() {
      return new Rows(
          rows.stream().filter(row -> row.expiresAtMillis() == StoredValue.NEVER).toList(), next);
    }
  }

  /**
   * Reads rows in key order, without those that have expired. A loading shard shows all rows as
   * they were loaded.
   *
   * @param bytesMax how much to read, with the keys that are left out; a larger row comes alone
   */
  public Rows read(Selection selection, byte[] from, int bytesMax) {
    List<BackupRow> rows = new ArrayList<>();
    long bytes = 0;
    try (Cursor pairs =
        committed
            .orElseThrow()
            .scan(EngineKeys.data(new KeyRange(from, new byte[0])), Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        byte[] key = EngineKeys.userKeyOf(pair.key());
        int size = pair.key().length + pair.value().length;
        if (bytes > 0 && bytes + size > bytesMax) {
          return new Rows(rows, Optional.of(key));
        }
        bytes += size;
        if (selection.hashes().contains(PartitionKey.hash(key))) {
          row(key, StoredValue.decode(pair.value()), selection).ifPresent(rows::add);
        }
      }
    }
    return new Rows(rows, Optional.empty());
  }

  /**
   * As {@link #read}, for the keys that have changed after some positions, in no order. One that is
   * gone is a deletion, also if it has only expired (safety rule H4).
   *
   * @return empty if the history lacks some of these changes
   */
  public Optional<Rows> readChanges(
      Selection selection, List<WatchPosition> after, byte[] from, int bytesMax) {
    return changes(selection, after).map(changed -> changed.read(from, bytesMax));
  }

  /** As {@link #readChanges}, and each key with a TTL counts as changed. */
  public Optional<Rows> readChangesAndDeadlines(
      Selection selection, List<WatchPosition> after, byte[] from, int bytesMax) {
    return changes(selection, after)
        .map(changed -> changed.withDeadlinesOf(state.range()).read(from, bytesMax));
  }

  private Optional<IncrementRows> changes(Selection selection, List<WatchPosition> after) {
    return IncrementRows.after(
        after,
        committed.orElseThrow(),
        state,
        key -> rowIn(committed.orElseThrow(), key, selection));
  }

  /** As {@link #read}, for the {@link RetryRecords}. They go on at an engine key. */
  public Rows readRetryRecords(byte[] from, int bytesMax) {
    List<BackupRow> rows = new ArrayList<>();
    long bytes = 0;
    for (KeyRange range : RetryRecords.rangesOf(state.range())) {
      try (Cursor pairs =
          view.scan(range.intersect(new KeyRange(from, new byte[0])), Direction.FORWARD)) {
        while (pairs.hasNext()) {
          BackupRow row = RetryRecords.export(pairs.next(), counters.stampMillis());
          bytes += row.bytes();
          if (bytes > bytesMax && !rows.isEmpty()) {
            return new Rows(rows, Optional.of(row.key()));
          }
          rows.add(row);
        }
      }
    }
    return new Rows(rows, Optional.empty());
  }

  private BackupRow rowIn(View rows, byte[] key, Selection selection) {
    Optional<byte[]> stored = rows.get(EngineKeys.data(key));
    return stored
        .flatMap(bytes -> row(key, StoredValue.decode(bytes), selection))
        .orElse(BackupRow.deletion(key));
  }

  private Optional<BackupRow> row(byte[] key, StoredValue stored, Selection selection) {
    long deadline = stored.deadlineMillis();
    if (deadline == StoredValue.NEVER || state.settings().loading()) {
      return Optional.of(new BackupRow(key, stored.value(), stored.version(), deadline));
    }
    return StoredValue.isExpired(deadline, counters.stampMillis())
        ? Optional.empty()
        : Optional.of(
            new BackupRow(
                key, stored.value(), stored.version(), deadline + selection.wallAheadMillis()));
  }

  @Override
  public void close() {
    view.close();
  }
}
