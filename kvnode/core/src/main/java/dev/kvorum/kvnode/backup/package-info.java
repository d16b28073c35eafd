/**
 * The nodes' part of backups and restores.
 *
 * <p>A {@link dev.kvorum.kvnode.backup.Cut} is the content of some keyspaces at one moment. The
 * node that is asked makes it ({@link dev.kvorum.kvnode.backup.CutAttempt}), and each leader keeps
 * the view of its shard ({@link dev.kvorum.kvnode.backup.PinnedViews}) until the cut is released or
 * its lease ends. Any node reads pages of the views for a client, and those of leaderless keyspaces
 * by quorum ({@link dev.kvorum.kvnode.backup.LeaderlessReader}). A restore sends rows through the
 * logs of loading shards. Files, their format and their verification belong to {@code cli.backup}.
 *
 * <p>When a shard is lost, {@code SurvivorChoice} chooses the replica to go on from, and {@code
 * SuccessorFiller} copies its keys. {@code CopyChoice} has the rule for which copy is the best.
 *
 * <p>{@link dev.kvorum.kvnode.backup.BackupControl} blocks the thread of a request. Pages are read
 * on virtual threads, never on the replica thread.
 */
@NullMarked
package dev.kvorum.kvnode.backup;

import org.jspecify.annotations.NullMarked;
