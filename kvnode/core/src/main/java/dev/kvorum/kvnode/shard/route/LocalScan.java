package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.read.RowMerge;
import dev.kvorum.kvnode.shard.machine.read.ShardRows;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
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

  /** A locked key in the page that was read last. */
  private volatile Optional<LockedRow> locked = Optional.empty();

  /** By shard, once the page has met a lock. */
  private final Map<LocalShard, LockWait> waits = new HashMap<>();

  private record LockedRow(LocalShard shard, byte[] key) {}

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
    long usedBytes = memory.usedBytes();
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
    if (page.isPresent() && locked.isEmpty()) {
      return page.get();
    }
    if (request.consistency() instanceof Consistency.Linearizable) {
      return readWhenFree(request, memory, usedBytes);
    }
    // A lease or a bound has run out meanwhile, or would while it waits; a read index doesn't.
    memory.dropTo(usedBytes);
    return new LocalScan(local, threads, shards, Consistency.LINEARIZABLE, deadlineNanos)
        .read(request.with(Consistency.LINEARIZABLE), memory);
  }

  /** Waits for one locked key of the page after the other, and reads the page again. */
  private ShardScan readWhenFree(
      ScanRequest request, ScanMemory.Reservation memory, long usedBytes) {
    shards.forEach(shard -> waits.put(shard, new LockWait(shard, local.clock(), deadlineNanos)));
    while (true) {
      LockedRow row = locked.orElseThrow();
      memory.dropTo(usedBytes);
      Optional<Outcome.Refusal> refusal =
          Objects.requireNonNull(waits.get(row.shard())).await(row.key());
      if (refusal.isPresent()) {
        return refusal.get() instanceof Outcome.NoLeader
            ? new ShardScan.Unavailable(List.of(row.shard().replica().shard()))
            : new ShardScan.Refused(refusal.get());
      }
      locked = Optional.empty();
      ShardScan page = readAll(request, memory);
      if (locked.isEmpty()) {
        return page;
      }
    }
  }

  /** Empty unless it is known by now that a replica can't answer. */
  Optional<ShardScan> refusal() {
    return permissions.areAnswered() ? permissions.refusal() : Optional.empty();
  }

  /** Later shards are asked only for keys that still fit into the page. */
  private ShardScan readAll(ScanRequest request, ScanMemory.Reservation memory) {
    var draft = new PageBuilder(request);
    for (int from = 0; from < shards.size(); from += MERGED_MAX) {
      if (from > 0 && memory.lacksMuch()) {
        return new ShardScan.Refused(new Outcome.Busy(Limit.SCAN_MEMORY)); // the next read may wait
      }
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
        local.slowSeeks().areUsual() && !memory.isShort() && memory.tryUseThreads(some.size());
    if (some.size() > 1 && !fansOut) {
      try {
        return List.of(merge(some, request, memory));
      } catch (EngineException e) {
        // Reading them one by one shows which replica has failed, and how.
      }
    }
    if (some.size() == 1 || !fansOut) {
      return Parallel.map(some, shard -> readOne(shard, request, memory), threads);
    }
    return fanOut(some, request, memory).orElseGet(() -> readSome(some, request, memory));
  }

  /**
   * Empty if the memory has run short. Each shard reads a row even then, which must not be held
   * until the slowest one has answered.
   */
  private Optional<List<ShardScan>> fanOut(
      List<LocalShard> some, ScanRequest request, ScanMemory.Reservation memory) {
    List<Optional<ShardScan>> answers =
        Parallel.map(
            some,
            shard -> Optional.of(readOne(shard, request, memory)).filter(_ -> !memory.isShort()),
            threads);
    return memory.isShort()
        ? Optional.empty()
        : Optional.of(answers.stream().map(Optional::orElseThrow).toList());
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
            .orElseGet(() -> new ShardScan.Refused(new Outcome.Busy(Limit.ENGINE_READS)));
    if (page instanceof ShardScan.Rows rows) {
      local.slowSeeks().record(rows, local.clock().nanos() - began);
    }
    return page;
  }

  private ShardScan mergeViews(
      List<LocalShard> some, ScanRequest request, ScanMemory.Reservation memory) {
    List<LocalShard> serving = new ArrayList<>(some.size());
    List<ShardRows> opened = new ArrayList<>(some.size());
    try {
      for (LocalShard shard : some) {
        shard
            .reader()
            .rows(request)
            .ifPresent(
                rows -> {
                  serving.add(shard);
                  opened.add(rows);
                });
      }
      ShardScan merged = RowMerge.page(opened, request, memory::add);
      for (int i = 0; i < opened.size(); i++) {
        LocalShard shard = serving.get(i);
        LockWait wait = waits.get(shard);
        LongPredicate awaited =
            wait == null ? LocalShard.locksToAwait(request.consistency()) : wait.awaited();
        Optional<byte[]> key = opened.get(i).firstLocked((ShardScan.Page) merged, awaited);
        if (key.isPresent()) {
          locked = Optional.of(new LockedRow(shard, key.get()));
          return new ShardScan.Refused(new Outcome.Locked());
        }
      }
      return merged;
    } finally {
      opened.forEach(ShardRows::close);
    }
  }
}
