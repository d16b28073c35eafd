package dev.kvorum.kvnode.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/** The appends that were sent to one peer and are not acknowledged, oldest first. */
final class Inflights {

  private static final long NEVER = Long.MIN_VALUE;

  private record Sent(long endIndex, int bytes, long atNanos) {}

  private final Deque<Sent> appends = new ArrayDeque<>();
  private long bytes;

  /** When an empty append last asked whether these have arrived. */
  private long checkedAt = NEVER;

  void add(long endIndex, int entryBytes, long nowNanos) {
    appends.addLast(new Sent(endIndex, entryBytes, nowNanos));
    bytes += entryBytes;
  }

  /** An acknowledgement covers all appends that end at its index or before. */
  void acknowledge(long index) {
    while (!appends.isEmpty() && appends.getFirst().endIndex() <= index) {
      bytes -= appends.removeFirst().bytes();
    }
  }

  void clear() {
    appends.clear();
    bytes = 0;
    checkedAt = NEVER;
  }

  boolean isEmpty() {
    return appends.isEmpty();
  }

  boolean isBelow(int appendsMax, int bytesMax) {
    return appends.size() < appendsMax && bytes < bytesMax;
  }

  long bytes() {
    return bytes;
  }

  /** The index at which the newest append ends; -1 if there is none. */
  long endIndex() {
    return appends.isEmpty() ? -1 : appends.getLast().endIndex();
  }

  /** Whether an empty append after this index has asked about the appends now in flight. */
  boolean wasCheckedAfter(long index) {
    return checkedAt != NEVER && index == endIndex();
  }

  /** Whether an append has been waiting for its answer since this time. */
  boolean waitsSince(long nanos) {
    return !appends.isEmpty() && Math.max(appends.getFirst().atNanos(), checkedAt) <= nanos;
  }

  /** An empty append was sent after these; the wait begins anew. */
  void checked(long nowNanos) {
    checkedAt = nowNanos;
  }
}
