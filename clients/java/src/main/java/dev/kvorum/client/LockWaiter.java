package dev.kvorum.client;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.LineWait;
import dev.kvorum.client.call.RetryRules.Step;
import dev.kvorum.client.call.Transport;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.client.lock.LeaseTimer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits in the line of a lock, and takes it. Where the cluster has no lines, it polls. */
final class LockWaiter {
  private static final int PRECONDITION_FAILED = 412;

  /**
   * A request waits as long as its waiter has waited so far, within these limits. The lower one
   * finds a frozen node soon, and the upper one stays below the minute after which proxies give up.
   */
  private static final long REQUEST_NANOS_MIN = Duration.ofSeconds(10).toNanos();

  private static final long REQUEST_NANOS_MAX = Duration.ofSeconds(50).toNanos();

  /**
   * The first request is short, so that the caller soon learns why it has to wait. But it outlasts
   * the gap that a line leaves for clients that poll: its last try would take that gap from them.
   */
  private static final long FIRST_REQUEST_NANOS = Duration.ofMillis(1500).toNanos();

  /** Looked up once, as the name of the host may take long. */
  private static final byte[] SELF = Operation.utf8(self());

  private final Transport shared;
  private final LockRequests requests;
  private final LeaseTimer timer;
  private final PollPace pace = new PollPace();
  private final long beginNanos = System.nanoTime();
  private boolean hasLines = true;

  /** Whether a request may have taken the lock, and no node has said since who holds it. */
  private boolean isInDoubt;

  private volatile boolean isClientClosed;

  private LockWaiter(KeyspaceCalls calls, byte[] key, Duration ttl) {
    shared = calls.transport();
    requests = new LockRequests(calls, key, ttl);
    timer = new LeaseTimer(ttl, System::nanoTime);
  }

  static Lock acquire(
      KeyspaceCalls calls,
      byte[] key,
      Duration ttl,
      Duration wait,
      Consumer<KvorumException> onWait) {
    if (ttl.compareTo(CallOptions.TTL_MIN) < 0 || ttl.compareTo(CallOptions.TTL_MAX) > 0) {
      throw new IllegalArgumentException("the TTL of a lock is from 1 s to 3650 days, not " + ttl);
    }
    var waiter = new LockWaiter(calls, key, ttl);
    // The connection stays: a request that is under way may take the lock, which must be released.
    Runnable stop =
        () -> {
          waiter.isClientClosed = true;
          waiter.requests.stopWaiting();
        };
    if (!calls.transport().onClose(stop)) {
      stop.run();
    }
    try {
      return waiter.await(TimeUnit.NANOSECONDS.convert(wait), onWait);
    } catch (Throwable failed) {
      waiter.requests.close();
      throw failed;
    } finally {
      calls.transport().forget(stop);
    }
  }

  private Lock await(long waitNanos, Consumer<KvorumException> onWait) {
    hasLines = waitNanos > 0;
    boolean isTold = false;
    Optional<KvorumException> obstacle = Optional.empty();
    while (true) {
      long requestNanos =
          isTold ? requestNanos(waitNanos) : Math.min(FIRST_REQUEST_NANOS, waitNanos / 2);
      long sentNanos = System.nanoTime();
      if (obstacle.isEmpty()) {
        try {
          return Lock.begin(shared, requests, take(requestNanos), timer);
        } catch (KvorumException failed) {
          obstacle = Optional.of(withDoubt(failed));
        }
      }
      if (hasLines && (obstacle.get().is("bad-parameter") || obstacle.get().is("not-available"))) {
        hasLines = false;
        obstacle = Optional.empty();
        continue;
      }
      long leftNanos = Math.max(0, waitNanos) - (System.nanoTime() - beginNanos);
      if (!mayPass(obstacle.get()) || !pace.allowsPollWithin(leftNanos)) {
        throw obstacle.get();
      }
      if (!isTold) {
        isTold = true;
        onWait.accept(obstacle.get());
      }
      boolean returnsToLine = hasLines && obstacle.get().is("precondition-failed");
      boolean hasWaitedFully = returnsToLine && System.nanoTime() - sentNanos >= requestNanos;
      if (!hasWaitedFully && !shared.pause(pace.nextPauseNanos(leftNanos))) {
        throw stopped();
      }
      obstacle = returnsToLine ? Optional.empty() : poll(obstacle.get());
    }
  }

  private long requestNanos(long waitNanos) {
    long waitedNanos = System.nanoTime() - beginNanos;
    long wanted = Math.min(Math.max(waitedNanos, REQUEST_NANOS_MIN), REQUEST_NANOS_MAX);
    return Math.max(0, Math.min(wanted, waitNanos - waitedNanos));
  }

