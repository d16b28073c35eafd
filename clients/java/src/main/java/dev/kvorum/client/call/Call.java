package dev.kvorum.client.call;

import dev.kvorum.client.call.RetryRules.Step;
import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.Request;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One request with all its attempts. It holds a slot of its {@link Transport}, and perhaps a
 * writer, until it is closed. It gives up the slot while it waits for a place among the {@link
 * LockWaits}. One thread uses it.
 */
public final class Call implements AutoCloseable {
  private final Transport transport;
  private final long deadlineNanos;
  private final Backoff backoff;
  private final Exchanges exchanges;
  private @Nullable Writer writer;
  private String requestId = "";
  private Predicate<Failure> isWorthRepeating = failure -> true;
  private boolean limitsLockWaits;
  private boolean hasSlot = true;
  private boolean hasLockPlace;

  Call(Transport transport, long deadlineNanos, Holds holds) {
    this.transport = transport;
    this.deadlineNanos = deadlineNanos;
    backoff = new Backoff(deadlineNanos);
    exchanges = new Exchanges(transport, backoff, deadlineNanos, holds);
  }

  /**
   * Sends the request until a node's result comes or the {@link RetryRules} give up. It adds the
   * parameters {@code timeout} and {@code writer}.
   *
   * @return an attempt whose end is {@code RESULT}
   */
  public <T> Attempt<T> send(
      String keyspace, Request request, Repetition wanted, AnswerReader<T> reader)
      throws CallFailedException {
    Repetition first = transport.writers().usable(wanted, keyspace);
    var rules = new RetryRules(first);
    while (true) {
      Request next = rules.hasKey() ? request.with("Idempotency-Key", requestId()) : request;
      Attempt<T> attempt = attempt(next, rules.hasWriter(), rules.isRepeatable(), reader);
      if (isResult(attempt, rules)) {
        if (first.hasWriter() && !rules.hasWriter()) {
          transport.writers().refusedIn(keyspace);
        }
        return attempt;
      }
    }
  }

  /** Adds no parameter. An answer without a value, as a failed condition, is a failure here. */
  <T> T value(Request request, Exchanges.Mode mode, Repetition repetition, AnswerReader<T> reader)
      throws CallFailedException {
    var rules = new RetryRules(repetition);
    Attempt<T> attempt;
    do {
      attempt = exchanges.attempt(request, mode, reader);
    } while (!isResult(attempt, rules));
    if (attempt.value().isEmpty()) {
      throw new CallFailedException(attempt.failure().orElseThrow(), Step.NOT_DONE);
    }
    return attempt.value().get();
  }

  /** From now on a repeat that the rules allow is made only if the predicate agrees. */
  void repeatOnlyAfter(Predicate<Failure> failures) {
    isWorthRepeating = failures;
  }

  /** Returns false when it is time for the next attempt. */
  private boolean isResult(Attempt<?> attempt, RetryRules rules) throws CallFailedException {
    Step step = rules.after(attempt.end());
    if (step == Step.RESULT || step == Step.AGAIN_WITHOUT_WRITER) {
      return step == Step.RESULT;
    }
    Failure failure = attempt.failure().orElseThrow();
    boolean goesOn = rules.giveUp() == Step.UNKNOWN || !transport.retriesOnlyInDoubt();
    if (step == Step.AGAIN && goesOn && isWorthRepeating.test(failure) && pauseAfter(failure)) {
      return false;
    }
    throw new CallFailedException(
        step == Step.AGAIN ? exchanges.rateLimitForOwner().orElse(failure) : failure,
        rules.giveUp());
  }

  /**
   * One attempt, for a caller that applies the rules itself. All attempts with a writer have the
   * same {@code ID.N}.
   */
  public <T> Attempt<T> attempt(
      Request request, boolean hasWriter, boolean isRepeatable, AnswerReader<T> reader) {
    Request sent = hasWriter ? request.withParameter("writer=" + requestId()) : request;
    return exchanges.attempt(
        sent, isRepeatable ? Exchanges.Mode.REPEATABLE : Exchanges.Mode.ONCE, reader);
  }

  /** One attempt of a read, which ends the loan of the connection. */
  <T> Attempt<T> attemptOver(Connection connection, Request request, AnswerReader<T> reader) {
    return exchanges.exchange(connection, request, Exchanges.Mode.REPEATABLE, reader);
  }

  /** From now on attempts go to the leader of the route, if there is a connection to it. */
  public void follow(Optional<Route> route) {
    exchanges.follow(route);
  }

  /**
   * From now on the call fails with a node's rate limit, where it would otherwise wait for it. It
   * still goes to the nodes that are free.
   */
  public void endAtRateLimit() {
    exchanges.endAtRateLimit();
  }

  /** From now on the request waits in the line of its key, if there is a wait. */
  public void waitIn(Optional<LineWait> line) {
    exchanges.waitIn(line);
    line.ifPresent(
        wait ->
            repeatOnlyAfter(
                failure -> System.nanoTime() - (deadlineNanos - wait.unusedNanos()) < 0));
  }

  /** From now on the call needs a place among the {@link LockWaits} once it has met a lock. */
  public void limitLockWaits() {
    limitsLockWaits = true;
  }

  /** Returns false if the call must end: its time is over, or it is interrupted or closed. */
  public boolean pauseAfter(Failure failure) {
    boolean goesOn = takeLockPlaceIfNeeded() && backoff.pause() && !transport.isClosed();
    if (goesOn) {
      ClientLog.debug("Retrying after: " + failure.reason());
    }
    return goesOn;
  }

  /** Returns false if the call has got no place, or has not got its slot back. */
  private boolean takeLockPlaceIfNeeded() {
    if (!limitsLockWaits || hasLockPlace || !exchanges.hasMetLock()) {
      return true;
    }
    try {
      hasLockPlace = transport.lockWaits.tryEnter();
      if (!hasLockPlace) {
        transport.releaseSlot();
        hasSlot = false;
        // A quarter of the time is kept for the attempt, whose answer must not come too late.
        long untilNanos = deadlineNanos - (deadlineNanos - System.nanoTime()) / 4;
        hasLockPlace = transport.lockWaits.enterBefore(untilNanos);
        hasSlot = hasLockPlace && transport.takeSlotBefore(untilNanos);
      }
      return hasSlot;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends the next attempt elsewhere, if it can: the node has refused a line of a batch. */
  public void avoidLastNode() {
    exchanges.avoidLast();
  }

  /**
   * Notes that all open lines of a batch have locked keys. From now on an attempt gets all the
   * remaining time, as that of a single call does after it has met a lock.
   */
  public void noteLockedKey() {
    exchanges.noteLockedKey();
  }

  /** From now on the listener, if there is one, is told of each request. */
  public void tell(Optional<ExchangeListener> listener) {
    exchanges.tell(listener);
  }

  public int attempts() {
    return exchanges.count();
  }

  private String requestId() {
    if (writer == null) {
      writer = transport.writers().borrow();
      requestId = writer.next();
    }
    return requestId;
  }

  @Override
  public void close() {
    if (writer != null) {
      transport.writers().giveBack(writer);
    }
    if (hasSlot) {
      transport.releaseSlot();
    }
    if (hasLockPlace) {
      transport.lockWaits.leave();
    }
  }
}
