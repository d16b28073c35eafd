package dev.kvorum.client.call;

import dev.kvorum.client.http.AnswerReader;
import dev.kvorum.client.http.ConnectFailedException;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.route.Routes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Makes the single attempts of one {@link Call}, each over a connection of the pool. */
final class Exchanges {
  private static final int UNAUTHORIZED = 401;
  private static final int ABORTS_MAX = 3;
  private static final long ANSWER_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration AVOID_REFUSING = Duration.ofSeconds(1);

  private final TransportSettings settings;
  private final ConnectionPool pool;
  private final Backoff backoff;
  private final long deadlineNanos;
  private final LongSupplier wallMillis;
  private final Holds holds;

  private int count;
  private boolean hasMetLock;
  private Optional<String> lastToken = Optional.empty();
  private int foreignAnswersLeft;
  private Optional<InetSocketAddress> last = Optional.empty();
  private Optional<ExchangeListener> listener = Optional.empty();

  private Optional<Route> route = Optional.empty();
  private Optional<LineWait> line = Optional.empty();
  private String lastNode = Routes.UNKNOWN_NODE;
  private boolean waitsForRateLimit = true;
  private OptionalLong firstWriteMillis = OptionalLong.empty();

  /** The time that the call had left when it sent its last request. */
  private long lastLeftNanos;

  Exchanges(Transport transport, Backoff backoff, long deadlineNanos, Holds holds) {
    this.holds = holds;
    settings = transport.settings;
    pool = transport.pool;
    wallMillis = transport.wallMillis;
    foreignAnswersLeft = transport.foreignAnswersMax;
    this.backoff = backoff;
    this.deadlineNanos = deadlineNanos;
  }

  int count() {
    return count;
  }

  void tell(Optional<ExchangeListener> next) {
    listener = next;
  }

  void follow(Optional<Route> next) {
    route = next;
  }

  void waitIn(Optional<LineWait> next) {
    line = next;
  }

  void endAtRateLimit() {
    waitsForRateLimit = false;
  }

  /**
   * Returns the rate limit that the owner of the call wants to wait for, if the call has met one.
   */
  Optional<Failure> rateLimitForOwner() {
    return waitsForRateLimit
        ? Optional.empty()
        : holds.firstToEnd(hold -> hold.failure().isRateLimit());
  }

  /** The node that has reported the lock is healthy, so it may get the next attempt too. */
  void noteLockedKey() {
    hasMetLock = true;
    lastNode = Routes.UNKNOWN_NODE;
  }

  boolean hasMetLock() {
    return hasMetLock;
  }

  void avoidLast() {
    last.ifPresent(address -> avoid(address, AVOID_REFUSING));
    last = Optional.empty();
  }

  /** A node that has only used up a caller's short time is not to blame for its refusal. */
  private void avoid(InetSocketAddress address, Duration time) {
    boolean wasHurried =
        lastLeftNanos < Silences.SILENT_NANOS
            && deadlineNanos - System.nanoTime() < lastLeftNanos / 2;
    if (!wasHurried) {
      pool.avoid(address, time);
    }
  }

  /** How an attempt uses its connection. */
  enum Mode {
    /** A silent node is given up early, for another attempt. */
    REPEATABLE,
    /** It waits for the answer until the deadline. */
    ONCE,
    /** As {@code REPEATABLE}, but without {@code timeout}. */
    PLAIN,
    /** As {@code PLAIN}, and a success keeps the connection. */
    STREAM
  }

  <T> Attempt<T> attempt(Request request, Mode mode, AnswerReader<T> reader) {
    count++;
    try {
      while (true) {
        Connection connection = borrow();
        if (!pool.isAlive(connection, deadlineNanos)) {
          if (Thread.currentThread().isInterrupted()) {
            throw notSent(connection, new InterruptedIOException(Transport.INTERRUPTED));
          }
          continue;
        }
        if (deadlineNanos - System.nanoTime() <= 0) {
          pool.giveBack(connection);
          // A request that is sent without time for its answer would have an unknown outcome.
          throw notSent(connection, new SocketTimeoutException());
        }
        if (isTooLateToRepeat(request, mode)) {
          pool.giveBack(connection);
          var late = new IOException("the call has begun more than five minutes ago");
          return Attempt.failed(
              AttemptEnd.REJECTED, new Failure.Unreachable(notSent(connection, late)));
        }
        Optional<Holds.Hold> hold = holds.of(connection.address);
        if (hold.isEmpty()) {
          last = Optional.of(connection.address);
          lastNode = connection.node;
          return exchange(connection, request, mode, reader);
        }
        pool.giveBack(connection);
        if (!waitOut(hold.get())) {
          return Attempt.failed(AttemptEnd.REJECTED, hold.get().failure());
        }
      }
    } catch (Endpoints.NoneReachable nothingSent) {
      boolean isFinal = settings.failsWhenUnreachable() || !nothingSent.wasAnyTried();
      return Attempt.failed(
          isFinal ? AttemptEnd.REJECTED : AttemptEnd.REFUSED,
          holds
              .firstToEnd(hold -> hold.outlasts(deadlineNanos))
              .orElse(new Failure.Unreachable(nothingSent)));
    }
  }

