package dev.kvorum.client;

import dev.kvorum.client.CallListener.Outcome;
import dev.kvorum.client.call.Attempt;
import dev.kvorum.client.call.Call;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.ExchangeListener;
import dev.kvorum.client.call.LineWait;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.call.Route;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Sends the requests of a keyspace, tells the listener, and throws the public exceptions. */
record KeyspaceCalls(String keyspace, Transport transport, CallSettings settings) {
  /** The pause after a rate limit whose {@code Retry-After} a proxy has removed. */
  private static final Duration RATE_LIMIT_PAUSE = Duration.ofSeconds(1);

  /**
   * A call that has begun.
   *
   * @param headers that the application has given it
   * @param listener of the option {@code explain}
   */
  record Begun(
      CallSubject subject,
      long startNanos,
      long deadlineNanos,
      Map<String, String> headers,
      RateLimitWait rateLimitWait,
      Optional<LineWait> line,
      Optional<ExchangeListener> listener) {
    Begun(
        CallSubject subject,
        long startNanos,
        long deadlineNanos,
        Map<String, String> headers,
        RateLimitWait rateLimitWait) {
      this(
          subject,
          startNanos,
          deadlineNanos,
          headers,
          rateLimitWait,
          Optional.empty(),
          Optional.empty());
    }

    /** A request that begins now, with a deadline that its caller has chosen. */
    static Begun until(long deadlineNanos, Operation request, Map<String, String> headers) {
      return new Begun(
          CallSubject.of(request),
          System.nanoTime(),
          deadlineNanos,
          headers,
          RateLimitWait.WITHIN_TIMEOUT);
    }

    Begun withHeader(String name, String value) {
      Map<String, String> all = new LinkedHashMap<>(headers);
      all.put(name, value);
      return new Begun(subject, startNanos, deadlineNanos, all, rateLimitWait, line, listener);
    }

    Begun with(RateLimitWait other) {
      return new Begun(subject, startNanos, deadlineNanos, headers, other, line, listener);
    }

    /** The wait comes on top of the timeout. */
    Begun with(LineWait wait) {
      return new Begun(
          subject,
          startNanos,
          deadlineNanos + wait.nanos(),
          headers,
          rateLimitWait,
          Optional.of(wait),
          listener);
    }

    long timeoutNanos() {
      return deadlineNanos - startNanos;
    }
  }

  Begun begin(String operation, boolean isWrite, CallOptions options) {
    return begin(new CallSubject(operation, isWrite, Optional.empty()), options);
  }

  Begun begin(Operation operation) {
    return begin(CallSubject.of(operation), operation.options());
  }

  private Begun begin(CallSubject subject, CallOptions options) {
    long now = System.nanoTime();
    return new Begun(
        subject,
        now,
        now + options.timeoutNanos(settings.timeout()),
        settings.callHeaders(),
        RateLimitWait.WITHIN_TIMEOUT,
        Optional.empty(),
        options.listener());
  }

  Reply run(Operation operation, Begun begun, Optional<Route> route) {
    return run(operation, begun, operation.repetition(), route);
  }

  Reply run(Operation operation, Begun begun, Repetition repetition, Optional<Route> route) {
    boolean isHead = operation.type() == Operation.Type.HEAD;
    Attempt<Reply> result =
        send(
            begun,
            operation.request(keyspace),
            repetition,
            isHead ? Reply::readHead : Reply::read,
            route);
    // The answer to a HEAD has no body. Only a GET tells a missing key from the 404 of a proxy.
    if (isHead && result.value().filter(Reply::isCompleteHead).isEmpty()) {
      return run(operation.asGet(), begin(operation), route);
    }
    return result.value().isPresent()
        ? result.value().get()
        : Reply.of((Failure.Answered) result.failure().orElseThrow());
  }

