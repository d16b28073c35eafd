package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.HasConditions;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reports that a resource of any kind is refused, or that its reconciliation has failed. */
public final class ResourceProblems {

  /** The reason for a spec with a value that the operator can't read. */
  public static final String INVALID_SPEC = "InvalidSpec";

  /**
   * The reason for a keyspace, user, restore or standby whose reconciliation ended with an
   * exception.
   */
  public static final String RECONCILE_FAILED = "ReconcileFailed";

  static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  /** Without a status that records the problem, each attempt publishes its warning again. */
  private static final Duration AFTER_REFUSED_STATUS = Duration.ofMinutes(1);

  private static final Logger LOG = System.getLogger(ResourceProblems.class.getName());
  private static final Set<String> FAILURES =
      Set.of(RECONCILE_FAILED, Conditions.OBSERVATION_FAILED);

  private ResourceProblems() {}

  /**
   * Publishes a warning for a refusal or a failure, unless the last status had the same reason for
   * the same spec. Call it before the status is written, which the API server may refuse.
   */
  public static <S extends HasConditions> void warnOfNew(
      EventPublisher events, CustomResource<?, S> resource, S status) {
    HasConditions.find(status, "Ready")
        .filter(ready -> FAILURES.contains(ready.getReason()))
        .or(() -> HasConditions.refusal(status))
        .filter(problem -> !isKnown(problem, resource.getStatus()))
        .ifPresent(
            problem ->
                events.publish(resource, Level.WARNING, problem.getReason(), problem.getMessage()));
  }

  private static boolean isKnown(Condition problem, HasConditions before) {
    return HasConditions.find(before, problem.getType())
        .filter(each -> problem.getReason().equals(each.getReason()))
        .filter(each -> problem.getObservedGeneration().equals(each.getObservedGeneration()))
        .isPresent();
  }

  /**
   * Handles the exception of a reconciliation. The framework alone would give up after a few
   * attempts, and leave the status of the last success in place.
   *
   * @param report writes the cause into the status of the resource as the API server has it; not
   *     called if the resource has merely changed, or is deleted
   */
  public static <R extends HasMetadata> ErrorStatusUpdateControl<R> afterFailure(
      KubernetesClient client, R cached, Exception failure, BiConsumer<R, String> report) {
    return afterFailure(
        cached,
        failure,
        why ->
            ClusterResources.current(client, cached).ifPresent(found -> report.accept(found, why)));
  }

  /** For a cluster, whose reconciler looks the resource up by its name alone. */
  static <R extends HasMetadata> ErrorStatusUpdateControl<R> afterFailure(
      R resource, Exception failure, Consumer<String> report) {
    String name = resource.getKind() + " " + resource.getMetadata().getName();
    LOG.log(Level.WARNING, "the reconciliation of " + name + " failed", failure);
    try {
      if (!(failure instanceof KubernetesClientException e && ApiErrors.isConflict(e))) {
        report.accept(Optional.ofNullable(failure.getMessage()).orElseGet(failure::toString));
      }
    } catch (KubernetesClientException e) {
      LOG.log(Level.WARNING, "the status of {0} can''t be written: {1}", name, e.getMessage());
      if (ApiErrors.isRefusal(e)) {
        return ErrorStatusUpdateControl.<R>noStatusUpdate().rescheduleAfter(AFTER_REFUSED_STATUS);
      }
    }
    return ErrorStatusUpdateControl.<R>noStatusUpdate().rescheduleAfter(AFTER_FAILURE);
  }
}