  /**
   * After a {@code Retry-After} the pool chooses, as the leader may be the one that has sent it.
   */
  private Connection borrow() throws Endpoints.NoneReachable {
    Connection toLeader =
        route.isPresent() && holds.isEmpty()
            ? route.get().leaders().borrow(route.get().hash(), lastNode)
            : null;
    return toLeader != null ? toLeader : pool.borrow(deadlineNanos, holds);
  }

  /**
   * The deadline of a call is at most a minute away, but its clock stands still while the machine
   * is suspended. After that, a node that has forgotten the writer would apply a repeat again.
   */
  private boolean isTooLateToRepeat(Request request, Mode mode) {
    if (mode != Mode.REPEATABLE || request.method().equals("GET")) {
      return false;
    }
    long now = wallMillis.getAsLong();
    firstWriteMillis = OptionalLong.of(firstWriteMillis.orElse(now));
    return now - firstWriteMillis.getAsLong() > Writer.REPEAT_TIME_MAX.toMillis();
  }

  /** Returns false if the call must end instead. */
  private boolean waitOut(Holds.Hold hold) {
    return (waitsForRateLimit || !hold.failure().isRateLimit()) && backoff.pause(hold.nanosLeft());
  }

  private static Endpoints.NoneReachable notSent(Connection connection, IOException why) {
    return new Endpoints.NoneReachable(
        List.of(new ConnectFailedException(connection.http.endpoint(), why)));
  }

  /** Ends the loan of the connection. */
  <T> Attempt<T> exchange(
      Connection connection, Request request, Mode mode, AnswerReader<T> reader) {
    boolean isReusable = false;
    boolean isDetached = false;
    boolean isAborted = false;
    long began = listener.isPresent() ? System.nanoTime() : 0;
    try {
      String token = token();
      long waitNanos = line.isPresent() ? line.get().beginAttempt(connection) : 0;
      Request timed =
          limit(
              connection,
              line.isPresent() ? line.get().addTo(request, waitNanos) : request,
              mode,
              waitNanos);
      // Not always: a call that is slow wherever it goes must get its answer. So must one that
      // waits for a lock, as giving it up would put its outcome in doubt.
      boolean isAbortable =
          route.isPresent() && mode == Mode.REPEATABLE && count <= ABORTS_MAX && !hasMetLock;
      if (isAbortable) {
        route.get().beginAbortable(connection);
      }
      Response response;
      try {
        Request sent = token.isEmpty() ? timed : timed.with("Authorization", "Bearer " + token);
        // A wait in line is no silence of the node.
        response = waitNanos > 0 ? connection.http.exchange(sent) : awaitAnswer(connection, sent);
      } finally {
        isAborted = isAbortable && !route.get().endAbortable(connection);
        isAborted |= waitNanos > 0 && !line.get().endAttempt();
      }
      Optional<ProblemDetail> problem = response.problem();
      Attempt<T> attempt =
          problem.isPresent()
              ? answered(connection.address, response, response.failure(problem.get()), token)
              : Attempt.succeeded(reader.read(response));
      isDetached = mode == Mode.STREAM && problem.isEmpty();
      isReusable = !isAborted && connection.http.reusableAfter(response);
      report(connection, Optional.of(response), began);
      return attempt;
    } catch (IOException lost) {
      report(connection, Optional.empty(), began);
      if (!isAborted && isToBlame(connection.address)) {
        pool.lostAt(connection.address);
      }
      return Attempt.failed(AttemptEnd.LOST, new Failure.Lost(connection.http.endpoint(), lost));
    } finally {
      if (isDetached) {
        pool.detach();
      } else if (isReusable) {
        pool.giveBack(connection);
      } else {
        pool.discard(connection);
      }
    }
  }

