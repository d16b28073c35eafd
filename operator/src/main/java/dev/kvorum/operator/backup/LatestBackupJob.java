package dev.kvorum.operator.backup;

import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.RestoreSource;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The Job that looks for the latest verified backup in a target: the operator reads no storage. */
public record LatestBackupJob(KubernetesClient client, KVCluster cluster, BackupLocation target) {
  /** How long a failure stays in the status before the next try. */
  public static final Duration PAUSE = Duration.ofMinutes(1);

  /** Starts the Job, or one in place of a Job that is outdated or has failed. */
  public JobState run() {
    Job wanted = job();
    Resource<Job> resource = client.resource(wanted);
    Job found = resource.get();
    if (found == null) {
      resource.create();
      return new JobState.Starting();
    }
    if (!found.hasOwnerReferenceFor(cluster.getMetadata().getUid())) {
      return new JobState.Stuck(
          "Job %s belongs to something else".formatted(found.getMetadata().getName()));
    }
    if (!BackupJobs.template(found.getMetadata())
        .equals(BackupJobs.template(wanted.getMetadata()))) {
      resource.delete();
      return new JobState.Starting();
    }
    JobState state = new JobReader(client).state(found);
    boolean isOld = Timestamps.hasPassed(PAUSE, found.getMetadata().getCreationTimestamp());
    if (state instanceof JobState.Complete
        || state instanceof JobState.Lost
        || state instanceof JobState.Failed && isOld) {
      resource.delete();
    }
    return state;
  }

  private Job job() {
    var pod = new JobPod(cluster, JobPod.Purpose.RESTORE, target, "");
    RestoreSource source = cluster.getSpec().restoreFrom();
    List<String> arguments =
        new ArrayList<>(List.of("backup", "list", "--latest", pod.in(source.target() != null)));
    if (source.before() != null) {
      arguments.add("--before=" + source.before());
    }
    if (source.clusterId() != null) {
      arguments.add("--cluster=" + source.clusterId());
    }
    PodTemplateSpec template = pod.template(arguments);
    return new JobBuilder()
        .withMetadata(
            JobPod.jobMetadata(
                cluster, JobPod.Purpose.RESTORE, BackupObjects.cronJobName(cluster) + "-latest"))
        .editMetadata()
        .addToAnnotations(
            BackupObjects.TEMPLATE_ANNOTATION, Integer.toHexString(template.hashCode()))
        .endMetadata()
        .withNewSpec()
        .withBackoffLimit(0)
        .withTemplate(template)
        .endSpec()
        .build();
  }
}
