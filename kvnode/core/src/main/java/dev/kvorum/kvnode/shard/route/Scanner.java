package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Asks each shard of a leaderless keyspace or of a snapshot for a page, and merges them into one in
 * key order.
 */
public final class Scanner {

  /**
   * How many shards are asked at once while rows are large: each returns at least one row, however
   * small its share is, and the page holds one or two. Otherwise a scan of 64 shards holds 64 MiB.
   */
  static final int WAVE_SHARDS = 4;

  /** How much a wave grows after one without rows, which shows nothing about their size. */
  private static final int WAVE_GROWTH = 4;

  private final Executor threads;

  /**
   * @param threads runs each task on a thread of its own
   */
  public Scanner(Executor threads) {
    this.threads = threads;
  }

  /** Asks one shard for a page. */
  @FunctionalInterface
  public interface ShardScanner<T> {
    ShardScan scan(T shard, ScanRequest request);
  }

  /**
   * One page; empty if it isn't valid, and the caller must try again.
   *
   * @param shards that own all hashes, by the map
   */
  public Optional<ScanResult> page(
      List<ShardDescriptor> shards,
      ScanRequest request,
      ShardScanner<ShardDescriptor> shardScanner) {
    return page(shards, ShardDescriptor::range, request, shardScanner);
  }

  /** The same for anything that has the keys of some hashes. */
  public <T> Optional<ScanResult> page(
      List<T> shards,
      Function<T, HashRange> range,
      ScanRequest request,
      ShardScanner<T> shardScanner) {
    var draft = new PageBuilder(request);
    HashRange wanted = PartitionKey.hashesOf(request.range());
    List<T> asked =
        shards.stream().filter(shard -> range.apply(shard).intersect(wanted).isPresent()).toList();
    return fill(draft, asked, request.shareOf(1, asked.size()), shardScanner).or(draft::page);
  }

  /**
   * Asks some shards first, and then the others only for keys that still fit into the page; all at
   * once if the first had small rows. Returns a refusal if there is one.
   */
  private <T> Optional<ScanResult> fill(
      PageBuilder draft, List<T> shards, ScanRequest share, ShardScanner<T> shardScanner) {
    int wave = WAVE_SHARDS;
    for (int from = 0; from < shards.size(); ) {
      int to = Math.min(shards.size(), from + wave);
      var read = new AtomicLong();
      ScanRequest part = share.within(draft.remainingRange());
      List<ShardScan> scans =
          Parallel.map(
                  shards.subList(from, to),
                  shard -> mergeIfLarge(shardScanner.scan(shard, part), part, draft, read),
                  threads)
              .stream()
              .flatMap(Optional::stream)
              .toList();
      if (draft.mergeUnlessFailed(scans).orElse(null)
          instanceof ShardScan.Refused(Outcome.Refusal why)) {
        return Optional.of(new ScanResult.Refused(why));
      }
      long bytes = read.get();
      if (bytes > 2L * share.bytesMax() * (to - from)) {
        wave = WAVE_SHARDS;
      } else {
        wave = bytes > 0 ? shards.size() : wave * WAVE_GROWTH;
      }
      from = to;
    }
    return Optional.empty();
  }

  /**
   * Merges an answer with a large row at once, and returns any other. Otherwise a wide wave holds a
   * large value of each shard until the slowest one has answered.
   *
   * @param read counts the bytes of all answers
   */
  private static Optional<ShardScan> mergeIfLarge(
      ShardScan scan, ScanRequest share, PageBuilder draft, AtomicLong read) {
    if (scan instanceof ShardScan.Page page) {
      long bytes = page.rows().stream().mapToLong(ScanResult.Row::bytes).sum();
      read.addAndGet(bytes);
      if (bytes > 2L * share.bytesMax()) {
        draft.merge(List.of(page));
        return Optional.empty();
      }
    }
    return Optional.of(scan);
  }
}
