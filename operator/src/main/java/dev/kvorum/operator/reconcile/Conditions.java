package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.plan.DesiredState;
import dev.kvorum.operator.plan.Evictions;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.ObservedState.Cluster;
import dev.kvorum.operator.plan.ObservedState.Member;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The five conditions, from an observation and the outcome of its step. {@link SecurityConditions}
 * has two more, and {@link WarningConditions} adds the verdict of the nodes.
 *
 * <ul>
 *   <li>{@code Ready}: all desired nodes serve; Unknown if their pods are ready and can't be asked
 *   <li>{@code Progressing}: the operator takes steps towards the desired state, or waits to take
 *       one
 *   <li>{@code Degraded}: a node that should serve doesn't
 *   <li>{@code Accepted}: the spec can be carried out
 *   <li>{@code DisruptionAllowed}: a pod may be evicted, as for the drain of its Kubernetes node
 * </ul>
 */
final class Conditions {

  /** The reason for {@code Degraded} when the cluster's state can't be read. */
  static final String OBSERVATION_FAILED = "LookFailed";

  static final String UNREADABLE_STATE = "the cluster's state can't be read: ";
  static final String PROGRESSING = "Progressing";
  static final String RECONCILING = "Reconciling";
  private static final String DEGRADED = "Degraded";

  private final DesiredState desiredState;
  private final ObservedState seen;
  private final StepOutcome stepOutcome;
  private final ConditionMetadata conditionMetadata;
  private final Nodes nodes;

  /** What the status knows of the nodes, by their ordinals, beside the planner's input. */
  interface Nodes {
    /** The node's name with its machine and zone, as far as they are known. */
    String placedName(int ordinal);

    /** Whether the node is new or restarts as planned, so that the cluster doesn't miss it. */
    boolean isOnItsWay(int ordinal);
  }

  Conditions(
      DesiredState desiredState,
      ObservedState seen,
      StepOutcome stepOutcome,
      ConditionMetadata conditionMetadata,
      Nodes nodes) {
    this.nodes = nodes;
    this.desiredState = desiredState;
    this.seen = seen;
    this.stepOutcome = stepOutcome;
    this.conditionMetadata = conditionMetadata;
  }

  /** After a failed observation: the previous conditions, with {@code Degraded} set to true. */
  static List<Condition> ofFailedObservation(ConditionMetadata conditionMetadata, String why) {
    List<Condition> conditions = new ArrayList<>(conditionMetadata.before());
    conditions.removeIf(each -> each.getType().equals(DEGRADED));
    conditions.add(
        conditionMetadata.condition(DEGRADED, true, OBSERVATION_FAILED, UNREADABLE_STATE + why));
    return conditions;
  }

  /** A cluster that waits for its backup isn't ready, though its nodes are. */
  static Condition whileRestoring(
      Condition condition, StepOutcome stepOutcome, ConditionMetadata metadata) {
    if (!condition.getType().equals("Ready") || !condition.getStatus().equals("True")) {
      return condition;
    }
    boolean hasFailed = stepOutcome.reason().equals(Reason.RESTORE_FAILED.word());
    return metadata.condition(
        "Ready",
        false,
        (hasFailed ? Reason.RESTORE_FAILED : Reason.RESTORING).word(),
        "clients get 503 until the backup is restored: " + stepOutcome.message());
  }

  /**
   * Adds {@code Reconciling}. Helm 4 and Flux read only that, {@code Stalled} and {@code Ready},
   * and a cluster may be ready before it matches its spec. A refusal doesn't set {@code Stalled},
   * which means failure to them: many refusals end by themselves, as when a Secret arrives late.
   */
  static List<Condition> withReconciling(List<Condition> conditions, ConditionMetadata metadata) {
    HasConditions status = () -> conditions;
    Condition progressing = HasConditions.find(status, PROGRESSING).orElseThrow();
    Optional<Condition> refusal = HasConditions.refusal(status);
    Condition cause = refusal.orElse(progressing);
    boolean differs = refusal.isPresent() || progressing.getStatus().equals("True");
    List<Condition> all = new ArrayList<>(conditions);
    all.add(metadata.condition(RECONCILING, differs, cause.getReason(), cause.getMessage()));
    return all;
  }

  List<Condition> all() {
    List<Condition> conditions = new ArrayList<>();
    conditions.add(ready());
    conditions.add(progressing());
    conditions.add(degraded());
    conditions.add(accepted());
    conditions.add(disruptionAllowed());
    return conditions;
  }

  /** How many of the desired nodes serve. A node that has to leave doesn't count. */
  static long serving(DesiredState desiredState, ObservedState seen) {
    boolean coordinatorHeard = seen.cluster().filter(Cluster::coordinatorHeard).isPresent();
    return coordinatorHeard
        ? IntStream.range(0, desiredState.nodes()).filter(ordinal -> serves(seen, ordinal)).count()
        : 0;
  }

  static boolean serves(ObservedState seen, int ordinal) {
    return isReady(seen, ordinal) && !isUnreachable(seen, ordinal);
  }

  private static long readyPods(DesiredState desiredState, ObservedState seen) {
    return IntStream.range(0, desiredState.nodes())
        .filter(ordinal -> isReady(seen, ordinal))
        .count();
  }

  private static boolean isReady(ObservedState seen, int ordinal) {
    ObservedState.Pod pod = seen.pods().get(ordinal);
    return pod != null && pod.serves();
  }

