package dev.kvorum.operator.model;

import dev.kvorum.operator.api.BackupSpec;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The CronJobs and the user of {@code spec.backup}. */
public final class BackupObjects {

  /** The user's name in the cluster. */
  public static final String USER = "backup";

  /** On each Job: differs when its pods differ. */
  public static final String TEMPLATE_ANNOTATION = "kvorum.dev/template";

  /** On each Job: the {@link #target} that it writes to. */
  public static final String TARGET_ANNOTATION = "kvorum.dev/target";

  /** The name of a CronJob has up to 52 characters. */
  private static final int NAME_CHARS_MAX = 52;

  /** If a node stops while its shards are read, the backup starts again. */
  private static final int RETRIES = 2;

  private static final Duration DEADLINE = Duration.ofHours(12);

  private BackupObjects() {}

  public static String cronJobName(KVCluster cluster) {
    return cronJobName(cluster, JobPod.Purpose.BACKUP);
  }

  /**
   * @param purpose of backups or of increments
   */
  public static String cronJobName(KVCluster cluster, JobPod.Purpose purpose) {
    String name = cluster.getMetadata().getName();
    String suffix = purpose == JobPod.Purpose.INCREMENT ? "-increment" : "-backup";
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX - suffix.length()))
            .replaceFirst("-$", "")
        + suffix;
  }

  public static String userName(KVCluster cluster) {
    return cluster.getMetadata().getName() + "-backup";
  }

  /** The place of the backups, in words. */
  public static String target(BackupSpec backup) {
    return Objects.requireNonNullElse(
        backup.target().url(), "claim " + backup.target().claimName());
  }

  public static KVUser user(KVCluster cluster) {
    return JobUser.of(cluster, metadata(cluster, userName(cluster)), USER);
  }

  /** For a cluster with {@code spec.backup}. */
  public static CronJob cronJob(KVCluster cluster) {
    BackupSpec backup = cluster.getSpec().backup();
    List<String> options = new ArrayList<>(List.of("--keep", backup.keep().toString()));
    if (backup.keepDropped() != null) {
      options.addAll(List.of("--keep-dropped", backup.keepDropped()));
    }
    return cronJob(
        cluster, JobPod.Purpose.BACKUP, backup.schedule(), options.toArray(String[]::new));
  }

  /** For a cluster with {@code spec.backup.incrementSchedule}. */
  public static CronJob incrementCronJob(KVCluster cluster) {
    return cronJob(
        cluster,
        JobPod.Purpose.INCREMENT,
        cluster.getSpec().backup().incrementSchedule(),
        "--incremental");
  }

  private static CronJob cronJob(
      KVCluster cluster, JobPod.Purpose purpose, String schedule, String... options) {
    BackupSpec backup = cluster.getSpec().backup();
    JobPod pod = new JobPod(cluster, purpose, backup.target(), USER);
    List<String> arguments = new ArrayList<>(List.of("backup", "create", "--to", pod.place()));
    arguments.addAll(List.of(options));
    if (Boolean.TRUE.equals(backup.plain())) {
      arguments.add("--plain");
    }
    PodTemplateSpec template = pod.template(arguments);
    return new CronJobBuilder()
        .withMetadata(metadata(cluster, cronJobName(cluster, purpose)))
        .editMetadata()
        // Otherwise the upgrade of a release that has had a CronJob of this name deletes this one.
        .addToAnnotations("helm.sh/resource-policy", "keep")
        .endMetadata()
        .withNewSpec()
        .withSchedule(schedule)
        .withTimeZone(backup.timeZone())
        .withSuspend(backup.suspend() || cluster.getSpec().hibernate())
        .withConcurrencyPolicy("Forbid")
        .withNewJobTemplate()
        .withNewMetadata()
        .addToLabels(cluster.getSpec().commonLabels())
        .addToLabels(purpose.labels(cluster.getMetadata().getName()))
        .addToAnnotations(cluster.getSpec().commonAnnotations())
        .addToAnnotations(TARGET_ANNOTATION, target(backup))
        .addToAnnotations(TEMPLATE_ANNOTATION, Integer.toHexString(template.hashCode()))
        .endMetadata()
        .withNewSpec()
        .withBackoffLimit(RETRIES)
        .withActiveDeadlineSeconds(DEADLINE.toSeconds())
        .withTemplate(template)
        .endSpec()
        .endJobTemplate()
        .endSpec()
        .build();
  }

  private static ObjectMeta metadata(KVCluster cluster, String name) {
    return ObjectNames.owned(cluster, name)
        .edit()
        .addToLabels("app.kubernetes.io/component", "backup")
        .build();
  }
}
