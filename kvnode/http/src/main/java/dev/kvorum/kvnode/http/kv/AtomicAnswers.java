package dev.kvorum.kvnode.http.kv;

import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The memory for the answers of atomic batches. The size of their values is known only after the
 * write, when it is too late to refuse it. So a few batches go without a reservation: as many as
 * fit if each finds the largest value. Further ones first look how large their values are now. For
 * the thread of a request.
 */
final class AtomicAnswers {

  /** The size of the answer to a line, without a value. */
  private static final int LINE_BYTES = 300;

  /** More would take too long, one after the other; they count as the largest answer. */
  private static final int MEASURED_GETS_MAX = 32;

  private static final Consistency ANY_REPLICA = new Consistency.Stale(Optional.empty());

  private final KeyValueStore store;
  private final ValueMemory memory;

  /** Nobody waits for these places. */
  private final Semaphore unmeasured;

  AtomicAnswers(KeyValueStore store, HttpLimits limits, RequestMemory requests) {
    this.store = store;
    int bytesMax = limits.requests().largeBytesMax();
    memory = requests.phase("answer-bytes", bytesMax, 1);
    unmeasured = new Semaphore(bytesMax / Transaction.VALUE_BYTES_MAX);
  }

  /** The memory of one answer, until it is closed. */
  final class Reservation implements AutoCloseable {

    private int bytes;
    private boolean isUnmeasured;

    /** Comes before the write; returns the response if the batch is refused. */
    Optional<HttpResponse> reserve(String keyspace, Transaction transaction, long deadlineNanos) {
      isUnmeasured = transaction.hasReads() && unmeasured.tryAcquire();
      int valueBytes = isUnmeasured || !hasManyGets(transaction) ? 0 : Transaction.VALUE_BYTES_MAX;
      for (Transaction.Op operation : transaction.operations()) {
        if (!isUnmeasured
            && operation instanceof Transaction.Get
            && valueBytes < Transaction.VALUE_BYTES_MAX) {
          Outcome now = store.read(keyspace, operation.key(), ANY_REPLICA, deadlineNanos);
          if (now instanceof Outcome.Refusal) {
            return Optional.of(OutcomeResponses.of(now));
          }
          valueBytes = Math.min(Transaction.VALUE_BYTES_MAX, valueBytes + valueBytes(now));
        }
      }
      int expected = transaction.operationCount() * LINE_BYTES + valueBytes;
      if (!memory.reserve(expected, deadlineNanos)) {
        return Optional.of(Problems.busy(Limit.REQUEST_MEMORY));
      }
      bytes = expected;
      return Optional.empty();
    }

    /**
     * Counts the actual answer. False if it must be dropped: its values have more than doubled
     * since they were measured, and there is no room for them.
     */
    boolean tryKeep(Outcome.OfTransaction judged) {
      int actual = 0;
      for (Outcome operation : judged.operations()) {
        actual += LINE_BYTES + valueBytes(operation);
      }
      if (isUnmeasured || actual <= 2 * Math.max(bytes, ValueMemory.SMALL_BYTES_MAX)) {
        memory.resize(bytes, actual);
      } else if (memory.claim(actual)) {
        memory.release(bytes);
      } else {
        return false;
      }
      bytes = actual;
      return true;
    }

    @Override
    public void close() {
      memory.release(bytes);
      if (isUnmeasured) {
        unmeasured.release();
      }
    }
  }

  private static int valueBytes(Outcome outcome) {
    return outcome instanceof Outcome.Found found ? found.value().length : 0;
  }

  private static boolean hasManyGets(Transaction transaction) {
    return transaction.operationCount() > MEASURED_GETS_MAX
        && transaction.operations().stream().filter(Transaction.Get.class::isInstance).count()
            > MEASURED_GETS_MAX;
  }
}
