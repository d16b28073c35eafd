package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/** A cut of one keyspace with given rows in two shards. */
record FixedCut(
    String cluster, long atMillis, String keyspace, List<BackupRow> rows, RowChecksum error)
    implements CutSource {

  static final String CLUSTER = new UUID(1, 2).toString();
  static final long AT = 1_798_250_000_000L;
  static final PrintStream SILENT = new PrintStream(OutputStream.nullOutputStream());

  /** So small that each part has a few rows. */
  private static final int PART_BYTES = 1_000;

  static FixedCut of(List<BackupRow> rows) {
    return new FixedCut(CLUSTER, AT, "default", rows, RowChecksum.ZERO);
  }

  /** Rows in key order, with random bytes that fill several parts. */
  static List<BackupRow> randomRows(int count) {
    var random = new SplittableRandom(24);
    List<BackupRow> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[40_000];
      random.nextBytes(value);
      rows.add(new BackupRow("k%03d".formatted(i).getBytes(), value, i + 1, StoredValue.NEVER));
    }
    return rows;
  }

  Manifest backUp(BackupRepository repository) throws IOException, DamagedBackupException {
    return backUp(repository, SILENT);
  }

  Manifest backUp(BackupRepository repository, PrintStream err)
      throws IOException, DamagedBackupException {
    return new VerifiedBackupWriter(repository, "1.2.3", PART_BYTES, err).make(this, Manifest.CUT);
  }

  @Override
  public Cut cut() {
    List<CutShard> shards =
        HashRange.even(2).stream()
            .map(
                range ->
                    new CutShard(
                        range.from() == 0 ? "1" : "2",
                        "7",
                        range.from(),
                        range.to(),
                        2,
                        30,
                        99,
                        atMillis,
                        0))
            .toList();
    return new Cut(
        "0",
        cluster,
        atMillis,
        1_500,
        List.of(new CutKeyspace(keyspace, "0", "raft", "rocksdb", 3, 2, 0, 0, "keys", 0, shards)),
        List.of(new Cut.LeftOut("carts", "leaderless")));
  }

  @Override
  public boolean isOfAllKeyspaces() {
    return false;
  }

  /** The first page is empty, and each further one has one row. */
  @Override
  public RowPage page(CutShard shard, int number, int bytesMax) {
    List<BackupRow> own =
        rows.stream().filter(row -> shard.range().contains(PartitionKey.hash(row.key()))).toList();
    return new RowPage(
        own.subList(Math.max(0, number - 1), number),
        RowChecksum.of(own.subList(0, number)).plus(error),
        number < own.size());
  }

  @Override
  public void close() {}
}