  private Response awaitAnswer(Connection connection, Request request) throws IOException {
    pool.silences.beginWait(connection.address);
    try {
      Response response = connection.http.exchange(request);
      pool.silences.answered(connection.address);
      return response;
    } finally {
      pool.silences.endWait(connection.address);
    }
  }

  /**
   * The deadline of a call ends its attempt, and so does the interrupt of a virtual thread. Then
   * only the length of the silence says something about the node.
   */
  private boolean isToBlame(InetSocketAddress address) {
    boolean isCutOffByCaller =
        Thread.currentThread().isInterrupted() || deadlineNanos - System.nanoTime() <= 0;
    return !isCutOffByCaller || pool.silences.avoidedNanos(address) > 0;
  }

  private void report(Connection connection, Optional<Response> response, long beganNanos) {
    if (listener.isPresent()) {
      listener.get().ended(connection.http.endpoint(), response, System.nanoTime() - beganNanos);
    }
  }

  /** Tells the node to give up shortly before the client would, so that its answer arrives. */
  private Request limit(Connection connection, Request request, Mode mode, long waitNanos) {
    long leftNanos = Math.max(0, deadlineNanos - System.nanoTime() - waitNanos);
    lastLeftNanos = leftNanos;
    // Each attempt begins at the end of the queue for a locked key, so short ones may all fail.
    long attemptNanos =
        hasMetLock ? leftNanos : Math.min(leftNanos, settings.attemptTime().toNanos());
    connection.http.limit(
        Duration.ofNanos(waitNanos + (mode == Mode.ONCE ? leftNanos : attemptNanos)),
        deadlineNanos);
    if (mode == Mode.PLAIN || mode == Mode.STREAM) {
      return request;
    }
    long nodeNanos = attemptNanos - Math.min(ANSWER_NANOS, attemptNanos / 4);
    if (mode == Mode.ONCE) {
      // A node without a leader refuses when this is over: half the time is left for another.
      nodeNanos = Math.max(nodeNanos, leftNanos / 2);
    }
    return request.withParameter("timeout=" + Math.max(1, nodeNanos / 1_000_000) + "ms");
  }

  private <T> Attempt<T> answered(
      InetSocketAddress address, Response response, Failure.Answered failure, String token) {
    AttemptEnd end = AttemptEnd.of(failure.detail());
    if (failure.isLockedKey()) {
      noteLockedKey();
    }
    // Behind a load balancer, the idle connections lead to the old side of a switch too. A call
    // that tried them one by one, with a pause after each, would run out of time.
    if (failure.detail().is("keyspace-elsewhere")) {
      pool.closeIdleTo(address);
    }
    if (response.status() == UNAUTHORIZED && hasOtherToken(token)) {
      return Attempt.failed(AttemptEnd.REFUSED, failure);
    }
    if (foreignAnswersLeft > 0
        && !failure.detail().isFromNode()
        && !failure.detail().isTransient()) {
      foreignAnswersLeft--;
      end = end == AttemptEnd.UNTRUSTED ? AttemptEnd.LOST : AttemptEnd.REFUSED;
    }
    // The repeat for a locked key waits in the node's queue, so it needs no Retry-After either.
    if ((end == AttemptEnd.REFUSED || end == AttemptEnd.LOST) && !failure.isLockedKey()) {
      failure.retryAfter().ifPresent(time -> holds.add(address, time, failure));
      avoid(address, failure.retryAfter().orElse(AVOID_REFUSING));
    }
    return Attempt.failed(end, failure);
  }

  private boolean hasOtherToken(String sent) {
    if (settings.token().isEmpty()) {
      return false;
    }
    if (settings.token().get() instanceof ReloadingCredential<?> file) {
      file.reload();
    }
    return !token().equals(sent);
  }

  /** Once a request was sent, a source that throws must not hide what became of it. */
  private String token() {
    try {
      lastToken = Optional.of(settings.token().isPresent() ? settings.token().get().get() : "");
    } catch (RuntimeException broken) {
      if (lastToken.isEmpty()) {
        throw broken;
      }
      ClientLog.warn("The source of tokens has failed", broken);
    }
    return lastToken.orElseThrow();
  }
}
