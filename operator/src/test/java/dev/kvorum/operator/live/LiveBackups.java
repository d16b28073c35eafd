package dev.kvorum.operator.live;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The backups of a {@link LiveCluster}. Kubernetes makes their pods, and the test ends them. */
record LiveBackups(LiveCluster cluster) {

  static final String NAME = "kv-backup";

  /** The 30th of February: the CronJob starts nothing by itself. */
  static final String NEVER = "0 0 30 2 *";

  private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

  <T extends HasMetadata> NonNamespaceOperation<T, KubernetesResourceList<T>, Resource<T>> all(
      Class<T> kind) {
    return cluster.client().resources(kind).inNamespace(cluster.namespace());
  }

  <T extends HasMetadata> List<String> names(Class<T> kind) {
    return all(kind).list().getItems().stream().map(each -> each.getMetadata().getName()).toList();
  }

  void create(String yaml) {
    cluster.client().resourceList(yaml).inNamespace(cluster.namespace()).create();
  }

  Resource<CronJob> cronJob() {
    return all(CronJob.class).withName(NAME);
  }

  PodSpec pod() {
    return cronJob().require().getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
  }

  BackupStatus status() {
    return cluster.kv().get().getStatus().backup();
  }

  boolean isOwned(Resource<? extends HasMetadata> object) {
    HasMetadata found = object.get();
    return found != null && found.hasOwnerReferenceFor(cluster.kv().get());
  }

  /** Waits for the token of this KVUser, and returns its id. */
  String awaitToken(String name) {
    Resource<KVUser> user = all(KVUser.class).withName(name);
    until(
        name + " has a token",
        () ->
            user.get() != null
                && user.get().getStatus() != null
                && user.get().getStatus().tokenId() != null);
    return user.get().getStatus().tokenId();
  }

  /** Like {@code kubectl create job --from=cronjob/…}, for one attempt. */
  Job start(String name) {
    return start(name, cronJob().require());
  }

  Job start(String name, CronJob cronJob) {
    var template = cronJob.getSpec().getJobTemplate();
    return all(Job.class)
        .resource(
            new JobBuilder()
                .withMetadata(template.getMetadata())
                .editOrNewMetadata()
                .withName(name)
                .withOwnerReferences(ObjectNames.owner(cronJob))
                .endMetadata()
                .withSpec(template.getSpec().edit().withBackoffLimit(0).build())
                .build())
        .create();
  }

  /** Ends the pod of a Job as a kubelet reports it. */
  void end(String job, int exitCode, String message) {
    var ended = Map.of("exitCode", exitCode, "reason", "Error", "message", message);
    var container =
        Map.of(
            "name", "backup", "image", "i", "imageID", "i", "state", Map.of("terminated", ended));
    report(
        job,
        Map.of(
            "phase",
            exitCode == 0 ? "Succeeded" : "Failed",
            "containerStatuses",
            List.of(container)));
  }

  void report(String job, Map<String, Object> podStatus) {
    var pods = all(Pod.class).withLabel("job-name", job);
    Eventually.that(
        job + " has a pod, or will get none",
        () -> !pods.list().getItems().isEmpty() || isOver(all(Job.class).withName(job).get()),
        () -> job);
    pods.resources()
        .forEach(
            pod ->
                pod.subresource("status")
                    .patch(MERGE, Serialization.asJson(Map.of("status", podStatus))));
  }

  private static boolean isOver(Job job) {
    return job == null || !job.getStatus().getConditions().isEmpty();
  }

  /**
   * Waits for this reason of {@code BackedUp} at the current generation, and returns the message.
   */
  String await(String reason) {
    return await(reason, "");
  }

  /** A reason may come with other messages first, such as that of a pod that can't start yet. */
  String await(String reason, String text) {
    long generation = cluster.kv().get().getMetadata().getGeneration();
    until(
        "BackedUp has the reason %s with '%s'".formatted(reason, text),
        () ->
            cluster
                .condition("BackedUp")
                .filter(each -> each.getObservedGeneration() >= generation)
                .filter(each -> each.getReason().equals(reason) && each.getMessage().contains(text))
                .isPresent());
    return cluster.condition("BackedUp").orElseThrow().getMessage();
  }

  /** The operator watches no Jobs, so this touches its StatefulSet now and then to save time. */
  void until(String claim, Callable<Boolean> holds) {
    Eventually.that(
        claim,
        () -> {
          if (holds.call()) {
            return true;
          }
          if (cluster.set() != null) {
            long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
            cluster
                .client()
                .resource(cluster.set())
                .patch(
                    MERGE, "{\"metadata\":{\"labels\":{\"look\":\"s%d\"}}}".formatted(second / 2));
          }
          return false;
        },
        cluster::status);
  }

  List<String> events(String reason) {
    return cluster.events().stream()
        .filter(event -> event.getReason().equals(reason))
        .map(event -> event.getType() + ": " + event.getMessage())
        .toList();
  }
}
