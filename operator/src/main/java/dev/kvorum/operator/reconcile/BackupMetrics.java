package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.backup.BackupHistory;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The metrics of backups. They come from the clusters' status at each scrape, so they survive a
 * restart of the operator, and end with their cluster. A cluster has no age while it hibernates, or
 * serves no keyspace.
 */
final class BackupMetrics extends Collector {

  /** Prometheus uses {@code namespace} for the operator's own, and often {@code cluster}, too. */
  private static final List<String> LABELS = List.of("kvcluster_namespace", "kvcluster", "cronjob");

  private final InstantSource clock;
  private volatile Supplier<Stream<KVCluster>> clusters = Stream::empty;

  BackupMetrics(InstantSource clock) {
    this.clock = clock;
  }

  void follow(Supplier<Stream<KVCluster>> source) {
    clusters = source;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var age =
        new GaugeMetricFamily(
            "kvorum_operator_backup_age_seconds",
            "Time since the last verified backup, or without one since backups were enabled",
            LABELS);
    var scheduled =
        new GaugeMetricFamily(
            "kvorum_operator_backup_scheduled", "Whether the CronJob of backups exists", LABELS);
    var pointAge =
        new GaugeMetricFamily(
            "kvorum_operator_restore_point_age_seconds",
            "Time since the moment of the newest verified backup or increment, or without one since backups were enabled",
            LABELS);
    var overdue =
        new GaugeMetricFamily(
            "kvorum_operator_increment_overdue",
            "Whether the last increment that was due is still missing",
            LABELS);
    for (KVCluster cluster : clusters.get().filter(BackupMetrics::expectsBackups).toList()) {
      List<String> labels = labels(cluster, JobPod.Purpose.BACKUP);
      Optional<BackupStatus> status = Optional.ofNullable(cluster.getStatus().backup());
      scheduled.addMetric(labels, status.map(BackupStatus::cronJob).isPresent() ? 1 : 0);
      status
          .filter(_ -> !isAtRest(cluster))
          .ifPresent(each -> age.addMetric(labels, (double) age(each).toSeconds()));
      status
          .filter(each -> each.increments() != null && !isAtRest(cluster))
          .ifPresent(
              each -> {
                List<String> own = labels(cluster, JobPod.Purpose.INCREMENT);
                Instant point =
                    Instant.parse(
                        Objects.requireNonNullElse(each.newestPointTime(), each.enabledTime()));
                pointAge.addMetric(
                    own, (double) Duration.between(point, clock.instant()).toSeconds());
                overdue.addMetric(
                    own,
                    each.increments().dueTime() != null || each.increments().lastFailure() != null
                        ? 1
                        : 0);
              });
    }
    return List.of(age, scheduled, pointAge, overdue);
  }

  private static List<String> labels(KVCluster cluster, JobPod.Purpose purpose) {
    return List.of(
        cluster.getMetadata().getNamespace(),
        cluster.getMetadata().getName(),
        BackupObjects.cronJobName(cluster, purpose));
  }

  private Duration age(BackupStatus status) {
    Instant since =
        BackupHistory.lastVerified(status).orElseGet(() -> Instant.parse(status.enabledTime()));
    return Duration.between(since, clock.instant());
  }

  private static boolean isAtRest(KVCluster cluster) {
    return cluster.getSpec().hibernate()
        || HasConditions.find(cluster.getStatus(), BackupReport.CONDITION)
            .filter(condition -> BackupCondition.NOTHING_SERVES.equals(condition.getReason()))
            .isPresent();
  }

  private static boolean expectsBackups(KVCluster cluster) {
    return HasConditions.find(cluster.getStatus(), BackupReport.CONDITION).isPresent();
  }
}