  /** For a request whose only result is a success. */
  <T> T fetch(Begun begun, Request request, Repetition repetition, AnswerReader<T> reader) {
    return fetch(begun, request, repetition, Optional.empty(), reader);
  }

  <T> T fetch(
      Begun begun,
      Request request,
      Repetition repetition,
      Optional<Route> route,
      AnswerReader<T> reader) {
    Attempt<T> result = send(begun, request, repetition, reader, route);
    if (result.value().isEmpty()) {
      throw exception(
          begun, new CallFailedException(result.failure().orElseThrow(), RetryRules.Step.NOT_DONE));
    }
    return result.value().get();
  }

  private <T> Attempt<T> send(
      Begun begun,
      Request request,
      Repetition repetition,
      AnswerReader<T> reader,
      Optional<Route> route) {
    int attempts = 0;
    long deadlineNanos = begun.deadlineNanos();
    Attempt<T> result;
    while (true) {
      try (Call call = transport.begin(deadlineNanos)) {
        call.tell(begun.listener());
        call.follow(route);
        call.waitIn(begun.line());
        if (begun.subject().key().isPresent()) {
          call.limitLockWaits();
        }
        if (begun.rateLimitWait() != RateLimitWait.WITHIN_TIMEOUT) {
          call.endAtRateLimit();
        }
        try {
          result = call.send(keyspace, request.with(begun.headers()), repetition, reader);
          break;
        } finally {
          attempts += call.attempts();
        }
      } catch (CallFailedException failed) {
        if (begun.rateLimitWait() != RateLimitWait.ENDLESS || !waitForRateLimit(failed)) {
          throw failed(begun, attempts, failed);
        }
        deadlineNanos = System.nanoTime() + begun.timeoutNanos();
      }
    }
    report(begun, Outcome.RESULT, attempts);
    return result;
  }

  /** Returns false after any other failure, at an interrupt, and when the client closes. */
  private boolean waitForRateLimit(CallFailedException failed) {
    Optional<Failure> limit = failed.failure().filter(Failure::isRateLimit);
    return limit.isPresent()
        && transport.pause(limit.get().retryAfter().orElse(RATE_LIMIT_PAUSE).toNanos());
  }

  /** Tells the listener, and returns what the caller gets. */
  KvorumException failed(Begun begun, int attempts, CallFailedException cause) {
    KvorumException exception = exception(begun, cause);
    report(
        begun,
        exception instanceof NotDoneException ? Outcome.NOT_DONE : Outcome.UNKNOWN,
        attempts);
    return exception;
  }

  /** Tells the listener, and returns what the caller of an operation that can't be sent gets. */
  NotDoneException invalid(Begun begun, Problem problem) {
    report(begun, Outcome.NOT_DONE, 0);
    return new NotDoneException(begun.subject().withKey() + " in keyspace " + keyspace, problem);
  }

  /** Keys may be secrets, so only the message of an operation that is at fault names its key. */
  private KvorumException exception(Begun begun, CallFailedException cause) {
    CallSubject subject = begun.subject();
    boolean isAtFault = cause.problem().filter(ProblemDetail::isOfBadRequest).isPresent();
    String call =
        (isAtFault ? subject.withKey() : subject.operation()) + " in keyspace " + keyspace;
    return subject.isWrite() && cause.isOutcomeUnknown()
        ? new OutcomeUnknownException(call, cause)
        : new NotDoneException(call, cause);
  }

  void report(Begun begun, Outcome outcome, int attempts) {
    if (settings.listener().isEmpty()) {
      return;
    }
    Duration time = Duration.ofNanos(System.nanoTime() - begun.startNanos());
    try {
      settings
          .listener()
          .get()
          .onEnd(
              new CallListener.Event(
                  keyspace, begun.subject().operation(), outcome, attempts, time));
    } catch (Throwable broken) {
      // The caller must learn the outcome of its write, not the fault of its metrics.
      ClientLog.warn("The call listener has failed", broken);
    }
  }
}
