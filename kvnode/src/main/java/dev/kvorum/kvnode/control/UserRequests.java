package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.access.AccessState;
import dev.kvorum.kvnode.control.ClusterControl.AdminRequest;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.NodeInfo;
import dev.kvorum.kvnode.meta.UserCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The requests of an administrator that concern users and tokens. None is refused by this node's
 * own copy of them: a node that lags would say that a token doesn't exist, while it still works.
 */
public final class UserRequests {

  /** Each further attempt means that another change came first. */
  private static final int ATTEMPTS_MAX = 32;

  private final ClusterControl control;
  private final ClusterControl.Propagation propagation;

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
    for (int attempt = 1; ; attempt++) {
      AccessState before = access();
      AdminRequestOutcome outcome = commit(command.apply(before.revision()), before);
      if (!outcome.equals(new AdminRequestOutcome.Refused(ClusterControl.CHANGED))
          || attempt == ATTEMPTS_MAX) {
        return new Result(outcome, before);
      }
    }
  }

  /** Waits a moment for all nodes, and returns those that may lack this state (rule S10). */
  public List<NodeInfo> silentNodes(ClusterState state) {
    return propagation.nodesWithout(state);
  }

  private AdminRequestOutcome commit(UserCommand command, AccessState before) {
    return control.submit(
        new AdminRequest(
            _ -> Optional.empty(), _ -> command, (_, now) -> effect(command, before, now)));
  }

  private static Optional<AdminRequestOutcome> effect(
      UserCommand command, AccessState before, ClusterState now) {
    if (command.hasEffect(before, now.access())) {
      return Optional.of(new AdminRequestOutcome.Done(now));
    }
    return now.access().revision() == before.revision()
        ? command.refusal(before).map(AdminRequestOutcome.Refused::new)
        : Optional.empty();
  }

  private AccessState access() {
    return control.state().map(ClusterState::access).orElse(AccessState.EMPTY);
  }
}