  /**
   * Returns the present obstacle, or nothing if it is time to try to take the lock. A waiter
   * returns to the line as soon as a node answers. A read tells that without leaving a doubt.
   */
  private Optional<KvorumException> poll(KvorumException last) {
    try {
      Optional<String> holder = paced(requests::holder);
      return hasLines ? Optional.empty() : holder.map(name -> obstacleWith(name, last));
    } catch (NotDoneException failed) {
      Optional<Failure> failure = failed.lastFailure();
      if (failure.filter(PollPace::isThrottled).isPresent()) {
        return Optional.of(last);
      }
      // Without a Retry-After, the attempt to take the lock reports what is wrong.
      return failure.flatMap(Failure::retryAfter).map(time -> withDoubt(failed));
    }
  }

  /** A rate limit that has refused the take is no longer the reason once a poll finds a holder. */
  private KvorumException obstacleWith(String holder, KvorumException last) {
    return !isInDoubt
            && last.lastFailure().orElse(null) instanceof Failure.Answered answer
            && PollPace.isThrottled(answer)
        ? held(holder, answer)
        : last;
  }

  /** Tells the pace how a request has ended. */
  private <T> T paced(Supplier<T> request) {
    try {
      T result = request.get();
      pace.served();
      return result;
    } catch (KvorumException failed) {
      failed.lastFailure().ifPresent(pace::failed);
      throw failed;
    }
  }

  /** Returns the token. */
  private Version take(long requestNanos) {
    if (isStopped()) {
      throw stopped();
    }
    timer.sending();
    Optional<LineWait> wait =
        hasLines ? Optional.of(new LineWait(beginNanos, requestNanos)) : Optional.empty();
    Reply reply = paced(() -> requests.acquire(SELF, wait));
    throwIfHeld(reply);
    if (reply.version().isEmpty()) {
      String reason = "the answer has no ETag, which a lock needs: a proxy must keep that header";
      throw new OutcomeUnknownException(name(), new CallFailedException(reason));
    }
    if (isStopped()) { // nobody may look at the result of a cancelled task
      isInDoubt = true;
      requests.release(reply.version().get());
      isInDoubt = false;
      throw stopped();
    }
    timer.granted();
    if (hasLines && timer.nanosToRenewal() <= 0) {
      renewAfterWait(reply.version().get());
    }
    return reply.version().get();
  }

  /** The client can't know when during its wait it has got the lock (safety rule A15). */
  private void renewAfterWait(Version token) {
    isInDoubt = true;
    timer.sending();
    throwIfHeld(requests.renew(token));
    timer.granted();
  }

  private void throwIfHeld(Reply reply) {
    if (reply.problem().isPresent()) {
      isInDoubt = false;
      throw isStopped() && hasLines ? stopped() : held(nameOfHolder(), reply.problem().get());
    }
  }

  private boolean isStopped() {
    return isClientClosed || Thread.currentThread().isInterrupted();
  }

  private KvorumException stopped() {
    boolean isInterrupted = Thread.currentThread().isInterrupted();
    return failure(
        new CallFailedException(isInterrupted ? Transport.INTERRUPTED : Transport.CLOSED));
  }

  private NotDoneException held(String holder, Failure.Answered answer) {
    String summary =
        "'%s' is held by %s".formatted(new String(requests.key(), StandardCharsets.UTF_8), holder);
    var problem =
        new ProblemDetail(
            PRECONDITION_FAILED, "precondition-failed", summary, "", WriteOutcome.REJECTED);
    var held = new Failure.Answered(answer.endpoint(), problem, answer.version(), answer.body());
    return new NotDoneException(name(), new CallFailedException(held, Step.NOT_DONE));
  }

  private String nameOfHolder() {
    try {
      return paced(requests::holder).orElse("another");
    } catch (NotDoneException unanswered) {
      return "another"; // the next poll meets the same obstacle
    }
  }

  /** Whether waiting may remove the obstacle. */
  private static boolean mayPass(KvorumException obstacle) {
    Optional<Failure> last = obstacle.lastFailure();
    return last.isPresent()
        && last.get()
            .problem()
            .map(problem -> problem.isFailedCondition() || problem.isTransient())
            .orElse(true);
  }

  /** The refusal of a later request says nothing about an earlier one whose answer was lost. */
  private KvorumException withDoubt(KvorumException failed) {
    isInDoubt |= failed instanceof OutcomeUnknownException;
    return isInDoubt ? failure(failed.failedCall()) : failed;
  }

  private KvorumException failure(CallFailedException cause) {
    return isInDoubt
        ? new OutcomeUnknownException(name(), cause)
        : new NotDoneException(name(), cause);
  }

  private String name() {
    return "lock in keyspace " + requests.keyspace();
  }

  private static String self() {
    long pid = ProcessHandle.current().pid();
    try {
      return "process %d on %s".formatted(pid, InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException nameless) {
      return "process " + pid;
    }
  }
}
