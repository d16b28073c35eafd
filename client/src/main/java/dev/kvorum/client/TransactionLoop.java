package dev.kvorum.client;

import dev.kvorum.client.call.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs the function of one call of {@link Keyspace#transact} until the checks of a run hold.
 *
 * <p>Pauses alone would starve a thread that has lost once, as the winner begins its next
 * transaction at once. So after a conflict a thread takes the turn at the keys that it has read,
 * and the first runs of this client's other threads wait before they read one. Turns are taken in
 * the order of the keys, and their holder waits for nothing else, so there is no deadlock.
 */
final class TransactionLoop<T> {
  private final KeyspaceCalls calls;
  private final Dispatcher dispatcher;
  private final KeyLocks turns;
  private final Function<Transaction, T> function;
  private final Option[] options;
  private final long deadlineNanos;
  private int runs;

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
    Run<T> last = runOnce(this::readAfterTurns);
    if (last instanceof Conflict<T> first && System.nanoTime() - deadlineNanos < 0) {
      last = turns.withLocks(first.keysRead(), deadlineNanos, this::runAgain).orElse(first);
    }
    if (last instanceof Conflict<T> conflict) {
      throw conflict
          .call()
          .notDone("the transaction, whose keys others have changed up to its run " + runs + ",");
    }
    return ((Committed<T>) last).result();
  }

  private Run<T> runAgain() {
    var backoff = new Backoff(deadlineNanos);
    Run<T> run;
    do {
      run = runOnce(this::read);
    } while (run instanceof Conflict && backoff.pause());
    return run;
  }

  private Run<T> runOnce(Function<byte[], Optional<Entry>> reader) {
    runs++;
    var transaction = new Transaction(reader);
    T result;
    try {
      result = transaction.run(function);
    } catch (OutcomeUnknownException unknown) {
      throw unknown; // of a call beside the transaction, which another run would make again
    } catch (RuntimeException thrown) {
      return conflictBehind(thrown, transaction).orElseThrow(() -> thrown);
    }
    return send(transaction.commit(), transaction).orElseGet(() -> new Committed<>(result));
  }

  /** The function may have failed only because its reads were of different moments. */
  private Optional<Run<T>> conflictBehind(RuntimeException thrown, Transaction transaction) {
    try {
      return send(transaction.validation(), transaction);
    } catch (NotDoneException failed) {
      failed.addSuppressed(thrown);
      throw failed;
    }
  }

  /** Returns the conflict, or nothing if the batch is committed. */
  private Optional<Run<T>> send(List<Operation> batch, Transaction transaction) {
    AtomicCall call = AtomicCall.send(dispatcher, batch, options);
    if (call.result() instanceof AtomicResult.Aborted aborted
        && aborted.problem().type().equals("precondition-failed")) {
      return Optional.of(new Conflict<>(transaction.keysRead(), call));
    }
    call.committed();
    return Optional.empty();
  }

  private Optional<Entry> readAfterTurns(byte[] key) {
    turns.awaitFree(key, deadlineNanos);
    return read(key);
  }

  private Optional<Entry> read(byte[] key) {
    Operation get = Operation.get(key, options);
    return dispatcher.run(get).entry(get.key());
  }
}
