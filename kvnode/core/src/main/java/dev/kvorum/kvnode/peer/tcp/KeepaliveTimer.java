package dev.kvorum.kvnode.peer.tcp;

/**
 * Decides when to send a ping on a lane, and when the answer is overdue. An idle lane gets no
 * pings.
 *
 * <p>Senders and the reader only set flags; the watching thread does the rest.
 */
final class KeepaliveTimer {

  private volatile boolean wanted;
  private volatile boolean seen;

  /** Invariant: only the watching thread uses these two. */
  private boolean asked;

  private long askedNanos;

  KeepaliveTimer(long nowNanos) {
    askedNanos = nowNanos;
  }

  /** A message was sent that needs an answer. */
  void messageSent() {
    if (!wanted) {
      wanted = true;
    }
  }

  /** A frame was received. */
  void frameReceived() {
    if (!seen) {
      seen = true;
    }
  }

  /** Whether a ping has had no answer for this long. */
  boolean isMissing(long nowNanos, long silenceNanos) {
    if (seen) {
      seen = false;
      asked = false;
    }
    return asked && nowNanos - askedNanos >= silenceNanos;
  }

  /** Whether the caller must send a ping now. */
  boolean isDue(long nowNanos, long intervalNanos) {
    boolean due = wanted && !asked && nowNanos - askedNanos >= intervalNanos;
    if (due) {
      wanted = false;
      asked = true;
      askedNanos = nowNanos;
    }
    return due;
  }
}
