package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.shard.machine.Consistency;
import dev.kvorum.kvnode.shard.machine.RowMerge;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ShardRows;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * One page of some shards with replicas on this node. It asks for all their read indexes at once,
 * and takes its views only when it has them (safety rule 5). For the thread that begins it.
 */
final class LocalScan {

  /** How many shards are read together. Each open cursor pins a block of each of its files. */
  static final int MERGED_MAX = 8;

  private final LocalShards local;
  private final Executor threads;
  private final List<LocalShard> shards;
  private final long deadlineNanos;
  private final ReadPermissions permissions;

  /**
   * @param shards at least one
   * @param threads runs each task on a thread of its own
   */
  LocalScan(
      LocalShards local,
      Executor threads,
      List<LocalShard> shards,
      Consistency consistency,
      long deadlineNanos) {
    this.local = local;
    this.threads = threads;
    this.shards = shards;
    this.deadlineNanos = deadlineNanos;
    permissions = new ReadPermissions(shards, consistency, deadlineNanos);
  }

  /**
   * Asks for the read indexes ahead of {@link #read}, while the caller waits for something else.
   */
  void prepare() {
    permissions.askAll();
  }

  /** The page ends early if the memory is short. */
  ShardScan read(ScanRequest request, ScanMemory.Reservation memory) {
    Supplier<Optional<ShardScan>> read =
        () ->
            permissions
                .refusal()
                .or(
                    () ->
                        Optional.of(readAll(request, memory)).filter(_ -> permissions.stillHold()));
    Optional<ShardScan> page;
    if (!permissions.areAsked() && request.consistency() instanceof Consistency.Stale) {
      prepare();
    }
    if (permissions.areAsked()) {
      permissions.await();
      page = read.get();
    } else {
      page = local.scanBatcher().read(permissions, deadlineNanos, read);
    }
    // A lease or a bound has run out meanwhile; a read index doesn't.
    return page.orElseGet(
        () ->
            new LocalScan(local, threads, shards, Consistency.LINEARIZABLE, deadlineNanos)
                .read(request.with(Consistency.LINEARIZABLE), memory));
  }

  /** Empty unless it is known by now that a replica can't answer. */
  Optional<ShardScan> refusal() {
    return permissions.areAnswered() ? permissions.refusal() : Optional.empty();
  }

  /** Later shards are asked only for keys that still fit into the page. */
  private ShardScan readAll(ScanRequest request, ScanMemory.Reservation memory) {
    var draft = new PageBuilder(request);
    for (int from = 0; from < shards.size(); from += MERGED_MAX) {
      List<LocalShard> some = shards.subList(from, Math.min(shards.size(), from + MERGED_MAX));
      List<ShardScan> answers = readSome(some, request.within(draft.remainingRange()), memory);
      if (answers.size() == 1 && some.size() == shards.size()) {
        return answers.getFirst();
      }
      Optional<ShardScan> failure = draft.mergeUnlessFailed(answers);
      if (failure.isPresent()) {
        return failure.get();
      }
    }
    return draft.merged();
  }

  /** One thread would wait for the disk shard after shard, so then each shard gets its own. */
  private List<ShardScan> readSome(
      List<LocalShard> some, ScanRequest request, ScanMemory.Reservation memory) {
    boolean fansOut =
        local.slowSeeks().areUsual() && !memory.isShort() && !memory.isForLargestPage();
    if (some.size() > 1 && !fansOut) {
      try {
        return List.of(merge(some, request, memory));
      } catch (EngineException e) {
        // Reading them one by one shows which replica has failed, and how.
      }
    }
    return Parallel.map(some, shard -> readOne(shard, request, memory), threads);
  }

  private ShardScan readOne(LocalShard shard, ScanRequest request, ScanMemory.Reservation memory) {
    try {
      return merge(List.of(shard), request, memory);
    } catch (EngineException e) {
      shard.throwUnlessOthersCanAnswer(e);
      return new ShardScan.Unavailable(List.of(shard.replica().shard()));
    }
  }

  private ShardScan merge(
      List<LocalShard> some, ScanRequest request, ScanMemory.Reservation memory) {
    ScanRequest share = request.shareOf(some.size(), shards.size());
    long began = local.clock().nanos();
    ShardScan page =
        some.getFirst()
            .inEngine(() -> mergeViews(some, share, memory), deadlineNanos)
            .orElseGet(() -> new ShardScan.Refused(new Outcome.Busy()));
    if (page instanceof ShardScan.Rows rows) {
      local.slowSeeks().record(rows, local.clock().nanos() - began);
    }
    return page;
  }

  private static ShardScan mergeViews(
      List<LocalShard> some, ScanRequest request, ScanMemory.Reservation memory) {
    List<ShardRows> opened = new ArrayList<>(some.size());
    try {
      some.forEach(shard -> shard.rows(request).ifPresent(opened::add));
      return RowMerge.page(opened, request, memory::add);
    } finally {
      opened.forEach(ShardRows::close);
    }
  }
}
