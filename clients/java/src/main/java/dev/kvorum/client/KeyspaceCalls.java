package dev.kvorum.client;

import dev.kvorum.client.CallListener.Outcome;
import dev.kvorum.client.call.Attempt;
import dev.kvorum.client.call.Call;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.ClientLog;
import dev.kvorum.client.call.ExchangeListener;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.call.RetryRules;
import dev.kvorum.client.call.Route;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.Request;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Sends the requests of a keyspace, tells the listener, and throws the public exceptions. */
record KeyspaceCalls(String keyspace, Transport transport, CallSettings settings) {
  /**
   * A call that has begun.
   *
   * @param operation its name for the listener and for messages
   * @param headers that the application has given it
   */
  record Begun(
      String operation,
      boolean isWrite,
      long startNanos,
      long deadlineNanos,
      Map<String, String> headers) {
    /** A request that begins now, with a deadline that its caller has chosen. */
    static Begun until(long deadlineNanos, Operation request, Map<String, String> headers) {
      return new Begun(
          request.type().word, request.isWrite(), System.nanoTime(), deadlineNanos, headers);
    }

    Begun withHeader(String name, String value) {
      Map<String, String> all = new LinkedHashMap<>(headers);
      all.put(name, value);
      return new Begun(operation, isWrite, startNanos, deadlineNanos, all);
    }
  }

  Begun begin(String operation, boolean isWrite, CallOptions options) {
    long now = System.nanoTime();
    return new Begun(
        operation,
        isWrite,
        now,
        now + options.timeoutNanos(settings.timeout()),
        settings.callHeaders());
  }

  Begun begin(Operation operation) {
    return begin(operation.type().word, operation.isWrite(), operation.options());
  }

  Reply run(Operation operation, Begun begun, Optional<Route> route) {
    return run(operation, begun, operation.repetition(), route);
  }

  Reply run(Operation operation, Begun begun, Repetition repetition, Optional<Route> route) {
    Attempt<Reply> result =
        send(
            begun,
            operation.request(keyspace),
            repetition,
            Reply::read,
            operation.options().listener(),
            route);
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
    Attempt<T> result = send(begun, request, repetition, reader, Optional.empty(), route);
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
      Optional<ExchangeListener> listener,
      Optional<Route> route) {
    int attempts = 0;
    Attempt<T> result;
    try (Call call = transport.begin(begun.deadlineNanos())) {
      call.tell(listener);
      call.follow(route);
      try {
        result = call.send(keyspace, request.with(begun.headers()), repetition, reader);
      } finally {
        attempts = call.attempts();
      }
    } catch (CallFailedException failed) {
      throw failed(begun, attempts, failed);
    }
    report(begun, Outcome.RESULT, attempts);
    return result;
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

  private KvorumException exception(Begun begun, CallFailedException cause) {
    String call = begun.operation() + " in keyspace " + keyspace;
    return begun.isWrite() && cause.isOutcomeUnknown()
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
          .onEnd(new CallListener.Event(keyspace, begun.operation(), outcome, attempts, time));
    } catch (Throwable broken) {
      // The caller must learn the outcome of its write, not the fault of its metrics.
      ClientLog.warn("The call listener has failed", broken);
    }
  }
}
