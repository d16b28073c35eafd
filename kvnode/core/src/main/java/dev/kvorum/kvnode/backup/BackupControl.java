package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The requests of backups and restores that reach all shards, on any node. Its methods block. */
public interface BackupControl {

  /**
   * Makes a cut.
   *
   * @param keyspaces names or ids; none for all but leaderless ones
   * @throws CutRefusedException after the last attempt
   */
  Cut cut(List<String> keyspaces);

  /** As {@link #cut}, and it also lists leaderless keyspaces. */
  Cut cutWithLeaderless(List<String> keyspaces);

  /** As {@link #cut}, of keyspaces whose history keeps renewals, and beside the cut of a backup. */
  Cut cutForIncrement(List<String> keyspaces);

  /** As {@link #cut}, of one keyspace and beside the cuts of backups. It makes one attempt. */
  Cut cutForStandby(String keyspace);

  /**
   * Sends each of some shards of a standby its entry, and returns their outcomes in the same order.
   */
  List<Outcome.OfWrite> send(SequencedMap<Long, StandbyEntry> byShard);

  /** Reads a page from the node that has the view. */
  CutReply read(long node, CutRequest.ReadPage page);

  /**
   * Reads a page by quorum.
   *
   * @return {@link CutReply.Page} with a {@link LeaderlessPage}; {@link CutReply.Gone} if no such
   *     keyspace is open; {@link CutReply.Failed} if another attempt may succeed
   */
  CutReply readLeaderless(LeaderlessPage.Request page);

  /** Keeps the views of a cut for another {@link PinnedViews#LEASE}. */
  void renew(long cut);

  /** Closes the views of a cut. */
  void release(long cut);

  /**
   * Stores rows in a loading keyspace; a repeat changes nothing.
   *
   * @param progress of the whole restore, if its client tells it
   * @return the outcome of a shard that has not taken its rows; empty if all have
   */
  Optional<Outcome.OfWrite> load(
      Keyspace keyspace, List<BackupRow> rows, Optional<ByteProgress> progress);

  /**
   * Reads prepared writes whose outcome is lost with the fenced shards of a keyspace.
   *
   * @throws CutRefusedException if the shard at the cursor doesn't answer
   */
  LockPage undecided(ClusterState state, Keyspace keyspace, String cursor);

  /** Asks the nodes what is left of the lost shards of a keyspace with Raft. It changes nothing. */
  RecoveryPlan planRecovery(ClusterState state, ShardLoss loss);
}
