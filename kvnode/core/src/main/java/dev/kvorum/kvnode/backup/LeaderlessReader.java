package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads pages of leaderless keyspaces for backups. Each page is a scan by quorum, so each key is at
 * least as new as its last write that a quorum had acknowledged before (safety rule L13). No node
 * keeps anything between two pages, so any node can read the next one. Thread-safe.
 */
public final class LeaderlessReader {

  private static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long PAGE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final StepSize PAGE_ROWS_MAX =
      new StepSize("rows of a leaderless backup", 2048, 1);

  /** As for the scan of a client: the largest rows of several shards are merged. */
  private static final int GATHERED_BYTES = 6 << 20;

  private final NodeContext node;
  private final LeaderlessStore store;
  private final PageReads pageReads;

  public LeaderlessReader(NodeContext node, LeaderlessStore store, HeapBudget heap) {
    this.node = node;
    this.store = store;
    pageReads = new PageReads(heap, GATHERED_BYTES);
  }

  /** See {@link BackupControl#readLeaderless}. */
  CutReply read(LeaderlessPage.Request request) {
    if (node.map().state().flatMap(state -> state.keyspace(request.keyspace())).isEmpty()) {
      node.local().refreshMap(node.clock().nanos() + REFRESH_NANOS);
    }
    List<CutReply> replies = new ArrayList<>();
    pageReads.read(request.bytesMax(), bytesMax -> scan(request, bytesMax), replies::add);
    return replies.getFirst();
  }

  private CutReply scan(LeaderlessPage.Request request, int bytesMax) {
    var scan =
        new ScanRequest(
            new KeyRange(request.from(), KeyRange.ALL.end()),
            Direction.FORWARD,
            Consistency.LINEARIZABLE,
            PAGE_ROWS_MAX.get(),
            bytesMax);
    return switch (store.scanById(request.keyspace(), scan, node.clock().nanos() + PAGE_NANOS)) {
      case ScanResult.Page page -> new CutReply.Page(withSum(page, request).encode());
      case ScanResult.Refused(Outcome.NoSuchKeyspace _) -> new CutReply.Gone();
      case ScanResult.Refused _ ->
          new CutReply.Failed("a majority of the replicas of one of its shards doesn't answer");
    };
  }

  private static LeaderlessPage withSum(ScanResult.Page page, LeaderlessPage.Request request) {
    List<BackupRow> rows =
        page.rows().stream()
            .map(row -> new BackupRow(row.key(), row.value(), row.version(), StoredValue.NEVER))
            .toList();
    return new LeaderlessPage(
        request.sumOnly() ? List.of() : rows,
        RowChecksum.of(rows),
        page.more().map(KeyRange::start));
  }
}
