package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVStandbySpec.Action;
import dev.kvorum.operator.api.KVStandbyStatus;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Carries out {@code spec.action}. The cluster counts the switches of a standby, so a switch is not
 * repeated after a restart of the operator, or when the resource is applied again.
 */
record StandbyAction(ClusterNodes nodes, KVCluster cluster, OwnStandbys standbys) {

  private static final String UNKNOWN_ID = "UnknownId";
  private static final String LAPSED = "ActionLapsed";

  /** The result of one look at the action. */
  sealed interface Outcome {
    /** There is no action, or the nodes need no request for it now. */
    record Nothing() implements Outcome {}

    /** The nodes have taken the request, so the standby has this phase now. */
    record Sent(StandbyPhase phase) implements Outcome {}

    /** The action is not carried out. */
    record Refused(Cause cause) implements Outcome {}
  }

  /** The id for the copier's {@code --again}. It stays when the action changes. */
  Optional<String> again() {
    Optional<String> recorded =
        Optional.ofNullable(standbys.resource().getStatus()).map(KVStandbyStatus::copiedAgain);
    Optional<String> asked =
        action()
            .filter(
                action ->
                    action.type() == Action.Type.COPY_AGAIN && !hasLapsed(standbys.resource()))
            .flatMap(action -> standbys.waitingWithId(action.id().toString()))
            .map(StandbyInfo::id);
    return Stream.concat(recorded.stream(), asked.stream())
        .max(Comparator.comparingLong(Long::parseLong));
  }

  /**
   * @param obstacle why a switch can't succeed now, or wouldn't reach the applications
   */
  Outcome carryOut(Optional<Cause> obstacle) throws IOException {
    if (action().isEmpty()) {
      return new Outcome.Nothing();
    }
    Action action = action().get();
    String id = action.id().toString();
    if (action.type() == Action.Type.COPY_AGAIN && again().equals(Optional.of(id))) {
      return new Outcome.Nothing();
    }
    Optional<StandbyInfo> standby = standbys.waitingWithId(id);
    if (standby.isEmpty()) {
      return refused(
          UNKNOWN_ID,
          "the action names the standby %s, which this cluster doesn't have for that keyspace: remove the action, or take the id from the status"
              .formatted(id));
    }
    if (hasLapsed(standbys.resource()) || forcesPromotion() && isIncomplete(standby.get())) {
      return refused(
          LAPSED,
          "the action was set before standby %s had a complete copy, and is not carried out: if you still want it, remove it and set it again"
              .formatted(id));
    }
    return switch (action.type()) {
      case SWITCH -> askSwitch(standby.get(), action, obstacle);
      // The Service moves only for a standby that the status has had before its promotion.
      case FORCE_PROMOTE ->
          standbys.isInStatus(standby.get())
              ? send(
                  AdminRoutes.PROMOTE_STANDBY.of(id).withParameter("force", true),
                  StandbyPhase.PROMOTING)
              : new Outcome.Nothing();
      case COPY_AGAIN -> new Outcome.Nothing(); // a later standby was copied again since
    };
  }

  boolean forcesPromotion() {
    return action().filter(action -> action.type() == Action.Type.FORCE_PROMOTE).isPresent();
  }

  private static boolean isIncomplete(StandbyInfo standby) {
    return StandbyPhase.of(standby) == StandbyPhase.COPYING || standby.dataAtMillis().isEmpty();
  }

  /**
   * The value of {@code status.lapsedAction}. A cluster that is made anew gives out the same ids
   * again, and only a live source completes a first copy. So an action that waited for its standby
   * would promote it beside a healthy source.
   */
  static Optional<String> lapsed(KVStandby resource, Optional<Cause> refusal) {
    boolean lapsesNow =
        refusal.map(Cause::reason).filter(Set.of(UNKNOWN_ID, LAPSED)::contains).isPresent();
    return lapsesNow || hasLapsed(resource) ? textOfAction(resource) : Optional.empty();
  }

  private static boolean hasLapsed(KVStandby resource) {
    Optional<String> recorded =
        Optional.ofNullable(resource.getStatus()).map(KVStandbyStatus::lapsedAction);
    return recorded.isPresent() && recorded.equals(textOfAction(resource));
  }

  /** An unreadable spec counts as unchanged. */
  private static Optional<String> textOfAction(KVStandby resource) {
    return resource.specProblem().isPresent()
        ? Optional.ofNullable(resource.getStatus()).map(KVStandbyStatus::lapsedAction)
        : Optional.ofNullable(resource.getSpec().action())
            .map(action -> action.type() + " " + action.id());
  }

  private Outcome askSwitch(StandbyInfo standby, Action action, Optional<Cause> obstacle)
      throws IOException {
    if (StandbyPhase.of(standby).isHandingOver()) {
      return new Outcome.Nothing();
    }
    if (standby.switches() >= Objects.requireNonNullElse(action.attempts(), 1)) {
      return standby
          .switchFailure()
          .map(
              why ->
                  refused(
                      "SwitchFailed",
                      "the switch has failed: %s. To try again, set action.attempts to %d"
                          .formatted(why, standby.switches() + 1)))
          .orElseGet(Outcome.Nothing::new);
    }
    if (obstacle.isPresent()) {
      return refused("SwitchWaits", "the switch waits: " + obstacle.get().message());
    }
    return send(
        AdminRoutes.SWITCH_TO_STANDBY.of(standby.id()).withParameter("after", standby.switches()),
        StandbyPhase.SWITCHING);
  }

  private Outcome send(AdminRequest<StandbyInfo> request, StandbyPhase next) throws IOException {
    AdminResponse<StandbyInfo> response = nodes.ask(cluster, request);
    return response.isSuccess()
        ? new Outcome.Sent(next)
        : refused("ActionRefused", "the operator repeats the action: " + response.why());
  }

  private static Outcome refused(String reason, String message) {
    return new Outcome.Refused(new Cause(reason, message));
  }

  private Optional<Action> action() {
    return Optional.ofNullable(standbys.resource().getSpec().action());
  }
}
