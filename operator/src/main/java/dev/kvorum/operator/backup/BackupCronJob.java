package dev.kvorum.operator.backup;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a cluster's CronJob of backups or increments, and replaces the one that the chart or the
 * sample of 0.2.0 made.
 */
public record BackupCronJob(
    KubernetesClient client, Applier applier, KVCluster cluster, JobPod.Purpose purpose) {

  /** The CronJob that backs this cluster up now. Another application's doesn't count. */
  public Optional<CronJob> read() {
    return Optional.ofNullable(resource().get())
        .filter(found -> isOwned(found) || isPredecessor(found));
  }

  /**
   * @param found as {@link #read} has returned it
   * @return why it was refused; then the previous CronJob goes on
   */
  public Optional<Step.Refuse> apply(CronJob wanted, Optional<CronJob> found) {
    if (found.isEmpty()) {
      return applier.apply(cluster, wanted);
    }
    if (isOwned(found.get())) {
      return applier.applyUnlessRecent(cluster, wanted);
    }
    if (isBackingUp(found.get())) {
      return Optional.empty();
    }
    // An apply would merge the two, and keep the predecessor's Secret, volumes and variables.
    validate(wanted);
    resource().delete();
    return applier.apply(cluster, wanted);
  }

  /** Kubernetes deletes its Jobs with it. */
  public void remove() {
    if (read().filter(this::isOwned).isPresent()) {
      resource().delete();
    }
  }

  private boolean isOwned(CronJob found) {
    return found.hasOwnerReferenceFor(cluster.getMetadata().getUid());
  }

  private boolean isPredecessor(CronJob found) {
    ObjectMeta metadata = found.getMetadata();
    return purpose == JobPod.Purpose.BACKUP
        && metadata.getOwnerReferences().isEmpty()
        && metadata.getLabels().entrySet().containsAll(predecessorLabels().entrySet());
  }

  private Map<String, String> predecessorLabels() {
    return Map.of(
        "app.kubernetes.io/name",
        "kvorum-backup",
        "app.kubernetes.io/instance",
        cluster.getMetadata().getName());
  }

  /**
   * A Job whose pod has ended still counts, until the CronJob has recorded its result. One whose
   * pod can't start isn't worth waiting for.
   */
  private boolean isBackingUp(CronJob predecessor) {
    return Optional.ofNullable(predecessor.getStatus())
        .map(CronJobStatus::getActive)
        .orElse(List.of())
        .stream()
        .anyMatch(
            job ->
                !client
                    .pods()
                    .inNamespace(cluster.getMetadata().getNamespace())
                    .withLabel(JobReader.JOB_UID, job.getUid())
                    .withoutField("status.phase", "Pending")
                    .list()
                    .getItems()
                    .isEmpty());
  }

  /** The API server checks an object before it notices that its name is taken. */
  private void validate(CronJob wanted) {
    try {
      client.resource(wanted).dryRun().create();
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
        throw e;
      }
    }
  }

  private Resource<CronJob> resource() {
    return client
        .resources(CronJob.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .withName(BackupObjects.cronJobName(cluster, purpose));
  }
}
