package dev.kvorum.operator.standby;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVStandby;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.CopierPod;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.model.JobUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The Job of a copier, and the users whose tokens it gets. All go with the KVStandby. */
record CopierJob(KVStandby resource, CopierPod pod, Optional<String> again) {

  /**
   * Kubernetes doubles its wait after each failure of a Job, also if they are months apart. So a
   * Job gets few attempts, and the operator then replaces it.
   */
  private static final int RETRIES_MAX = 2;

  /** Wrong arguments, and a refusal: another attempt would end the same way. */
  static final List<Integer> FINAL_EXIT_CODES = List.of(2, 8);

  /** Of the Job and of its user. Nobody can choose the uid, and so take over another user. */
  static String name(KVStandby resource) {
    return "standby-" + resource.getMetadata().getUid().replace("-", "").substring(0, 12);
  }

  /** Of the KVUser in the source's cluster. */
  static String sourceUserName(KVStandby resource) {
    return name(resource) + "-source";
  }

  List<KVUser> users() {
    Optional<KVUser> here = user(pod.cluster(), name(resource));
    Optional<KVUser> there =
        pod.otherCluster().flatMap(other -> user(other, sourceUserName(resource)));
    return Stream.concat(here.stream(), there.stream()).toList();
  }

  private Optional<KVUser> user(KVCluster cluster, String resourceName) {
    return Optional.of(cluster)
        .filter(JobPod::needsUser)
        .map(_ -> JobUser.of(cluster, metadata(resourceName), name(resource)));
  }

  Job job() {
    PodTemplateSpec template = pod.template(again);
    ObjectMeta metadata = metadata(name(resource));
    metadata
        .getAnnotations()
        .put(BackupObjects.TEMPLATE_ANNOTATION, Integer.toHexString(template.hashCode()));
    return new JobBuilder()
        .withMetadata(metadata)
        .withNewSpec()
        .withBackoffLimit(RETRIES_MAX)
        .withPodFailurePolicy(JobPod.failurePolicy(FINAL_EXIT_CODES))
        .withTemplate(template)
        .endSpec()
        .build();
  }

  /** Whether a Job has the pod that the specs ask for now. */
  boolean isSameAs(Job found) {
    return Objects.equals(template(found), template(job()));
  }

  private static String template(Job job) {
    return job.getMetadata().getAnnotations().getOrDefault(BackupObjects.TEMPLATE_ANNOTATION, "");
  }

  private ObjectMeta metadata(String name) {
    ObjectMeta metadata = JobPod.jobMetadata(pod.cluster(), JobPod.Purpose.STANDBY, name);
    metadata.setOwnerReferences(List.of(ObjectNames.owner(resource)));
    return metadata;
  }
}
