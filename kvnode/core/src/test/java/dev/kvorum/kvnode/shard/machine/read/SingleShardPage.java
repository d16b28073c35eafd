package dev.kvorum.kvnode.shard.machine.read;

import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import java.util.List;

/** Reads a page from one state machine. */
public final class SingleShardPage {
  private SingleShardPage() {}

  public static ShardScan read(EngineReader reader, ScanRequest request) {
    List<ShardRows> rows = reader.rows(request).stream().toList();
    try {
      return RowMerge.page(rows, request, _ -> true);
    } finally {
      rows.forEach(ShardRows::close);
    }
  }
}
