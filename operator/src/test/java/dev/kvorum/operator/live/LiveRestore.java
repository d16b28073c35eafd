package dev.kvorum.operator.live;

import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;

/** A KVRestore of a test's cluster. Kubernetes runs its Job, and the test plays the Job's pods. */
record LiveRestore(LiveCluster cluster, String name) {

  static final String BACKUP = "20261229T020000Z-5f0c";

  /**
   * @param more members of the spec, with commas
   */
  static LiveRestore create(LiveCluster cluster, String name, String more) {
    return create(cluster, name, BACKUP, more);
  }

  static LiveRestore create(LiveCluster cluster, String name, String backup, String more) {
    String yaml =
        """
        apiVersion: kvorum.dev/v1alpha1
        kind: KVRestore
        metadata: {name: %s, namespace: %s}
        spec: {cluster: kv, backup: %s, %s}
        """;
    cluster
        .client()
        .resource(
            Serialization.unmarshal(
                yaml.formatted(name, cluster.namespace(), backup, more), KVRestore.class))
        .create();
    return new LiveRestore(cluster, name);
  }

  Resource<KVRestore> resource() {
    return cluster
        .client()
        .resources(KVRestore.class)
        .inNamespace(cluster.namespace())
        .withName(name);
  }

  KVRestoreStatus status() {
    return resource().get().getStatus();
  }

  /** Waits for this phase and reason, and returns the message. */
  String await(String phase, String reason) {
    KVRestore[] seen = new KVRestore[1];
    Eventually.that(
        name + " is " + phase + ": " + reason,
        () -> {
          seen[0] = resource().get();
          return Optional.ofNullable(seen[0].getStatus())
              .filter(status -> status.phase().equals(phase))
              .filter(
                  status ->
                      status.conditions().stream()
                          .anyMatch(each -> each.getReason().equals(reason)))
              .isPresent();
        },
        () -> Serialization.asYaml(seen[0]));
    return seen[0].getStatus().conditions().getFirst().getMessage();
  }

  List<String> trueConditions() {
    return status().conditions().stream()
        .filter(each -> each.getStatus().equals("True"))
        .map(Condition::getType)
        .toList();
  }

  /** As {@code kubectl describe} shows them: type, reason and message. */
  List<String> events() {
    return cluster
        .client()
        .v1()
        .events()
        .inNamespace(cluster.namespace())
        .withField("involvedObject.uid", resource().get().getMetadata().getUid())
        .list()
        .getItems()
        .stream()
        .map(each -> each.getType() + " " + each.getReason() + " " + each.getMessage())
        .toList();
  }

  List<Job> jobs() {
    String uid = resource().get().getMetadata().getUid();
    return cluster
        .client()
        .resources(Job.class)
        .inNamespace(cluster.namespace())
        .list()
        .getItems()
        .stream()
        .filter(job -> job.hasOwnerReferenceFor(uid))
        .toList();
  }

  /** Waits for a pod that has not run yet. */
  Pod awaitPod() {
    Eventually.that("the Job has a new pod", () -> pendingPod().isPresent(), this::jobs);
    return pendingPod().orElseThrow();
  }

  /** Ends the next pod as its container would. */
  void endPod(int exitCode, String terminationMessage) {
    Pod pod = awaitPod();
    Eventually.that(
        "the pod ends",
        () -> {
          try {
            cluster
                .client()
                .resource(pod)
                .editStatus(each -> ended(each, exitCode, terminationMessage));
            return true;
          } catch (KubernetesClientException e) {
            return false; // the scheduler has changed it meanwhile
          }
        },
        () -> pod);
  }

  private Optional<Pod> pendingPod() {
    return jobs().stream()
        .flatMap(
            job ->
                cluster
                    .client()
                    .pods()
                    .inNamespace(cluster.namespace())
                    .withLabel("batch.kubernetes.io/controller-uid", job.getMetadata().getUid())
                    .list()
                    .getItems()
                    .stream())
        .filter(pod -> pod.getStatus().getPhase().equals("Pending") && !pod.isMarkedForDeletion())
        .findAny();
  }

  private static Pod ended(Pod pod, int exitCode, String message) {
    return new PodBuilder(pod)
        .editStatus()
        .withPhase(exitCode == 0 ? "Succeeded" : "Failed")
        .addNewContainerStatus()
        .withName(JobPod.CONTAINER)
        .withImage("pretend")
        .withImageID("pretend")
        .withReady(false)
        .withRestartCount(0)
        .withNewState()
        .withNewTerminated()
        .withExitCode(exitCode)
        .withMessage(message)
        .endTerminated()
        .endState()
        .endContainerStatus()
        .endStatus()
        .build();
  }
}
