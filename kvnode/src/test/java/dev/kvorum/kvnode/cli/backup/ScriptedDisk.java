package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.ReplicaPager;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.backup.SalvagedReplica;
import java.io.IOException;
import java.util.List;

/** A disk with some replicas of the leaderless keyspace {@code carts}. */
record ScriptedDisk(List<ReplicaPager> pagers, long atMillis) implements CutSource {

  /** So small that pages and parts have a few rows. */
  private static final int BYTES = 100;

  /** Returns the id of the backup. */
  static String salvage(BackupRepository repository, int number, List<ScriptedReplica> replicas)
      throws IOException, DamagedBackupException {
    var disk =
        new ScriptedDisk(
            replicas.stream().map(ScriptedReplica::pager).toList(), FixedCut.AT + 1_000L * number);
    return new VerifiedBackupWriter(repository, "1.2.3", BYTES, FixedCut.SILENT)
        .make(disk, Manifest.SALVAGE)
        .id();
  }

  static CutKeyspace carts(List<CutShard> shards) {
    return new CutKeyspace("carts", "4", "leaderless", "memory", 3, 2, 0, 0, "keys", 0, shards);
  }

  @Override
  public Cut cut() {
    List<CutShard> shards = pagers.stream().map(pager -> pager.replica().shard()).toList();
    List<Cut.LeftOut> leftOut = List.of(new Cut.LeftOut("gone~1", "dropped"));
    return new Cut("", FixedCut.CLUSTER, atMillis, 0, List.of(carts(shards)), leftOut);
  }

  @Override
  public boolean isOfAllKeyspaces() {
    return true;
  }

  @Override
  public RowPage page(CutShard shard, int number, int bytesMax) {
    return pagers.stream()
        .filter(pager -> pager.replica().shard().id().equals(shard.id()))
        .findFirst()
        .orElseThrow()
        .next(BYTES);
  }

  @Override
  public List<SalvagedReplica> replicas(CutKeyspace keyspace) {
    return pagers.stream().map(ReplicaPager::replica).toList();
  }

  @Override
  public void close() {}
}
