package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.plan.Reason;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Publishes the outcome of steps as Events of the cluster's resource and in the log, once until it
 * changes. {@code kubectl describe kv} shows them.
 */
public final class EventPublisher {

  private static final Logger LOG = System.getLogger(EventPublisher.class.getName());

  private final KubernetesClient client;
  private final String identity;

  /** The last published text of each topic. */
  private final Map<Topic, String> said = new ConcurrentHashMap<>();

  /**
   * @param warning the reason of a warning; empty for the outcomes of steps
   */
  private record Topic(String clusterUid, Optional<String> warning) {}

  public EventPublisher(KubernetesClient client, String identity) {
    this.client = client;
    this.identity = identity;
  }

  void publish(KVCluster cluster, StepOutcome stepOutcome) {
    if (stepOutcome.waitsFor(Reason.OVERTAKEN)) {
      return; // the next reconciliation has an outcome to publish
    }
    var metadata = cluster.getMetadata();
    String text =
        switch (stepOutcome.phase()) {
          // The message of a wait changes with every entry that is copied.
          case WAITING, IDLE -> stepOutcome.reason();
          case DONE, REFUSED, FAILED -> stepOutcome.reason() + " " + stepOutcome.message();
        };
    if (text.equals(said.put(new Topic(metadata.getUid(), Optional.empty()), text))) {
      return;
    }
    boolean warning =
        switch (stepOutcome.phase()) {
          case REFUSED, FAILED -> true;
          case IDLE, DONE, WAITING -> false;
        };
    publish(
        cluster, warning ? Level.WARNING : Level.INFO, stepOutcome.reason(), stepOutcome.message());
  }

  /** Publishes a warning that is not the outcome of a step, once until its message changes. */
  void warn(KVCluster cluster, String reason, String message) {
    if (!message.equals(
        said.put(new Topic(cluster.getMetadata().getUid(), Optional.of(reason)), message))) {
      publish(cluster, Level.WARNING, reason, message);
    }
  }

  void forgetAllExcept(Set<String> clusterUids) {
    said.keySet().removeIf(topic -> !clusterUids.contains(topic.clusterUid()));
  }

  /** Publishes an Event of any resource, also if it repeats the last one. */
  public void publish(HasMetadata resource, Level level, String reason, String message) {
    var metadata = resource.getMetadata();
    LOG.log(
        level, "{0}/{1}: {2}: {3}", metadata.getNamespace(), metadata.getName(), reason, message);
    try {
      event(resource, level == Level.WARNING ? "Warning" : "Normal", reason, message);
    } catch (KubernetesClientException e) {
      LOG.log(Level.WARNING, "could not write an Event: {0}", e.getMessage());
    }
  }

  private void event(HasMetadata resource, String type, String reason, String message) {
    var metadata = resource.getMetadata();
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    client
        .resource(
            new EventBuilder()
                .withNewMetadata()
                .withGenerateName(metadata.getName() + ".")
                .withNamespace(metadata.getNamespace())
                .endMetadata()
                .withType(type)
                .withReason(reason)
                .withMessage(message)
                .withFirstTimestamp(now)
                .withLastTimestamp(now)
                .withCount(1)
                .withNewSource()
                .withComponent("kvorum-operator")
                .endSource()
                .withReportingComponent("kvorum.dev/operator")
                .withReportingInstance(identity)
                .withNewInvolvedObject()
                .withApiVersion(resource.getApiVersion())
                .withKind(resource.getKind())
                .withName(metadata.getName())
                .withNamespace(metadata.getNamespace())
                .withUid(metadata.getUid())
                .withResourceVersion(metadata.getResourceVersion())
                .endInvolvedObject()
                .build())
        .create();
  }
}
