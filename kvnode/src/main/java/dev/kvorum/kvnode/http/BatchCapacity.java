package dev.kvorum.kvnode.http;

import java.util.concurrent.Semaphore;

/**
 * Limits the work that all batches of a port have in flight together, so that other clients keep
 * their share of the node. A line that finds no room is carried out when its answer is due: then
 * its batch takes no more than a client that sends single requests. Any thread.
 */
final class BatchCapacity {

  private final Semaphore lines;

  /** For values that are read before their answer is due. */
  private final Semaphore earlyBytes;

  /** For the others. Early values can't keep it from them, which they themselves wait for. */
  private final ValueMemory dueValues;

  /** A read takes as much until its value is known. */
  private final int valueBytesMax;

  BatchCapacity(HttpLimits limits) {
    int largeBytesMax = limits.requests().largeBytesMax();
    lines = new Semaphore(Math.max(1, limits.requests().inFlightMax() / 2));
    earlyBytes = new Semaphore(largeBytesMax);
    dueValues = new ValueMemory(largeBytesMax);
    valueBytesMax = Math.min(limits.valueBytesMax(), largeBytesMax);
  }

  /** Whether the line may be carried out now; then {@link #end} and {@link #written} follow. */
  boolean tryBegin(BatchLine line) {
    if (!lines.tryAcquire()) {
      return false;
    }
    if (hasValue(line) && !earlyBytes.tryAcquire(valueBytesMax)) {
      lines.release();
      return false;
    }
    return true;
  }

  /** The line has its response, which takes memory until it is written. */
  void end(BatchLine line, HttpResponse response) {
    if (hasValue(line)) {
      earlyBytes.release(valueBytesMax - bytes(response));
    }
    lines.release();
  }

  void written(BatchLine line, HttpResponse response) {
    if (hasValue(line)) {
      earlyBytes.release(bytes(response));
    }
  }

  /** Memory for a response that is written next; {@link #dueWritten} gives it back. */
  boolean reserveDue(HttpResponse response, long deadlineNanos) {
    return dueValues.reserve(response.bytes(), deadlineNanos);
  }

  void dueWritten(HttpResponse response) {
    dueValues.release(response.bytes());
  }

  private int bytes(HttpResponse response) {
    return Math.min(response.bytes(), valueBytesMax);
  }

  private static boolean hasValue(BatchLine line) {
    return switch (line) {
      case BatchLine.Get _, BatchLine.Check _ -> true;
      case BatchLine.Write _, BatchLine.Refused _ -> false;
    };
  }
}
