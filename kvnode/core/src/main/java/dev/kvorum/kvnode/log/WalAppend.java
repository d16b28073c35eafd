package dev.kvorum.kvnode.log;

import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.HardState;
import java.util.List;
import java.util.Optional;

/**
 * A write of one replica. If the process crashes before {@code done}, a prefix of it may be in the
 * log, in the order of these components.
 *
 * @param replica the replica id, which identifies the log; ids are never reused
 * @param base the new begin of the log; entries that it covers are no longer needed
 * @param hardState empty if unchanged
 * @param entries consecutive entries, which replace all earlier ones from the first index on
 * @param done called once on the writer's thread, when everything is as durable as the {@link
 *     SyncPolicy} requires; must return quickly
 */
public record WalAppend(
    long replica,
    Optional<LogBase> base,
    Optional<HardState> hardState,
    List<Entry> entries,
    Runnable done) {

  /** An append with only a new base. */
  public static WalAppend rebase(long replica, LogBase logBase, Runnable done) {
    return new WalAppend(replica, Optional.of(logBase), Optional.empty(), List.of(), done);
  }

  /**
   * Whether it is forced before {@code done} even with a relaxed {@link SyncPolicy}, which only
   * applies to data and never to Raft's own state (safety rule 12).
   */
  boolean mustBeForced() {
    return base.isPresent()
        || hardState.isPresent()
        || entries.stream().anyMatch(entry -> entry.kind().mustBeForced());
  }
}
