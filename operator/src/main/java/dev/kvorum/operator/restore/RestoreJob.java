package dev.kvorum.operator.restore;

import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec;
import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.model.JobUser;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Job of a restore, and the user whose token it gets. Both go with the KVRestore. */
record RestoreJob(KVRestore restore, KVCluster cluster, BackupLocation target) {

  /** Kubernetes waits 10 s before the second attempt, and doubles that: ten minutes in all. */
  private static final int RETRIES_MAX = 6;

  /** The exit code of {@code kv} if the cluster refuses the restore. */
  static final int REFUSED = 8;

  /** No such backup, wrong arguments, and a refusal: another attempt would end the same way. */
  static final List<Integer> FINAL_EXIT_CODES = List.of(1, 2, REFUSED);

  /**
   * Of the Job and of its user. Nobody can choose the uid, so a KVRestore can't take over, and then
   * delete, a user of the cluster.
   */
  static String name(KVRestore restore) {
    return "restore-" + restore.getMetadata().getUid().replace("-", "").substring(0, 12);
  }

  /**
   * The name of the cluster's record. It comes from the resource's name, not its uid, so it
   * outlives the resource. With the keyspace in it, the restore of one never counts as that of
   * another.
   */
  static String recordName(KVRestore restore) {
    return Stream.of(
            restore.getMetadata().getName(), restore.getSpec().keyspace(), restore.getSpec().into())
        .filter(Objects::nonNull)
        .collect(Collectors.joining("."));
  }

  /** What the cluster's record has for the backup. */
  static String recordedBackup(KVRestore restore) {
    String before = restore.getSpec().before();
    return before == null
        ? backupIds(restore).getFirst()
        : RestoreInfo.backupBefore(OffsetDateTime.parse(before).toInstant());
  }

  /** Those of the backup and of other salvaged volumes. */
  private static List<String> backupIds(KVRestore restore) {
    return KVRestoreSpec.Salvage.allBackups(
        restore.getSpec().backup(), restore.getSpec().salvage());
  }

  KVUser user() {
    return PrefixRestore.of(restore)
        .map(prefix -> JobUser.of(metadata(), prefix.user(name(restore))))
        .orElseGet(() -> JobUser.of(cluster, metadata(), name(restore)));
  }

  Job job() {
    return new JobBuilder()
        .withMetadata(metadata())
        .withNewSpec()
        .withBackoffLimit(RETRIES_MAX)
        .withPodFailurePolicy(JobPod.failurePolicy(FINAL_EXIT_CODES))
        .withTemplate(template())
        .endSpec()
        .build();
  }

  private PodTemplateSpec template() {
    var pod = new JobPod(cluster, JobPod.Purpose.RESTORE, target, name(restore));
    return pod.template(arguments(pod.in(restore.getSpec().target() != null)));
  }

  private List<String> arguments(String in) {
    KVRestoreSpec spec = restore.getSpec();
    List<String> arguments = new ArrayList<>(List.of("backup", "restore"));
    arguments.addAll(
        spec.before() == null ? backupIds(restore) : List.of("--before=" + spec.before()));
    arguments.add(in);
    arguments.addAll(
        PrefixRestore.of(restore)
            .map(PrefixRestore::arguments)
            .orElse(List.of("--record=" + recordName(restore))));
    arguments.add(spec.keyspace() == null ? "--all" : "--keyspace=" + spec.keyspace());
    if (spec.into() != null) {
      arguments.add("--as=" + spec.into());
    }
    if (spec.replace() != null) {
      arguments.add("--cluster=" + spec.replace().clusterId());
      for (KVRestoreSpec.KeyspaceId each : spec.replace().keyspaces()) {
        arguments.add("--replace-keyspace=%s=%s".formatted(each.name(), each.id()));
      }
    }
    if (spec.salvage() != null && Boolean.TRUE.equals(spec.salvage().incomplete())) {
      arguments.add("--incomplete");
    }
    if (spec.salvage() != null && spec.salvage().prefer() != null) {
      spec.salvage().prefer().forEach(id -> arguments.add("--prefer=" + id));
    }
    return arguments;
  }

  private ObjectMeta metadata() {
    ObjectMeta metadata = JobPod.jobMetadata(cluster, JobPod.Purpose.RESTORE, name(restore));
    metadata.setOwnerReferences(List.of(ObjectNames.owner(restore)));
    return metadata;
  }
}
