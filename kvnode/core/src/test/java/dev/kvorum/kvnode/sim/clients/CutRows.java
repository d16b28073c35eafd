package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The rows of the first keyspace of a cut, read in small pages through one node.
 *
 * @param sum as the nodes have computed it
 */
public record CutRows(List<BackupRow> rows, RowChecksum sum) {

  public static Optional<CutRows> read(BackupControl node, Cut cut, int pageBytes) {
    return read(node, cut, pageBytes, List.of());
  }

  /**
   * Empty if a page gets no answer, its node has restarted, or its history lacks changes.
   *
   * @param after none for all keys
   */
  static Optional<CutRows> read(
      BackupControl node, Cut cut, int pageBytes, List<WatchPosition> after) {
    List<BackupRow> rows = new ArrayList<>();
    RowChecksum sum = RowChecksum.ZERO;
    for (CutShard shard : cut.keyspaces().getFirst().shards()) {
      var page = new RowPage(List.of(), RowChecksum.ZERO, true);
      for (int number = 0; page.more(); number++) {
        var request =
            new CutRequest.ReadPage(
                id(cut),
                Long.parseLong(shard.id()),
                number,
                pageBytes,
                false,
                new PageQuery(PageQuery.Content.KEYS, after));
        if (!(node.read(Long.parseUnsignedLong(shard.node()), request)
            instanceof CutReply.Page(byte[] encoded))) {
          return Optional.empty();
        }
        page = RowPage.decode(encoded);
        rows.addAll(page.rows());
      }
      sum = sum.plus(page.sum());
    }
    SimFailure.check(
        sum.equals(RowChecksum.of(rows)), "the rows of a cut have the sum of its nodes", sum);
    return Optional.of(new CutRows(rows, sum));
  }

  public static long id(Cut cut) {
    return HexFormat.fromHexDigitsToLong(cut.id());
  }
}
