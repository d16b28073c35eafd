package dev.kvorum.kvnode.peer.tcp;

/**
 * Counts the requests of a lane that have no reply yet. Once closed it accepts no more, and exactly
 * one call reports that none is left. Any thread may call.
 */
final class InFlightRequests {

  private int count;
  private boolean closed;

  /** Adds a request and returns the new count. After a close it returns 0: don't handle it. */
  synchronized int take() {
    return closed ? 0 : ++count;
  }

  /** Call this after the reply is queued. Returns whether it was the last one after a close. */
  synchronized boolean finish() {
    count--;
    return closed && count == 0;
  }

  /** Accepts no more requests. Returns whether none is left; later calls return false. */
  synchronized boolean close() {
    boolean isFirst = !closed;
    closed = true;
    return isFirst && count == 0;
  }
}
