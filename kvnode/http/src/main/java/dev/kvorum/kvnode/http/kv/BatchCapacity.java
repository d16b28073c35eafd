package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.http.common.HeapProblems;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.watch.MemoryQueue;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Limits the work that all batches of a port have in flight together, so that other clients keep
 * their share of the node. A line that finds no room is carried out when its answer is due: then
 * its batch takes no more than a client that sends single requests. Any thread.
 */
final class BatchCapacity {

  /** The thread of a line under way. It is counted, and limited by the number of lines. */
  private static final int THREAD_BYTES = 4 << 10;

  private final HeapAccount account;
  private final Semaphore lines;

  /** For values that are read before their answer is due. */
  private final MemoryQueue earlyBytes;

  /** For the others. Early values can't keep it from them, which they themselves wait for. */
  private final ValueMemory dueValues;

  /** A read takes as much until its value is known. */
  private final int valueBytesMax;

  BatchCapacity(HttpLimits limits, RequestMemory memory) {
    account = memory.account();
    int largeBytesMax = limits.requests().largeBytesMax();
    lines = new Semaphore(Math.max(1, limits.requests().inFlightMax() / 2));
    earlyBytes = new MemoryQueue(account, largeBytesMax, new Semaphore(0), Clock.SYSTEM);
    dueValues = memory.stage(largeBytesMax, 1);
    valueBytesMax = limits.valueBytesMax();
  }

  /** Whether the line may be carried out now; then {@link #end} and {@link #written} follow. */
  boolean tryBegin(BatchLine line) {
    if (!lines.tryAcquire()) {
      return false;
    }
    if (hasValue(line) && !earlyBytes.tryReserve(valueBytesMax)) {
      lines.release();
      return false;
    }
    account.add(THREAD_BYTES);
    return true;
  }

  /** The line has its response, which takes memory until it is written. */
  void end(BatchLine line, HttpResponse response) {
    if (hasValue(line)) {
      earlyBytes.release(valueBytesMax - bytes(response));
    }
    account.release(THREAD_BYTES);
    lines.release();
  }

  void written(BatchLine line, HttpResponse response) {
    if (hasValue(line)) {
      earlyBytes.release(bytes(response));
    }
  }

  /**
   * Carries out a line whose response is written next; {@link #dueWritten} follows. A value without
   * room is read again when there is some, so that none is held during the wait.
   */
  HttpResponse.Whole answerDue(
      BatchLine line, Supplier<HttpResponse.Whole> answer, long deadlineNanos) {
    if (!hasValue(line)) {
      return answer.get();
    }
    return Optional.of(answer.get())
        .filter(response -> dueValues.tryReserve(bytes(response)))
        .orElseGet(() -> readWithRoom(answer, deadlineNanos));
  }

  private HttpResponse.Whole readWithRoom(Supplier<HttpResponse.Whole> read, long deadlineNanos) {
    if (!dueValues.reserve(valueBytesMax, deadlineNanos)) {
      return Problems.answer(HeapProblems.REQUESTS);
    }
    HttpResponse.Whole response = read.get();
    dueValues.releaseExcess(bytes(response), valueBytesMax);
    return response;
  }

  void dueWritten(BatchLine line, HttpResponse response) {
    if (hasValue(line)) {
      dueValues.release(bytes(response));
    }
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
