package dev.kvorum.operator.backup;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.Optional;

/** Keeps a cluster's CronJob of backups or increments. */
public record BackupCronJob(
    KubernetesClient client, Applier applier, KVCluster cluster, JobPod.Purpose purpose) {

  /** The CronJob that backs this cluster up now. Another application's doesn't count. */
  public Optional<CronJob> read() {
    return Optional.ofNullable(resource().get())
        .filter(found -> found.hasOwnerReferenceFor(cluster.getMetadata().getUid()));
  }

  /**
   * @param found as {@link #read} has returned it
   * @return why it was refused; then the previous CronJob goes on
   */
  public Optional<Step.Refuse> apply(CronJob wanted, Optional<CronJob> found) {
    return found.isEmpty()
        ? applier.apply(cluster, wanted)
        : applier.applyUnlessRecent(cluster, wanted);
  }

  /** Kubernetes deletes its Jobs with it. */
  public void remove() {
    if (read().isPresent()) {
      resource().delete();
    }
  }

  private Resource<CronJob> resource() {
    return client
        .resources(CronJob.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .withName(BackupObjects.cronJobName(cluster, purpose));
  }
}
