package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardTiles;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.shard.machine.RetryRecords;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Sends the entries of a round to the shards of a standby. Its methods block. */
record StandbyShards(ClusterControl control, Clock clock) {
  static final AdminRequestOutcome ROUND_NOT_OPEN =
      new AdminRequestOutcome.Refused(
          RequestRefusal.conflict("that round of the standby is not open"));

  /** Of the rows that a shard settles in one entry. */
  private static final StepSize SETTLED_BYTES =
      new StepSize("bytes that a standby settles", 1 << 20, 1);

  /** More shards at once would hold up the other replicas of their threads. */
  private static final int SHARDS_AT_ONCE_MAX = 16;

  /** After this time a request answers that settling goes on when it is repeated. */
  private static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  AdminRequestOutcome stage(
      ClusterState state, Keyspace standby, long round, List<BackupRow> rows) {
    ShardTiles tiles = ShardTiles.of(state.shardsOf(standby.name()));
    Map<Long, List<BackupRow>> byShard =
        rows.stream()
            .collect(Collectors.groupingBy(row -> tiles.at(PartitionKey.hash(row.key())).id()));
    return send(state, byShard, own -> new StandbyEntry.Stage(round, own));
  }

  /**
   * Throws {@link IllegalArgumentException} for rows that are no records.
   *
   * @param source the hashes of the shard that the records come from
   */
  AdminRequestOutcome remember(
      ClusterState state, Keyspace standby, long round, HashRange source, List<BackupRow> records) {
    List<ShardDescriptor> shards = state.shardsOf(standby.name());
    Map<Long, List<BackupRow>> byShard = new HashMap<>();
    for (BackupRow record : records) {
      HashRange hashes = RetryRecords.hashesOf(record, source);
      for (ShardDescriptor shard : shards) {
        if (shard.range().intersect(hashes).isPresent()) {
          byShard.computeIfAbsent(shard.id(), _ -> new ArrayList<>()).add(record);
        }
      }
    }
    return send(state, byShard, own -> new StandbyEntry.Remember(round, own));
  }

  private AdminRequestOutcome send(
      ClusterState state,
      Map<Long, List<BackupRow>> byShard,
      Function<List<BackupRow>, StandbyEntry> entry) {
    SequencedMap<Long, StandbyEntry> entries = new TreeMap<>();
    byShard.forEach((shard, rows) -> entries.put(shard, entry.apply(rows)));
    return failure(control.backups().send(entries)).orElse(new AdminRequestOutcome.Done(state));
  }

  /**
   * Lets all shards open the standby's round, and settle the one before it. {@code Accepted} says
   * that some have rows left.
   *
   * @param dateMillis as in {@link StandbyEntry.Settle}
   */
  AdminRequestOutcome settle(ClusterState state, Keyspace keyspace, LongSupplier dateMillis) {
    Standby standby = keyspace.standby();
    long deadline = clock.nanos() + SETTLING_NANOS;
    Deque<Long> left =
        new ArrayDeque<>(
            state.shardsOf(keyspace.name()).stream().map(ShardDescriptor::id).toList());
    while (!left.isEmpty()) {
      var settle =
          new StandbyEntry.Settle(
              standby.round(),
              standby.committed().round(),
              SETTLED_BYTES.get(),
              dateMillis.getAsLong());
      SequencedMap<Long, StandbyEntry> entries = new LinkedHashMap<>();
      while (entries.size() < SHARDS_AT_ONCE_MAX && !left.isEmpty()) {
        entries.put(left.remove(), settle);
      }
      List<Outcome.OfWrite> outcomes = control.backups().send(entries);
      Optional<AdminRequestOutcome> failure = failure(outcomes);
      if (failure.isPresent()) {
        return failure.get();
      }
      Iterator<Outcome.OfWrite> each = outcomes.iterator();
      List<Long> unfinished =
          entries.keySet().stream()
              .filter(_ -> !(each.next() instanceof Outcome.Finished))
              .toList();
      left.addAll(unfinished);
      // Only work that has got on may end a request, or slow shards would never all answer in one.
      if (!unfinished.isEmpty() && clock.nanos() - deadline >= 0) {
        return new AdminRequestOutcome.Accepted(state);
      }
    }
    return new AdminRequestOutcome.Done(state);
  }

  private static Optional<AdminRequestOutcome> failure(List<Outcome.OfWrite> outcomes) {
    return outcomes.stream()
        .filter(
            outcome ->
                !(outcome instanceof Outcome.Finished || outcome instanceof Outcome.Replaced))
        .findFirst()
        .map(
            outcome ->
                switch (outcome) {
                  case Outcome.Superseded _ -> ROUND_NOT_OPEN;
                  case Outcome.NoLeader _, Outcome.Unknown _ ->
                      new AdminRequestOutcome.Refused(
                          new RequestRefusal(
                              RequestRefusal.Kind.UNAVAILABLE,
                              "a shard of the standby has no leader, or is too slow: 'kv status' shows its nodes"));
                  default -> new AdminRequestOutcome.NotCommitted(outcome);
                });
  }
}
