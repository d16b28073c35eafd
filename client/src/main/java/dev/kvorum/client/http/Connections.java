package dev.kvorum.client.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The sockets of a {@link RetryLoop}: makes single attempts, and keeps their connections. */
final class Connections {

  private final RetryLoop.Reuse reuse;
  private final Queue<HttpConnection> idle = new ConcurrentLinkedQueue<>();
  private volatile Endpoints endpoints;
  private volatile boolean wasAnswered;

  /** Has either a value or a failure. */
  record Attempt<T>(Optional<T> value, Optional<Failure> failure) {

    static <T> Attempt<T> failed(Failure failure) {
      return new Attempt<>(Optional.empty(), Optional.of(failure));
    }
  }

  Connections(Endpoints endpoints, RetryLoop.Reuse reuse) {
    this.endpoints = endpoints;
    this.reuse = reuse;
  }

  /** In the order for the next attempt. */
  Endpoints endpoints() {
    return endpoints;
  }

  boolean wasAnswered() {
    return wasAnswered;
  }

  /** Sends the request at most once, over a kept connection or a new one. */
  <T> Attempt<T> attempt(Endpoints order, Request request, AnswerReader<T> reader) {
    HttpConnection kept = idle.poll();
    if (kept != null && !kept.isAlive()) {
      kept.abort();
      kept = null;
      closeIdle();
    }
    try {
      return exchange(kept != null ? kept : open(order), request, reader);
    } catch (Endpoints.NoneReachable nothingSent) {
      return Attempt.failed(new Failure.Unreachable(nothingSent));
    }
  }

  /** Connects to the first endpoint that takes a connection, which is the first from then on. */
  HttpConnection open(Endpoints order) throws Endpoints.NoneReachable {
    List<ConnectFailedException> failures = new ArrayList<>();
    for (Endpoints next = order; failures.size() < order.all().size(); next = next.rotated()) {
      try {
        HttpConnection connection = HttpConnection.open(next.first(), next.timeout(), next.round());
        if (!failures.isEmpty()) {
          endpoints = next;
        }
        return connection;
      } catch (ConnectFailedException nothingSent) {
        failures.add(nothingSent);
      }
    }
    throw new Endpoints.NoneReachable(failures);
  }

  private <T> Attempt<T> exchange(
      HttpConnection connection, Request request, AnswerReader<T> reader) {
    boolean isKept = false;
    try {
      Response response = connection.exchange(request);
      Optional<ProblemDetail> problem = response.problem();
      if (problem.isPresent()) {
        Failure answered = response.failure(problem.get());
        wasAnswered = true;
        return Attempt.failed(answered);
      }
      T value = reader.read(response);
      wasAnswered = true;
      isKept = reuse != RetryLoop.Reuse.NEVER && connection.reusableAfter(response);
      if (!isKept && reuse == RetryLoop.Reuse.KEEP_OR_MOVE_ON) {
        moveTo(endpoints.startingAfter(connection.endpoint()));
      }
      return new Attempt<>(Optional.of(value), Optional.empty());
    } catch (IOException lost) {
      return Attempt.failed(new Failure.Lost(connection.endpoint(), lost));
    } finally {
      if (isKept) {
        idle.add(connection);
      } else {
        connection.close();
      }
    }
  }

  void moveTo(Endpoints others) {
    endpoints = others;
    closeIdle();
  }

  void closeIdle() {
    for (HttpConnection connection = idle.poll(); connection != null; connection = idle.poll()) {
      connection.abort();
    }
  }
}
