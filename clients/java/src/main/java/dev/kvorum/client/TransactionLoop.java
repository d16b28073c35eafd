package dev.kvorum.client;

import dev.kvorum.client.call.Backoff;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the function of one call of {@link Keyspace#transact} until the checks of a run hold.
 *
 * <p>Pauses alone would starve a thread that has lost once, as the winner begins its next
 * transaction at once. So after a conflict a thread takes the turn at the keys that it has read,
 * and the first runs of this client's other threads wait before they read one. Turns are taken in
 * the order of the keys, and their holder waits for nothing else, so there is no deadlock. For that
 * reason a nested call takes no turns.
 */
final class TransactionLoop<T> {
  /** The innermost call on each thread, of any client. */
  private static final ThreadLocal<TransactionLoop<?>> RUNNING = new ThreadLocal<>();

  /** A chain of causes may be a cycle. */
  private static final int CAUSES_MAX = 100;

  private final Optional<TransactionLoop<?>> outer = Optional.ofNullable(RUNNING.get());
  private final KeyspaceCalls calls;
  private final Dispatcher dispatcher;
  private final KeyLocks turns;
  private final Function<Transaction, T> function;
  private final Option[] options;
  private final long deadlineNanos;
  private int runs;

  /** Whether a call within the function has written, or may have. */
  private boolean hasNestedWrite;

  private sealed interface Run<T> {}

  private record Committed<T>(T result) implements Run<T> {}

  private record Conflict<T>(List<byte[]> keysRead, AtomicCall call) implements Run<T> {}

  TransactionLoop(
      Dispatcher dispatcher, KeyLocks turns, Function<Transaction, T> function, Option... options) {
    calls = dispatcher.calls();
    this.dispatcher = dispatcher;
    this.turns = turns;
    this.function = function;
    this.options = options.clone();
    CallOptions checked = CallOptions.of("transact", List.of(Option.Kind.TIMEOUT), options);
    deadlineNanos = System.nanoTime() + checked.timeoutNanos(calls.settings().timeout());
  }

  T run() {
    Run<T> last;
    RUNNING.set(this);
    try {
      last = outer.isPresent() ? runWithPauses() : runInTurns();
    } finally {
      outer.ifPresentOrElse(RUNNING::set, RUNNING::remove);
    }
    if (last instanceof Conflict<T> conflict) {
      throw conflict
          .call()
          .notDone("the transaction, whose keys others have changed up to its run " + runs + ",");
    }
    return ((Committed<T>) last).result();
  }

  private Run<T> runInTurns() {
    Run<T> first = runOnce(this::readAfterTurns);
    return first instanceof Conflict<T> conflict && System.nanoTime() - deadlineNanos < 0
        ? turns.withLocks(conflict.keysRead(), deadlineNanos, this::runWithPauses).orElse(first)
        : first;
  }

  private Run<T> runWithPauses() {
    var backoff = new Backoff(deadlineNanos);
    Run<T> run;
    do {
      run = runOnce(this::read);
    } while (run instanceof Conflict && backoff.pause());
    return run;
  }

  private Run<T> runOnce(Function<byte[], Reply> reader) {
    runs++;
    var transaction = new Transaction(reader);
    T result;
    try {
      result = transaction.run(function);
    } catch (Throwable thrown) { // also a failed assertion, and a checked exception from Kotlin
      Optional<Run<T>> conflict =
          forbidsAnotherRun(thrown) ? Optional.empty() : conflictBehind(thrown, transaction);
      if (conflict.isEmpty()) {
        throw thrown;
      }
      return conflict.get();
    }
    return commit(transaction).orElseGet(() -> new Committed<>(result));
  }

  /** Another run would repeat a write beside the transaction, or swallow what came from outside. */
  private static boolean forbidsAnotherRun(Throwable thrown) {
    return Thread.currentThread().isInterrupted()
        || Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
            .limit(CAUSES_MAX)
            .anyMatch(cause -> cause instanceof OutcomeUnknownException || isFromOutside(cause));
  }

  /** Reads of different moments may fail an assertion, or lead a recursion into a cycle. */
  private static boolean isFromOutside(Throwable cause) {
    boolean mayBeOfReads = cause instanceof AssertionError || cause instanceof StackOverflowError;
    return cause instanceof InterruptedException || (cause instanceof Error && !mayBeOfReads);
  }

  private Optional<Run<T>> commit(Transaction transaction) {
    List<Operation> batch = transaction.commit();
    try {
      Optional<Run<T>> conflict = send(batch, transaction);
      if (conflict.isEmpty() && batch.stream().anyMatch(Operation::isWrite)) {
        outer.ifPresent(TransactionLoop::noteNestedWrite);
      }
      return conflict;
    } catch (OutcomeUnknownException unknown) {
      outer.ifPresent(TransactionLoop::noteNestedWrite);
      throw unknown;
    }
  }

  private void noteNestedWrite() {
    hasNestedWrite = true;
    outer.ifPresent(TransactionLoop::noteNestedWrite);
  }

  /** The function may have failed only because its reads were of different moments. */
  private Optional<Run<T>> conflictBehind(Throwable thrown, Transaction transaction) {
    try {
      return send(transaction.validation(), transaction);
    } catch (RuntimeException failed) {
      failed.addSuppressed(thrown);
      throw failed;
    }
  }

  /** Returns the conflict, or nothing if the batch is committed. */
  private Optional<Run<T>> send(List<Operation> batch, Transaction transaction) {
    AtomicCall call = AtomicCall.send(dispatcher, batch, options);
    if (call.result() instanceof AtomicResult.Aborted aborted
        && aborted.problem().type().equals("precondition-failed")) {
      if (hasNestedWrite) {
        // No NotDoneException, which would invite the caller to repeat the nested write.
        throw new IllegalStateException(
            "a key of the transaction has changed, and it can't run again, as a transact within its"
                + " function has written; its own writes were not done");
      }
      return Optional.of(new Conflict<>(transaction.keysRead(), call));
    }
    call.committed();
    return Optional.empty();
  }

  private Reply readAfterTurns(byte[] key) {
    turns.awaitFree(key, deadlineNanos);
    return read(key);
  }

  private Reply read(byte[] key) {
    Operation get = Operation.get(key, options);
    return dispatcher.run(get, KeyRead.askingForDeadline(calls.begin(get)));
  }
}
