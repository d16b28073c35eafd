package dev.kvorum.kvnode.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A leader's broadcast rounds. A round that a majority acknowledged proves that this replica was
 * the leader when the round <i>began</i>: reads (Raft thesis §6.4), the lease and CheckQuorum all
 * count from there, never from a reply (safety rule 5).
 */
final class LeadershipRounds {

  /**
   * A read that waits for a round; {@code from} is the replica that asked, which may be the leader
   * itself.
   */
  record Read(long from, long token) {}

  /** Reads whose rounds are confirmed, with the commit index from when the last of them began. */
  record Confirmed(List<Read> reads, long index) {
    static final Confirmed NONE = new Confirmed(List.of(), 0);
  }

  private record Begun(long round, long atNanos) {}

  private record ReadRound(long round, long index, List<Read> reads) {}

  private final Deque<Begun> begun = new ArrayDeque<>();
  private long latest;
  private long confirmed;
  private long confirmedSince;

  private List<Read> waiting = new ArrayList<>();
  private final Deque<ReadRound> reading = new ArrayDeque<>();

  /**
   * @param nowNanos when this replica became leader; a lease needs a committed entry of its term as
   *     well
   */
  LeadershipRounds(long nowNanos) {
    confirmedSince = nowNanos;
  }

  long latest() {
    return latest;
  }

  /** The latest round that a majority has acknowledged. */
  long confirmed() {
    return confirmed;
  }

  /** When the latest round that a majority has acknowledged began. */
  long confirmedSince() {
    return confirmedSince;
  }

  /** Whether a round that began at this time or earlier still lacks its majority. */
  boolean isUnconfirmedSince(long nanos) {
    return !begun.isEmpty() && begun.getFirst().atNanos() - nanos <= 0;
  }

  long begin(long nowNanos) {
    latest++;
    begun.addLast(new Begun(latest, nowNanos));
    return latest;
  }

  void add(Read read) {
    waiting.add(read);
  }

  boolean hasReads() {
    return !waiting.isEmpty() || !reading.isEmpty();
  }

  /** Whether to start a read round: reads wait, and fewer than so many rounds are in flight. */
  boolean wantsReadRound(int window) {
    return !waiting.isEmpty() && reading.size() < window;
  }

  void beginReadRound(long nowNanos, long commit) {
    reading.addLast(new ReadRound(begin(nowNanos), commit, waiting));
    waiting = new ArrayList<>();
  }

  /** A majority has acknowledged this round. */
  Confirmed confirm(long round) {
    confirmed = Math.max(confirmed, round);
    while (!begun.isEmpty() && begun.getFirst().round() <= round) {
      confirmedSince = Math.max(confirmedSince, begun.removeFirst().atNanos());
    }
    Confirmed done = Confirmed.NONE;
    while (!reading.isEmpty() && reading.getFirst().round() <= round) {
      ReadRound next = reading.removeFirst();
      next.reads().addAll(0, done.reads());
      done = new Confirmed(next.reads(), next.index());
    }
    return done;
  }
}
