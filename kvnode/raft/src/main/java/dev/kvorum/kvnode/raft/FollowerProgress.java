package dev.kvorum.kvnode.raft;

/** A leader's view of one peer's log, and of the appends in flight to it. */
final class FollowerProgress {

  enum Mode {
    /** Looks for the last entry that both logs share, by one append at a time; it may be empty. */
    PROBE,
    /** The peer's log matches. Invariant: all entries between match and next are in flight. */
    REPLICATE,
    /** The peer needs entries that are compacted, and gets a snapshot. */
    SNAPSHOT
  }

  /** What the peer has last said about its state machine. */
  enum State {
    PRESENT,
    MISSING,
    /** Missing, and the peer would install a snapshot now. */
    REQUESTED
  }

  private Mode mode = Mode.PROBE;
  private State state = State.PRESENT;

  /** The peer has synced all entries up to this index. Invariant: never falls. */
  private long match;

  /** Index of the next entry to send. Invariant: match < next. */
  private long next;

  private final Inflights inflights = new Inflights();

  /** Whether entries for the next append are being read from this leader's log on disk. */
  private boolean awaitsEntries;

  private long ackedRound;
  private long quiesceAckedRound;

  /** The latest time as of which the peer is known to have the leader's whole log. */
  private long upToDateAsOf = Long.MIN_VALUE / 2;

  /** The end of the leader's log at a later time, which the peer has yet to reach. */
  private long catchUpTarget;

  private long catchUpTargetSetAt;

  private long heardAt = Long.MIN_VALUE / 2;

  /**
   * @param next index after the end of the leader's log, where probing begins
   */
  FollowerProgress(long next, long nowNanos) {
    this.next = next;
    setCatchUpTarget(next - 1, nowNanos);
  }

  long match() {
    return match;
  }

  long next() {
    return next;
  }

  long ackedRound() {
    return ackedRound;
  }

  void ackedRound(long round, long nowNanos) {
    ackedRound = Math.max(ackedRound, round);
    heardAt = nowNanos;
  }

  /** The latest round in which the peer agreed to quiescence. */
  long quiesceAckedRound() {
    return quiesceAckedRound;
  }

  void quiesceAcked(long round) {
    quiesceAckedRound = Math.max(quiesceAckedRound, round);
  }

  /** Whether the peer has synced the whole log and nothing is in flight to it. */
  boolean hasAll(long lastIndex) {
    return hasState() && mode == Mode.REPLICATE && inflights.isEmpty() && match == lastIndex;
  }

  void state(State next) {
    state = next;
  }

  boolean hasState() {
    return state == State.PRESENT;
  }

  boolean takesSnapshot() {
    return state != State.MISSING;
  }

  /**
   * Whether the peer has the whole log, or had it as of a recent time: it catches up faster than
   * the log grows (Raft thesis §4.2.1).
   */
  boolean isUpToDate(long lastIndex, long recentNanos) {
    return mode == Mode.REPLICATE && (match == lastIndex || upToDateAsOf - recentNanos >= 0);
  }

  private void setCatchUpTarget(long lastIndex, long nowNanos) {
    catchUpTarget = lastIndex;
    catchUpTargetSetAt = nowNanos;
  }

  /** Updates how recently the peer had the whole log, from its match and the log's current end. */
  void updateCatchUp(long lastIndex, long nowNanos) {
    if (match >= catchUpTarget) {
      upToDateAsOf = match == lastIndex ? nowNanos : catchUpTargetSetAt;
      setCatchUpTarget(lastIndex, nowNanos);
    }
  }

  /** Whether the peer has answered anything since a moment. */
  boolean heardSince(long sinceNanos) {
    return heardAt - sinceNanos >= 0;
  }

  /**
   * Whether the next append may be sent.
   *
   * @param appendsMax and {@code bytesMax} limit what is in flight before it
   */
  boolean maySend(int appendsMax, int bytesMax) {
    return !awaitsEntries
        && switch (mode) {
          case PROBE -> inflights.isEmpty();
          case REPLICATE -> inflights.isBelow(appendsMax, bytesMax);
          case SNAPSHOT -> false;
        };
  }

  /** Whether a rejection of the append after this index is news, and not about an earlier probe. */
  boolean expectsAnswerTo(long previousIndex) {
    return switch (mode) {
      case PROBE -> previousIndex + 1 == next || inflights.wasCheckedAfter(previousIndex);
      case REPLICATE -> match <= previousIndex && previousIndex < next;
      case SNAPSHOT -> false;
    };
  }

  boolean isProbing() {
    return mode == Mode.PROBE;
  }

  boolean awaitsSnapshot() {
    return mode == Mode.SNAPSHOT;
  }

  boolean awaitsEntries() {
    return awaitsEntries;
  }

  void awaitEntries() {
    awaitsEntries = true;
  }

  /** An append that ends at this index was sent. */
  void sent(long endIndex, int entryBytes, long nowNanos) {
    awaitsEntries = false;
    inflights.add(endIndex, entryBytes, nowNanos);
    if (mode == Mode.REPLICATE) {
      next = endIndex + 1;
    }
  }

  Inflights inflights() {
    return inflights;
  }

  /**
   * @param logBase index where this leader's log begins: a peer below it still needs a snapshot
   */
  void appended(long index, long logBase) {
    match = Math.max(match, index);
    inflights.acknowledge(index);
    if (mode == Mode.REPLICATE) {
      next = Math.max(next, match + 1);
    } else if (match >= logBase) {
      mode = Mode.REPLICATE;
      forgetInflights(); // a probe need not have begun at the match
    }
  }

  /**
   * @param nextTry index to probe next
   */
  void rejected(long nextTry) {
    enter(Mode.PROBE);
    next = Math.max(match + 1, nextTry);
  }

  void awaitSnapshot() {
    enter(Mode.SNAPSHOT);
  }

  /**
   * The connection to the peer was lost, or its snapshot was installed or failed: probes again,
   * from the log's base at least. The answer tells whether a snapshot is needed, so a peer that is
   * down isn't sent another.
   */
  void restart(long logBase) {
    enter(Mode.PROBE);
    next = Math.max(next, logBase + 1);
  }

  private void enter(Mode nextMode) {
    forgetInflights();
    awaitsEntries = false;
    mode = nextMode;
  }

  /** Treats all appends in flight as lost: they are sent again, which does no harm. */
  void forgetInflights() {
    inflights.clear();
    if (mode == Mode.REPLICATE) {
      next = match + 1;
    }
  }
}
