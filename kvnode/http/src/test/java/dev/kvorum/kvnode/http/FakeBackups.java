package dev.kvorum.kvnode.http;

import dev.kvorum.kvnode.backup.BackupControl;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.RecoveryPlan;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** A cluster whose keyspaces are empty, and that takes all rows. */
final class FakeBackups implements BackupControl {

  final List<BackupRow> loaded = new CopyOnWriteArrayList<>();
  final List<LeaderlessPage.Request> leaderlessRequests = new CopyOnWriteArrayList<>();
  final List<CutRequest.ReadPage> pageRequests = new CopyOnWriteArrayList<>();
  volatile Runnable duringPage = () -> {};
  volatile Optional<CutRefusedException> refusal = Optional.empty();
  volatile CutReply page =
      new CutReply.Page(new RowPage(List.of(), RowChecksum.ZERO, false).encode());

  @Override
  public Cut cut(List<String> keyspaces) {
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    var shard = new CutShard("1", "7", 0, HashRange.END, 2, 30, 17, FakeCluster.NOW_MILLIS, 0);
    var keyspace =
        new CutKeyspace("default", "0", "raft", "rocksdb", 3, 1, 0, 0, "keys", 0, List.of(shard));
    return new Cut(
        "5f0c2a9be1d47c01",
        new UUID(1, 2).toString(),
        FakeCluster.NOW_MILLIS,
        1_500,
        List.of(keyspace),
        List.of(new Cut.LeftOut("carts", "leaderless")));
  }

  @Override
  public Cut cutForIncrement(List<String> keyspaces) {
    Cut all = cut(keyspaces);
    return new Cut(
        all.id(),
        all.cluster(),
        all.atMillis(),
        all.pauseMicros(),
        all.keyspaces(),
        List.of(new Cut.LeftOut("orders", "no-renewals")));
  }

  @Override
  public CutReply read(long node, CutRequest.ReadPage request) {
    pageRequests.add(request);
    duringPage.run();
    return page;
  }

  @Override
  public Cut cutWithLeaderless(List<String> keyspaces) {
    Cut raft = cut(keyspaces);
    var carts =
        new CutKeyspace(
            "carts",
            "3",
            "leaderless",
            "rocksdb",
            3,
            16,
            0,
            0,
            "keys",
            0,
            List.of(CutShard.ofLeaderless("3", 0)));
    return new Cut(
        raft.id(),
        raft.cluster(),
        raft.atMillis(),
        raft.pauseMicros(),
        List.of(raft.keyspaces().getFirst(), carts),
        List.of());
  }

  @Override
  public CutReply readLeaderless(LeaderlessPage.Request request) {
    leaderlessRequests.add(request);
    return page;
  }

  public volatile Optional<ByteProgress> progress = Optional.empty();

  @Override
  public void renew(long cut) {}

  @Override
  public void release(long cut) {}

  @Override
  public Optional<Outcome.OfWrite> load(
      Keyspace keyspace, List<BackupRow> rows, Optional<ByteProgress> progress) {
    duringPage.run();
    loaded.addAll(rows);
    this.progress = progress;
    return Optional.empty();
  }

  @Override
  public LockPage undecided(ClusterState state, Keyspace keyspace, String cursor) {
    return LockPage.lastOf(HashRange.ALL, List.of());
  }

  @Override
  public RecoveryPlan planRecovery(ClusterState state, ShardLoss loss) {
    return new RecoveryPlan(List.of(), List.of(), false);
  }

  @Override
  public Cut cutForStandby(String keyspace) {
    return cut(List.of(keyspace));
  }

  @Override
  public List<Outcome.OfWrite> send(SequencedMap<Long, StandbyEntry> byShard) {
    return Collections.nCopies(byShard.size(), new Outcome.Finished(HashRange.ALL));
  }
}
