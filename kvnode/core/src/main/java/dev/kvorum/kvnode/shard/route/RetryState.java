package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.shard.route.RequestRetry.Attempt;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides where the next attempt of one request goes, and whether it waits first. It never blocks:
 * {@link RequestRetry} sends and waits.
 *
 * @param <T> what an attempt is sent to
 */
final class RetryState<T> {

  /** The step after an attempt that was not served. */
  enum Next {
    /** Send it to the leader that the replica has named, at once. */
    FOLLOW_REDIRECT,
    /** Send it to the shard that has taken the key over, at once. */
    TRY_SUCCESSOR,
    /** Wait for a newer map or an election, then send it to the owner. */
    BACK_OFF
  }

  private final Function<T, Optional<T>> successor;
  private boolean redirected;
  private boolean toSuccessor;
  private int attemptsAtOwner;
  private int attemptsAtSuccessor;

  /**
   * @param successor finds the shard that has the key if its owner has given it away already
   */
  RetryState(Function<T, Optional<T>> successor) {
    this.successor = successor;
  }

  /** The target of the next attempt, given the owner in the newest map. */
  T target(T owner) {
    return toSuccessor ? successor.apply(owner).orElse(owner) : owner;
  }

  /** Counts an attempt, and returns how many went to its target before. */
  int countAttempt() {
    return toSuccessor ? attemptsAtSuccessor++ : attemptsAtOwner++;
  }

  Next after(Attempt<?> attempt, T target) {
    // One redirect in a row: two nodes may take each other for the leader.
    redirected = attempt instanceof Attempt.Redirected<?> && !redirected;
    if (redirected) {
      return Next.FOLLOW_REDIRECT;
    }
    // A successor that doesn't own the key either is only planned yet, and may never be made.
    toSuccessor =
        attempt instanceof Attempt.NotOwner<?>
            && !toSuccessor
            && successor.apply(target).isPresent();
    return toSuccessor ? Next.TRY_SUCCESSOR : Next.BACK_OFF;
  }
}
