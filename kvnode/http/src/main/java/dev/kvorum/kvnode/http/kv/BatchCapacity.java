package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Limits the work that all batches of a port have in flight together, so that other clients keep
 * their share of the node. A line that finds no room is carried out when its answer is due: then
 * its batch takes no more than a client that sends single requests. For the threads of a request.
 */
final class BatchCapacity {

  /**
   * A line under way, which may have a thread. It is counted, and limited by the number of lines.
   */
  private static final int LINE_BYTES = 4 << 10;

  private final HeapAccount account;
  private final FairPool lines;
  private final int linesMax;

  /** For values that are read before their answer is due. */
  private final FairPool earlyBytes;

  /** For the others. Early values can't keep it from them, which they themselves wait for. */
  private final ValueMemory dueValues;

  /** A read takes as much until its value is known. */
  private final int valueBytesMax;

  BatchCapacity(HttpLimits limits, RequestMemory memory) {
    account = memory.account();
    int largeBytesMax = limits.requests().largeBytesMax();
    linesMax = Math.max(1, limits.requests().inFlightMax() / 2);
    lines =
        memory.pool("batch-lines", PoolSize.ofPlaces(linesMax, linesMax / PoolSize.RESERVE_PART));
    earlyBytes =
        memory.pool("answer-bytes", PoolSize.ofBytes(account, largeBytesMax, new Semaphore(0)));
    dueValues = memory.phase("answer-bytes", largeBytesMax, 1);
    valueBytesMax = limits.valueBytesMax();
  }

  int valueBytesMax() {
    return valueBytesMax;
  }

  /**
   * Admits the lines that a batch begins at one moment. It asks the pool once for the places of all
   * lines, and for each line only when the pool has no room for all. Closing it gives back the
   * places that no line has taken.
   */
  final class LineAdmission implements AutoCloseable {
    private final Requester requester = Requester.current();
    private int sparePlaces;
    private int begun;

    /**
     * @param linesExpected how many lines may begin at most
     */
    LineAdmission(int linesExpected) {
      // An empty pool grants any amount, also one above its limit.
      int places = Math.min(linesExpected, linesMax);
      sparePlaces = places > 1 && lines.tryReserveWithinLimit(requester, places) ? places : 0;
    }

    /**
     * Whether a line may be carried out now; then {@link #end} follows for its group.
     *
     * @param answerBytes for the values of the group that the line begins
     */
    boolean tryBegin(int answerBytes) {
      if (sparePlaces == 0 && lines.tryReserve(requester, 1)) {
        sparePlaces++;
      }
      if (sparePlaces == 0 || (answerBytes > 0 && !earlyBytes.tryReserve(requester, answerBytes))) {
        return false;
      }
      sparePlaces--;
      begun++;
      return true;
    }

    @Override
    public void close() {
      account.add((long) LINE_BYTES * begun);
      if (sparePlaces > 0) {
        lines.release(requester, sparePlaces);
      }
    }
  }

  /** As {@link LineAdmission#tryBegin}, for a single line. */
  boolean tryBegin(int answerBytes) {
    try (var admission = new LineAdmission(1)) {
      return admission.tryBegin(answerBytes);
    }
  }

  /**
   * Returns the first responses that fit into the group's memory, and gives back the rest of that.
   * Each takes its part until it is {@link #written}.
   */
  List<HttpResponse.Whole> end(BatchGroup group, List<HttpResponse.Whole> responses) {
    int free = group.answerBytesMax();
    int kept = 0;
    while (kept < responses.size() && reservedBytes(group, responses.get(kept)) <= free) {
      free -= reservedBytes(group, responses.get(kept++));
    }
    if (free > 0) {
      earlyBytes.release(Requester.current(), free);
    }
    account.release((long) LINE_BYTES * group.lines().size());
    lines.release(Requester.current(), group.lines().size());
    return responses.subList(0, kept);
  }

  /**
   * @param bytes the sum of {@link #reservedBytes} of responses that the batch no longer holds
   */
  void written(int bytes) {
    if (bytes > 0) {
      earlyBytes.release(Requester.current(), bytes);
    }
  }

  int reservedBytes(BatchGroup group, HttpResponse response) {
    return group.answerBytesMax() > 0 ? bytes(response) : 0;
  }

  /**
   * Carries out a line whose response is written next; {@link #dueWritten} follows. A value without
   * room is read again when there is some, so that none is held during the wait.
   */
  HttpResponse.Whole answerDue(
      BatchLine line, Supplier<HttpResponse.Whole> answer, long deadlineNanos) {
    if (!line.isRead()) {
      return answer.get();
    }
    return Optional.of(answer.get())
        .filter(response -> dueValues.claim(bytes(response)))
        .orElseGet(() -> readWithRoom(answer, deadlineNanos));
  }

  private HttpResponse.Whole readWithRoom(Supplier<HttpResponse.Whole> read, long deadlineNanos) {
    if (!dueValues.reserve(valueBytesMax, deadlineNanos)) {
      return Problems.busy(Limit.REQUEST_MEMORY);
    }
    HttpResponse.Whole response = read.get();
    dueValues.releaseExcess(bytes(response), valueBytesMax);
    return response;
  }

  void dueWritten(BatchLine line, HttpResponse response) {
    if (line.isRead()) {
      dueValues.release(bytes(response));
    }
  }

  private int bytes(HttpResponse response) {
    return Math.min(response.bytes(), valueBytesMax);
  }
}
