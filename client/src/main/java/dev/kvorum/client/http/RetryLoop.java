package dev.kvorum.client.http;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Sends a request until a node's success comes or its {@link RetryPolicy} gives up, or the thread
 * is interrupted. A request begins at the node where the last one has ended. Thread-safe; the
 * calling thread does the work.
 */
public final class RetryLoop implements AutoCloseable {

  private final Connections connections;

  /** What becomes of a connection after a success. */
  public enum Reuse {
    /** It is closed, so the loop needn't be. */
    NEVER,
    /** It is kept. */
    KEEP,
    /** It is kept; if it has ended, the next request goes to another node. */
    KEEP_OR_MOVE_ON
  }

  /** With a new connection for each attempt. */
  public RetryLoop(Endpoints endpoints) {
    this(endpoints, Reuse.NEVER);
  }

  public RetryLoop(Endpoints endpoints, Reuse reuse) {
    connections = new Connections(endpoints, reuse);
  }

  public BufferedResponse send(Request request, RetryPolicy policy) throws RequestFailedException {
    return send(() -> request, policy, BufferedResponse::of);
  }

  /**
   * @param request is asked for each attempt
   */
  public <T> T send(Supplier<Request> request, RetryPolicy policy, AnswerReader<T> reader)
      throws RequestFailedException {
    RequestAttempts attempts = new RequestAttempts(policy);
    long firstNanos = System.nanoTime();
    while (true) {
      Duration begunAfter = since(firstNanos);
      Endpoints endpoints = connections.endpoints();
      Connections.Attempt<T> attempt = connections.attempt(endpoints, request.get(), reader);
      if (attempt.failure().isEmpty()) {
        return attempt.value().orElseThrow();
      }
      RetryPolicy.Decision decision =
          attempts.after(attempt.failure().get(), endpoints, begunAfter, since(firstNanos));
      if (!decision.endpoints().equals(endpoints)) {
        connections.moveTo(decision.endpoints());
      }
      LockSupport.parkNanos(this, decision.pause().orElseThrow(attempts::failed).toNanos());
      if (Thread.currentThread().isInterrupted()) {
        throw attempts.failed();
      }
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  /** Opens a connection and closes it. */
  public void checkReachable() throws Endpoints.NoneReachable {
    connections.open(connections.endpoints()).close();
  }

  /** Whether any request has had an answer, of whatever kind. */
  public boolean wasAnswered() {
    return connections.wasAnswered();
  }

  /** Closes the kept connections; a later request opens a new one. */
  @Override
  public void close() {
    connections.closeIdle();
  }
}