  /** The other nodes notice a lost machine long before Kubernetes does. */
  private static boolean isUnreachable(ObservedState seen, int ordinal) {
    return seen.cluster().filter(Cluster::coordinatorHeard).stream()
        .flatMap(cluster -> cluster.members().stream())
        .anyMatch(member -> member.ordinal() == ordinal && !member.dead() && !member.reachable());
  }

  private Condition ready() {
    long serving = serving(desiredState, seen);
    String count = "%d of %d nodes serve".formatted(serving, desiredState.nodes());
    if (serving >= desiredState.nodes()) {
      return condition("Ready", true, "NodesServe", count);
    }
    String reason =
        stepOutcome.phase() == StepOutcome.Phase.WAITING
                || stepOutcome.phase() == StepOutcome.Phase.REFUSED
            ? stepOutcome.reason()
            : "NodesMissing";
    if (!seen.isServingUnknown()) {
      return condition("Ready", false, reason, count + ": " + downOr(stepOutcome.message()));
    }
    long ready = readyPods(desiredState, seen);
    String message =
        "%d of %d pods are ready, and the operator can't ask whether their nodes serve: %s"
            .formatted(ready, desiredState.nodes(), stepOutcome.message());
    return ready < desiredState.nodes()
        ? condition("Ready", false, reason, message)
        : conditionMetadata.unknown("Ready", Reason.UNREACHABLE.word(), message);
  }

  /** While the others serve, the step may wait for something else than the nodes that are down. */
  private String downOr(String step) {
    return serving(desiredState, seen) > 0 && stepOutcome.phase() != StepOutcome.Phase.REFUSED
        ? withDeadNodes(down().mapToObj(each -> describe(each, seen.whyNotServing(each))))
            .orElse(step)
        : step;
  }

  private Condition progressing() {
    boolean rests =
        stepOutcome.phase() == StepOutcome.Phase.IDLE
            || stepOutcome.phase() == StepOutcome.Phase.REFUSED
            || stepOutcome.waitsFor(Reason.PAUSED)
            || stepOutcome.waitsFor(Reason.HIBERNATING);
    return condition(PROGRESSING, !rests, stepOutcome.reason(), stepOutcome.message());
  }

  /** Each new message is an Event, so it leaves out the stages through which a node starts. */
  private Condition degraded() {
    if (stepOutcome.reason().equals(Reason.QUORUM_LOST.word())) {
      return condition(DEGRADED, true, stepOutcome.reason(), stepOutcome.message());
    }
    Optional<String> missing =
        withDeadNodes(
            down()
                .filter(each -> !nodes.isOnItsWay(each))
                .mapToObj(each -> describe(each, seen.trouble(each))));
    if (missing.isPresent()) {
      return condition(DEGRADED, true, Reason.NODE_DOWN.word(), missing.get());
    }
    if (stepOutcome.phase() == StepOutcome.Phase.FAILED) {
      return condition(DEGRADED, true, stepOutcome.reason(), stepOutcome.message());
    }
    return condition(DEGRADED, false, "NodesServe", "no node is missing");
  }

  /** Describes these nodes, and all that are dead. */
  private Optional<String> withDeadNodes(Stream<String> down) {
    // A dead node has no place: its pod may run a new node on another machine by now.
    Stream<String> dead =
        seen.cluster().map(Cluster::members).orElse(List.of()).stream()
            .filter(Member::dead)
            .map(
                member ->
                    "node %s of %s is dead"
                        .formatted(
                            member.id(), ObjectNames.pod(desiredState.name(), member.ordinal())));
    return Optional.of(Stream.concat(down, dead).collect(Collectors.joining("; ")))
        .filter(all -> !all.isEmpty());
  }

  /** The ordinals of the nodes that have to serve and don't. */
  private IntStream down() {
    return IntStream.range(0, seen.statefulSetReplicas().orElse(0))
        .filter(ordinal -> !serves(seen, ordinal));
  }

  private String describe(int ordinal, Optional<String> why) {
    return nodes.placedName(ordinal)
        + (isReady(seen, ordinal)
            ? " can't be reached by the other nodes"
            : " doesn't serve" + why.map(text -> ": " + text).orElse(""));
  }

  /** False if the step was refused, or if some part of the spec can't be carried out. */
  private Condition accepted() {
    List<StepOutcome> refused = new ArrayList<>();
    if (stepOutcome.phase() == StepOutcome.Phase.REFUSED) {
      refused.add(stepOutcome);
    }
    stepOutcome.unmet().forEach(each -> refused.add(StepOutcome.refused(each)));
    return refused.isEmpty()
        ? condition("Accepted", true, "Accepted", "the spec can be carried out")
        : condition(
            "Accepted",
            false,
            refused.getFirst().reason(),
            refused.stream()
                .map(StepOutcome::message)
                .distinct()
                .collect(Collectors.joining("; ")));
  }

  private Condition disruptionAllowed() {
    return Evictions.of(desiredState, seen)
        .blocked()
        .map(why -> condition("DisruptionAllowed", false, why.reason().word(), why.because()))
        .orElseGet(
            () ->
                condition(
                    "DisruptionAllowed", true, "NodesServe", "one pod at a time may be evicted"));
  }

  private Condition condition(String type, boolean status, String reason, String message) {
    return conditionMetadata.condition(type, status, reason, message);
  }
}
