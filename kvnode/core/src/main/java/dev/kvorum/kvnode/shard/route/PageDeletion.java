package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the keys of one page, in groups by shard and on several threads. No further group begins
 * after a failure or the deadline. The results are complete after {@link #close}.
 */
final class PageDeletion implements AutoCloseable {

  /** As the lines of a batch. */
  private static final StepSize GROUP_KEYS_MAX = new StepSize("keys deleted together", 128, 1);

  /** Reached where keys can't be grouped, or by very many shards. */
  private static final int THREADS_MAX = 128;

  private final RangeDeletion.Call call;
  private final KeyValueStore store;
  private final List<ScanResult.Row> rows;
  private final boolean hasConditions;

  /** Indexes of rows, in the order of their first ones. */
  private final List<List<Integer>> groups;

  private final List<CompletableFuture<Void>> threads = new ArrayList<>();

  /** The rows whose keys are deleted, or have changed since they were read. */
  private final BitSet ended = new BitSet();

  private int groupsBegun;
  private int deleted;
  private boolean isUnknown;
  private Optional<Outcome.Refusal> refusal = Optional.empty();

  PageDeletion(RangeDeletion.Call call, List<ScanResult.Row> rows) {
    this.call = call;
    this.rows = rows;
    store = call.context().store();
    hasConditions = !store.isLeaderless(call.keyspace());
    groups = groups();
  }

  private List<List<Integer>> groups() {
    List<List<Integer>> all = new ArrayList<>();
    Map<OptionalLong, List<Integer>> open = new HashMap<>();
    for (int row = 0; row < rows.size(); row++) {
      OptionalLong shard = store.groupOf(call.keyspace(), rows.get(row).key());
      List<Integer> group = open.get(shard);
      if (group == null || shard.isEmpty() || group.size() == GROUP_KEYS_MAX.get()) {
        group = new ArrayList<>();
        open.put(shard, group);
        all.add(group);
      }
      group.add(row);
    }
    return all;
  }

  void begin() {
    for (int i = 0; i < Math.min(groups.size(), THREADS_MAX); i++) {
      threads.add(CompletableFuture.runAsync(this::deleteGroups, call.context().threads()));
    }
  }

  private void deleteGroups() {
    for (List<Integer> group = next(); !group.isEmpty(); group = next()) {
      List<Command.Write> writes = group.stream().map(rows::get).map(this::deletion).toList();
      end(
          group,
          writes.size() == 1
              ? List.of(store.write(call.keyspace(), writes.getFirst(), call.untilNanos()))
              : store.writeGroup(call.keyspace(), new WriteGroup(writes), call.untilNanos()));
    }
  }

  /** Empty when no more may begin. The first one always does. */
  private synchronized List<Integer> next() {
    boolean isLate = groupsBegun > 0 && call.isOver();
    return groupsBegun == groups.size() || isLate || isUnknown || refusal.isPresent()
        ? List.of()
        : groups.get(groupsBegun++);
  }

  private Command.Write deletion(ScanResult.Row row) {
    Condition unchanged = hasConditions ? new Condition.VersionIs(row.version()) : Condition.ALWAYS;
    return new Command.Delete(row.key(), unchanged, Optional.empty());
  }

  private synchronized void end(List<Integer> group, List<Outcome.OfWrite> outcomes) {
    for (int i = 0; i < group.size(); i++) {
      switch (outcomes.get(i)) {
        case Outcome.Deleted _ -> {
          deleted++;
          ended.set(group.get(i));
        }
        case Outcome.PreconditionFailed _, Outcome.NothingToDelete _ -> ended.set(group.get(i));
        case Outcome.Refusal why -> refusal = Optional.of(why);
        case Outcome.Unknown _ -> isUnknown = true;
        case Outcome.OfWrite other -> throw new IllegalStateException("a deletion ended " + other);
      }
    }
  }

  /** Waits for all threads, and throws what one of them has thrown. */
  @Override
  public void close() {
    CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new)).join();
  }

  synchronized int deleted() {
    return deleted;
  }

  synchronized boolean isUnknown() {
    return isUnknown;
  }

  synchronized Optional<Outcome.Refusal> refusal() {
    return refusal;
  }

  /** The first key whose deletion was refused or has not begun. */
  synchronized Optional<byte[]> firstLeft() {
    int row = ended.nextClearBit(0);
    return row < rows.size() ? Optional.of(rows.get(row).key()) : Optional.empty();
  }
}
