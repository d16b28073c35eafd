package dev.kvorum.kvnode.raft;

import java.util.List;
import java.util.Optional;

/**
 * The work that the core has for its driver, which takes it once and carries it out.
 *
 * @param sendNow messages that depend only on synced state, and a leader's Appends and Heartbeats,
 *     which it may send while it writes the same entries to its own disk (Raft thesis §10.2.1)
 * @param persist at most one is under way; the next comes after {@link RaftCore#persisted}
 * @param apply committed and persisted entries for the state machine
 * @param reads reads that may be answered once the state machine has applied their index
 * @param readsRefused tokens of reads that the leader refused, as this replica is no longer a
 *     member
 * @param fetches entries that are no longer in memory
 * @param snapshotsTo ids of replicas that need a snapshot and were heard recently; each is listed
 *     once, until its snapshot succeeds or fails, but one without state with each of its requests
 * @param chunks received parts of a snapshot from the leader
 */
public record Effects(
    List<Message> sendNow,
    Optional<Persist> persist,
    Optional<IndexRange> apply,
    List<ReadReady> reads,
    List<Long> readsRefused,
    List<Fetch> fetches,
    List<Long> snapshotsTo,
    List<Message.SnapshotChunk> chunks) {

  /** Nothing to do, as after most ticks. */
  public static final Effects NONE =
      new Effects(
          List.of(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of());

  /**
   * @param snapshot a received snapshot, which becomes the beginning of the log. If the log on disk
   *     holds its position, later entries stay; otherwise the whole log on disk is dropped
   * @param sendAfterSync messages to send only after all of this is on disk
   * @param end position to pass to {@link RaftCore#persisted}
   */
  public record Persist(
      Optional<SnapshotMark> snapshot,
      Optional<HardState> hardState,
      List<Entry> entries,
      List<Message> sendAfterSync,
      LogPosition end) {}

  /** A snapshot's position in the log and the membership at that position. */
  public record SnapshotMark(LogPosition position, Membership membership) {}

  /** Indexes {@code first..last}, both inclusive. */
  public record IndexRange(long first, long last) {}

  /**
   * @param token as given to {@link RaftCore#read}
   */
  public record ReadReady(long token, long index) {}

  /** The driver reads entries from its log and gives them to {@link RaftCore#fetched}. */
  public record Fetch(long replica, long fromIndex, int bytesMax) {}

  public boolean isEmpty() {
    return sendNow.isEmpty()
        && persist.isEmpty()
        && apply.isEmpty()
        && reads.isEmpty()
        && readsRefused.isEmpty()
        && fetches.isEmpty()
        && snapshotsTo.isEmpty()
        && chunks.isEmpty();
  }
}
