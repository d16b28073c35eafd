package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends one request until a shard serves it or its deadline passes, while shards split, merge, move
 * and elect leaders. {@link RetryState} decides on each next attempt, and {@link WriteRequest}
 * whether a write may be sent again at all. {@link #run} blocks the request's thread, and {@link
 * StepSender} needs none.
 *
 * @param <T> what an attempt is sent to: a shard, or all shards of a keyspace
 */
public final class RequestRetry<T> {

  /** Shared by all requests of a node. */
  public record Shared(
      ShardOwners owners, ClusterMapWaiters waiters, RetryStats stats, Clock clock) {}

  /** How an attempt ended. */
  public sealed interface Attempt<O> {

    /**
     * The request has its outcome.
     *
     * @param served whether it comes from a shard: not so if no leader was found or an answer was
     *     lost
     */
    record Done<O>(O outcome, boolean served) implements Attempt<O> {}

    /** The shard doesn't own the key. */
    record NotOwner<O>() implements Attempt<O> {}

    /** No replica could answer for the shard. */
    record NoLeader<O>() implements Attempt<O> {}

    /**
     * A key was locked for all the time of the attempt.
     *
     * @param outcome of the request if its deadline has passed
     */
    record Locked<O>(O outcome) implements Attempt<O> {}

    /** The replica named another node as the shard's leader. */
    record Redirected<O>() implements Attempt<O> {}
  }

  /** One kind of request. */
  public interface Request<T, O> {

    /**
     * @param attempt how many attempts went to this target before: another replica may know more
     */
    Attempt<O> send(T target, int attempt, long deadlineNanos);

    /** The outcome if no shard has served it by the deadline. */
    O timedOut();

    /** The outcome if the map has no target for it. */
    O withoutTarget();
  }

  private final Shared shared;
  private final Supplier<Optional<T>> owner;
  private final RetryState<T> state;
  private Optional<Long> retryingSinceNanos = Optional.empty();

  /**
   * @param owner finds the owner in the newest map
   * @param successor finds the shard that has the key if its owner has given it away already
   */
  private RequestRetry(
      Shared shared, Supplier<Optional<T>> owner, Function<T, Optional<T>> successor) {
    this.shared = shared;
    this.owner = owner;
    state = new RetryState<>(successor);
    shared.stats().begun();
  }

  public static RequestRetry<ShardDescriptor> ofKey(Shared shared, String keyspace, int hash) {
    return ofKeyWhile(shared, keyspace, hash, () -> true);
  }

  /**
   * @param maySend asked after each lookup; if not, the request has no target
   */
  static RequestRetry<ShardDescriptor> ofKeyWhile(
      Shared shared, String keyspace, int hash, BooleanSupplier maySend) {
    ShardOwners owners = shared.owners();
    return new RequestRetry<>(
        shared,
        () -> owners.owner(keyspace, hash).filter(_ -> maySend.getAsBoolean()),
        shard -> owners.successor(shard, hash));
  }

  /** By the id of a keyspace, whose name may change hands meanwhile (safety rule T12). */
  static RequestRetry<ShardDescriptor> ofKeyWhile(
      Shared shared, long keyspace, int hash, BooleanSupplier maySend) {
    ShardOwners owners = shared.owners();
    return new RequestRetry<>(
        shared,
        () -> owners.node().map().locate(keyspace, hash).filter(_ -> maySend.getAsBoolean()),
        shard -> owners.successor(shard, hash));
  }

  /**
   * The same as by name, for replicas that can't refuse a request themselves once a keyspace is
   * dropped.
   */
  public static RequestRetry<ShardDescriptor> ofOpenKey(Shared shared, String keyspace, int hash) {
    return of(
        shared,
        () ->
            shared
                .owners()
                .owner(keyspace, hash)
                .filter(shard -> shard.settings().isOpen() && !shard.phase().isFenced()));
  }

  /** For a target that has no successor. */
  public static <T> RequestRetry<T> of(Shared shared, Supplier<Optional<T>> target) {
    return new RequestRetry<>(shared, target, _ -> Optional.empty());
  }

  public <O> O run(Request<T, O> request, long deadlineNanos) {
    Optional<RequestTrace> trace = RequestTrace.current();
    while (true) {
      long mapVersion = shared.owners().version();
      Optional<T> target = nextTarget(trace);
      if (target.isEmpty()) {
        return request.withoutTarget();
      }
      Attempt<O> attempt = request.send(target.get(), countAttempt(), deadlineNanos);
      Optional<O> outcome = outcomeAfter(attempt, request, deadlineNanos, trace);
      if (outcome.isPresent()) {
        return outcome.get();
      }
      if (backsOffAfter(attempt, target.get())) {
        shared
            .waiters()
            .pause(mapVersion, shared.clock().nanos() - retryingSinceNanos.orElseThrow());
      }
    }
  }

  Optional<T> nextTarget(Optional<RequestTrace> trace) {
    if (trace.isPresent()) {
      trace.get().beginRoute(shared.owners().node());
    }
    Optional<T> target = owner.get().map(state::target);
    if (trace.isPresent() && target.orElse(null) instanceof ShardDescriptor shard) {
      trace.get().beginAttempt(shard.id());
    }
    return target;
  }

  int countAttempt() {
    return state.countAttempt();
  }

  /** Empty if another attempt follows. */
  <O> Optional<O> outcomeAfter(
      Attempt<O> attempt, Request<T, O> request, long deadlineNanos, Optional<RequestTrace> trace) {
    if (trace.isPresent()) {
      trace.get().result(resultOf(attempt));
    }
    if (attempt instanceof Attempt.Done<O>(O outcome, boolean served)) {
      countOutcome(served);
      return Optional.of(outcome);
    }
    if (shared.clock().nanos() - deadlineNanos < 0) {
      return Optional.empty();
    }
    countOutcome(false);
    return Optional.of(
        attempt instanceof Attempt.Locked<O>(O outcome) ? outcome : request.timedOut());
  }

  /** Whether the next attempt waits first. */
  boolean backsOffAfter(Attempt<?> attempt, T target) {
    RetryState.Next next = state.after(attempt, target);
    if (next != RetryState.Next.FOLLOW_REDIRECT && retryingSinceNanos.isEmpty()) {
      retryingSinceNanos = Optional.of(shared.clock().nanos());
    }
    return next == RetryState.Next.BACK_OFF;
  }

  private static String resultOf(Attempt<?> attempt) {
    return switch (attempt) {
      case Attempt.Done<?> done when done.outcome() instanceof Outcome.Unknown -> "unknown";
      case Attempt.Done<?> done when done.outcome() instanceof Outcome.Busy -> "busy";
      case Attempt.Done<?> done -> done.served() ? RouteTrace.SERVED : "no-leader";
      case Attempt.NotOwner<?> _ -> "key-moved";
      case Attempt.Locked<?> _ -> "locked";
      case Attempt.NoLeader<?> _ -> "no-leader";
      case Attempt.Redirected<?> _ -> "not-leader";
    };
  }

  private void countOutcome(boolean served) {
    if (served && retryingSinceNanos.isEmpty()) {
      return;
    }
    long now = shared.clock().nanos();
    long since = retryingSinceNanos.orElse(now);
    if (served) {
      shared.stats().ended(since, now);
    } else {
      shared.stats().failed(since, now);
    }
  }
}
