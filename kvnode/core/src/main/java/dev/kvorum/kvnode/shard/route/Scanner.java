package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
import dev.kvorum.kvnode.shard.machine.ScanResult;
import dev.kvorum.kvnode.shard.machine.ShardScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * Merges the shards' pages of a range into one page in key order.
 *
 * <p>A page is valid only if the answers cover every hash exactly once (safety rule 23), which may
 * fail while a shard splits or merges. A cursor holds only keys, so the next page may come from
 * other shards.
 */
public final class Scanner {

  /**
   * How many shards are asked at once while rows are large: each returns at least one row, however
   * small its share is, and the page holds one or two. Otherwise a scan of 64 shards holds 64 MiB.
   */
  static final int WAVE_SHARDS = 4;

  /** How much a wave grows after one without rows, which shows nothing about their size. */
  private static final int WAVE_GROWTH = 4;

  private static final int SPARE_ROWS = 16;
  private static final int SPARE_BYTES = 16 << 10;

  private final Executor threads;

  /**
   * @param threads runs each task on a thread of its own
   */
  public Scanner(Executor threads) {
    this.threads = threads;
  }

  /** Asks one shard for a page. */
  @FunctionalInterface
  public interface ShardScanner {
    ShardScan scan(ShardDescriptor shard, ScanRequest request);
  }

  /**
   * One page; empty if it isn't valid, and the caller must try again.
   *
   * @param shards that own all hashes, by the map
   * @param planned shards that are asked for the ranges which the owners have given away
   */
  public Optional<ScanResult> page(
      List<ShardDescriptor> shards,
      List<ShardDescriptor> planned,
      ScanRequest request,
      ShardScanner shardScanner) {
    var draft = new PageBuilder(request);
    ScanRequest share = share(shards.size(), request);
    return fill(draft, shards, share, shardScanner)
        .or(
            () ->
                fill(
                    draft,
                    RangeCoverage.shardsIn(RangeCoverage.holes(draft.covered()), planned),
                    share,
                    shardScanner))
        .or(draft::page);
  }

  /**
   * The request for each shard. Hashes spread the keys evenly, so a little more than an even share
   * is nearly always enough.
   */
  private static ScanRequest share(int shards, ScanRequest request) {
    int rows = request.rowsMax() / shards;
    int bytes = request.bytesMax() / shards;
    return request.withAtMost(rows + rows / 4 + SPARE_ROWS, bytes + bytes / 4 + SPARE_BYTES);
  }

  /**
   * Asks some shards first, and then the others only for keys that still fit into the page; all at
   * once if the first had small rows. Returns a refusal if there is one.
   */
  private Optional<ScanResult> fill(
      PageBuilder draft,
      List<ShardDescriptor> shards,
      ScanRequest share,
      ShardScanner shardScanner) {
    int wave = WAVE_SHARDS;
    for (int from = 0; from < shards.size(); ) {
      int to = Math.min(shards.size(), from + wave);
      var read = new AtomicLong();
      List<ShardScan> scans =
          inParallel(
              shards.subList(from, to),
              share.within(draft.remainingRange()),
              (shard, part) -> mergeIfLarge(shardScanner.scan(shard, part), part, draft, read));
      Optional<ScanResult> refusal = add(scans, draft);
      if (refusal.isPresent()) {
        return refusal;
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

  private static Optional<ScanResult> add(List<ShardScan> scans, PageBuilder draft) {
    for (ShardScan scan : scans) {
      if (scan instanceof ShardScan.Refused(Outcome.Refusal why)) {
        return Optional.of(new ScanResult.Refused(why));
      }
    }
    draft.merge(pages(scans));
    return Optional.empty();
  }

  private static List<ShardScan.Page> pages(List<ShardScan> scans) {
    return scans.stream()
        .filter(ShardScan.Page.class::isInstance)
        .map(ShardScan.Page.class::cast)
        .toList();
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

  private List<ShardScan> inParallel(
      List<ShardDescriptor> shards,
      ScanRequest request,
      BiFunction<ShardDescriptor, ScanRequest, Optional<ShardScan>> scan) {
    List<CompletableFuture<Optional<ShardScan>>> others =
        shards.subList(1, shards.size()).stream()
            .map(shard -> CompletableFuture.supplyAsync(() -> scan.apply(shard, request), threads))
            .toList();
    List<ShardScan> scans = new ArrayList<>();
    scan.apply(shards.getFirst(), request).ifPresent(scans::add);
    others.forEach(other -> other.join().ifPresent(scans::add));
    return scans;
  }
}
