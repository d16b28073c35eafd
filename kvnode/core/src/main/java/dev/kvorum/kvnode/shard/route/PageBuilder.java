package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.Projection;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ScanResult.Row;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Merges the answers of shards into one page in key order, a few shards at a time. It keeps no more
 * rows than the page can hold. It applies the request's projection: a folder has keys in many
 * shards, and leaderless shards don't apply it themselves.
 */
final class PageBuilder {

  private final ScanRequest request;
  private final Comparator<byte[]> inOrder;
  private final RangeCoverage coverage;
  private final List<HashRange> covered = new ArrayList<>();

  /** Invariant: all keys of the shards that have answered, up to {@link #last}. */
  private List<Row> rows = List.of();

  /** The last key that those shards have spoken for; empty if that is the whole range. */
  private Optional<byte[]> last = Optional.empty();

  PageBuilder(ScanRequest request) {
    this.request = request;
    inOrder = request.order();
    coverage = new RangeCoverage(PartitionKey.hashesOf(request.range()));
  }

  /** Those of the shards that can have keys of the range, and whose hashes no answer covers yet. */
  List<ShardDescriptor> stillToAsk(List<ShardDescriptor> shards) {
    return coverage.shardsInHoles(covered, shards);
  }

  /** The keys that may still get into the page: the remaining shards need to return no others. */
  KeyRange remainingRange() {
    return last.map(
            key ->
                switch (request.direction()) {
                  case FORWARD -> new KeyRange(request.range().start(), KeyRange.successor(key));
                  case REVERSE -> new KeyRange(key, request.range().end());
                })
        .orElse(request.range());
  }

  /**
   * Rows are complete only up to the nearest end of an answer that has more: beyond it that shard's
   * keys are unknown. Several threads may merge at once.
   */
  synchronized void merge(List<ShardScan.Page> answers) {
    Optional<byte[]> horizon = nearestEnd(answers);
    List<Row> certain = new ArrayList<>(rows);
    answers.forEach(answer -> certain.addAll(answer.rows()));
    if (answers.size() > 1 || !rows.isEmpty()) {
      certain.sort((left, right) -> inOrder.compare(left.key(), right.key()));
    }
    while (horizon.isPresent()
        && !certain.isEmpty()
        && inOrder.compare(certain.getLast().key(), horizon.get()) > 0) {
      certain.removeLast();
    }
    List<Row> kept = request.projection().isAll() ? certain : projected(certain);
    int fitting = countFitting(kept);
    rows = List.copyOf(kept.subList(0, fitting)); // a view would keep the others
    last = fitting == kept.size() ? horizon : Optional.of(rows.getLast().key());
    answers.forEach(answer -> covered.addAll(answer.covered()));
  }

  /** Merges the pages among the answers, unless one has failed: returns that one. */
  Optional<ShardScan> mergeUnlessFailed(List<ShardScan> answers) {
    List<ShardScan.Page> pages = new ArrayList<>(answers.size());
    for (ShardScan answer : answers) {
      switch (answer) {
        case ShardScan.Page page -> pages.add(page);
        case ShardScan.KeyNotInShard _ -> {} // leaves a hole
        case ShardScan.Refused _, ShardScan.Unavailable _ -> {
          return Optional.of(answer);
        }
      }
    }
    merge(pages);
    return Optional.empty();
  }

  /** The answers so far as a single one. */
  ShardScan merged() {
    return covered.isEmpty()
        ? new ShardScan.KeyNotInShard()
        : new ShardScan.Rows(
            covered, rows, last.isPresent() ? ShardScan.Rest.MORE : ShardScan.Rest.NOTHING);
  }

  /** Whether the answers cover every hash of the range exactly once (safety rule 23). */
  boolean isWhole() {
    return coverage.isWhole(covered);
  }

  /** Empty unless it is whole. */
  Optional<ScanResult> page() {
    return isWhole() ? Optional.of(new ScanResult.Page(rows, nextRange())) : Optional.empty();
  }

  private Optional<byte[]> nearestEnd(List<ShardScan.Page> answers) {
    Optional<byte[]> nearest = last;
    for (ShardScan.Page answer : answers) {
      Optional<byte[]> end = answer.last();
      if (end.isPresent() && (nearest.isEmpty() || inOrder.compare(end.get(), nearest.get()) < 0)) {
        nearest = end;
      }
    }
    return nearest;
  }

  private List<Row> projected(List<Row> sorted) {
    Projection projection = request.projection();
    List<Row> kept = new ArrayList<>(sorted.size());
    for (Row row : sorted) {
      if (kept.isEmpty() || !projection.areInOneFolder(kept.getLast().key(), row.key())) {
        kept.add(projection.of(row));
      }
    }
    return kept;
  }

  /** How many of the rows one page holds. */
  private int countFitting(List<Row> certain) {
    long bytes = 0;
    int count = 0;
    while (count < certain.size() && count < request.rowsMax() && bytes < request.bytesMax()) {
      bytes += certain.get(count++).bytes();
    }
    return count;
  }

  /** A page may end among the deleted keys of a folder that has no row yet: that isn't skipped. */
  private Optional<KeyRange> nextRange() {
    return last.flatMap(
        key ->
            !rows.isEmpty() && request.projection().areInOneFolder(rows.getLast().key(), key)
                ? request.afterRow(key)
                : Optional.of(request.after(key)));
  }
}
