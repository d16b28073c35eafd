package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.UserCommand;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The requests of an administrator that concern users and tokens. Each first gets the current users
 * through meta's log: a node that lags would say that a token doesn't exist, while it still works.
 */
public final class UserRequests {

  /** Each further attempt means that a change through another node came first. */
  private static final int ATTEMPTS_MAX = 8;

  /** A command that builds on it changes nothing. */
  private static final long NO_REVISION = -1;

  private static final AdminRequestOutcome OVERTAKEN =
      new AdminRequestOutcome.Refused(ClusterControl.CHANGED);

  private final ClusterControl control;
  private final ClusterControl.Propagation propagation;

  /** Changes through this node would only overtake each other. */
  private final ReentrantLock turn = new ReentrantLock(true);

  /**
   * @param before the users that the last attempt built on
   */
  public record Result(AdminRequestOutcome outcome, AccessState before) {}

  UserRequests(ClusterControl control, ClusterControl.Propagation propagation) {
    this.control = control;
    this.propagation = propagation;
  }

  /**
   * @param command for a revision of the users
   */
  public Result change(LongFunction<UserCommand> command) {
    if (!awaitTurn()) {
      return notDone(new Outcome.Busy(Limit.USER_CHANGES));
    }
    try {
      Result result = attempt(command);
      for (int attempts = 1;
          attempts < ATTEMPTS_MAX && result.outcome().equals(OVERTAKEN);
          attempts++) {
        result = attempt(command);
      }
      return result;
    } finally {
      turn.unlock();
    }
  }

  /** Waits a moment for all nodes, and returns those that may lack this state (rule S10). */
  public List<NodeInfo> silentNodes(ClusterState state) {
    return propagation.nodesWithout(state, state.nodes());
  }

  private Result attempt(LongFunction<UserCommand> ofRevision) {
    return switch (commit(ofRevision.apply(NO_REVISION), AdminRequestOutcome.Done::new)) {
      case AdminRequestOutcome.Done(ClusterState current) ->
          new Result(
              apply(ofRevision.apply(current.access().revision()), current), current.access());
      case AdminRequestOutcome.NotCommitted(Outcome.Refusal why) -> notDone(why);
      default -> notDone(new Outcome.NoLeader());
    };
  }

  private AdminRequestOutcome apply(UserCommand command, ClusterState current) {
    AccessState before = current.access();
    if (command.hasEffect(before, before)) {
      return new AdminRequestOutcome.Done(current);
    }
    return command
        .refusal(before)
        .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
        .orElseGet(() -> commit(command, now -> outcome(command, before, now)));
  }

  /** After two changes the first may have been this one: to repeat it could undo the second. */
  private static AdminRequestOutcome outcome(
      UserCommand command, AccessState before, ClusterState now) {
    if (command.hasEffect(before, now.access())) {
      return new AdminRequestOutcome.Done(now);
    }
    return now.access().revision() <= before.revision() + 1
        ? OVERTAKEN
        : new AdminRequestOutcome.NotCommitted(new Outcome.Unknown());
  }

  private AdminRequestOutcome commit(
      UserCommand command, Function<ClusterState, AdminRequestOutcome> outcome) {
    return control.submit(
        new AdminRequest(
            _ -> Optional.empty(), _ -> command, (_, now) -> Optional.of(outcome.apply(now))));
  }

  private boolean awaitTurn() {
    try {
      return turn.tryLock(ClusterControl.TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static Result notDone(Outcome.OfWrite why) {
    return new Result(new AdminRequestOutcome.NotCommitted(why), AccessState.EMPTY);
  }
}
