package dev.kvorum.operator.standby;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandbySpec.Action;
import dev.kvorum.operator.api.KVStandbyStatus;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.ClusterNodes;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Carries out {@code spec.action}. The cluster counts the switches of a standby, so a switch is not
 * repeated after a restart of the operator, or when the resource is applied again.
 */
record StandbyAction(ClusterNodes nodes, KVCluster cluster, OwnStandbys standbys) {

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
            .filter(action -> action.type() == Action.Type.COPY_AGAIN)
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
          "UnknownId",
          "the action names the standby %s, which this cluster doesn't have for that keyspace: remove the action, or take the id from the status"
              .formatted(id));
    }
    return switch (action.type()) {
      case SWITCH -> askSwitch(standby.get(), action, obstacle);
      case FORCE_PROMOTE ->
          send(
              AdminRoutes.PROMOTE_STANDBY.of(id).withParameter("force", true),
              StandbyPhase.PROMOTING);
      case COPY_AGAIN -> new Outcome.Nothing(); // a later standby was copied again since
    };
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
