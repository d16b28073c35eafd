package dev.kvorum.operator.reconcile;

import dev.kvorum.operator.api.BackupStatus;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import dev.kvorum.operator.backup.Applier;
import dev.kvorum.operator.backup.BackupCronJob;
import dev.kvorum.operator.backup.BackupHistory;
import dev.kvorum.operator.backup.BackupJobs;
import dev.kvorum.operator.backup.BackupUser;
import dev.kvorum.operator.backup.IncrementHistory;
import dev.kvorum.operator.backup.LocationCheck;
import dev.kvorum.operator.model.BackupObjects;
import dev.kvorum.operator.model.JobPod;
import dev.kvorum.operator.model.JobPod.Purpose;
import dev.kvorum.operator.observe.KeyspacePhases;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.ObservedState;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reconciles {@code spec.backup}. Its failures are reported, and block no step. */
record ScheduledBackups(KubernetesClient client, Applier applier, EventPublisher events) {

  /**
   * @param cluster with the settings of TLS and access that Jobs need now
   */
  BackupReport reconcile(KVCluster cluster, Observation observation, Instant now) {
    ConditionMetadata metadata = ConditionMetadata.of(cluster, now);
    Optional<BackupStatus> before =
        Optional.ofNullable(cluster.getSpec().backup()).map(_ -> previous(cluster, now));
    BackupReport report;
    try {
      report =
          before.isPresent()
              ? keep(cluster, before.get(), observation, metadata)
              : remove(cluster, observation);
    } catch (KubernetesClientException e) {
      report = BackupReport.refused(before, refusal(e), metadata);
    }
    if (report.unmet().isPresent()) {
      return report; // the step's outcome becomes its Event
    }
    report
        .condition()
        .filter(condition -> condition.getStatus().equals("False"))
        .filter(condition -> !metadata.before().contains(condition))
        .ifPresent(
            condition ->
                events.publish(
                    cluster, Level.WARNING, condition.getReason(), condition.getMessage()));
    return report;
  }

  static boolean isSuspended(CronJob cronJob) {
    return Boolean.TRUE.equals(cronJob.getSpec().getSuspend());
  }

  private static BackupStatus previous(KVCluster cluster, Instant now) {
    return Optional.ofNullable(cluster.getStatus())
        .map(KVClusterStatus::backup)
        .orElse(BackupStatus.enabledAt(now.truncatedTo(ChronoUnit.SECONDS).toString()));
  }

  private BackupReport keep(
      KVCluster cluster, BackupStatus before, Observation observation, ConditionMetadata metadata) {
    Optional<CronJob> found = cronJob(cluster, Purpose.BACKUP).read();
    BackupJobs jobs =
        BackupJobs.read(client, cluster, Purpose.BACKUP, found, BackupHistory.lastVerified(before));
    Optional<IncrementHistory> increments =
        Purpose.INCREMENT.isIn(cluster.getSpec())
            ? Optional.of(
                IncrementHistory.read(
                    client,
                    cluster,
                    before,
                    cronJob(cluster, Purpose.INCREMENT).read(),
                    metadata.now()))
            : Optional.empty();
    var history =
        new BackupHistory(
            before, found, increments.map(each -> jobs.withBackupsOf(each.jobs())).orElse(jobs));
    BackupStatus status = history.status(cluster.getSpec().backup().keep(), increments);
    increments.ifPresent(each -> warn(cluster, status.increments().leftOut(), each.wholeAgain()));
    if (!Objects.equals(before.lastVerifiedTime(), status.lastVerifiedTime())) {
      announce(cluster, status, history.warnings());
    }
    warnOfFindings(cluster, history, status);
    try {
      Optional<Step.Refuse> refused =
          observation.isManaged(cluster)
              ? apply(cluster, history, increments, observation)
              : Optional.empty();
      if (refused.isPresent()) {
        return BackupReport.refused(Optional.of(status), refused.get(), metadata);
      }
      Optional<String> missing =
          new LocationCheck(client)
              .missing(cluster.getMetadata().getNamespace(), cluster.getSpec().backup().target());
      var condition = new BackupCondition(cluster.getSpec(), history, metadata);
      return BackupReport.of(
          status,
          missing.isEmpty() && servesNothing(observation)
              ? condition.nothingServes()
              : condition.of(status, missing));
    } catch (KubernetesClientException e) {
      // The CronJob that knew of the last backup may be gone already.
      return BackupReport.refused(Optional.of(status), refusal(e), metadata);
    }
  }

  private Optional<Step.Refuse> apply(
      KVCluster cluster,
      BackupHistory history,
      Optional<IncrementHistory> increments,
      Observation observation) {
    Optional<Step.Refuse> refused =
        schedule(
                cronJob(cluster, Purpose.BACKUP),
                BackupObjects.cronJob(cluster),
                history.cronJob(),
                history.jobs(),
                observation)
            .or(() -> applyUser(cluster));
    BackupCronJob ofIncrements = cronJob(cluster, Purpose.INCREMENT);
    if (increments.isEmpty()) {
      ofIncrements.remove();
      return refused;
    }
    return refused.or(
        () ->
            schedule(
                ofIncrements,
                BackupObjects.incrementCronJob(cluster),
                increments.get().cronJob(),
                increments.get().jobs(),
                observation));
  }

  private Optional<Step.Refuse> schedule(
      BackupCronJob cronJob,
      CronJob wanted,
      Optional<CronJob> found,
      BackupJobs jobs,
      Observation observation) {
    // A CronJob that is resumed starts the run that it has missed at once.
    if (InitialRestore.isAwaited(cronJob.cluster(), observation)
        || servesNothing(observation)
        || found.filter(ScheduledBackups::isSuspended).isPresent()
            && observation
                .observed()
                .cluster()
                .filter(ObservedState.Cluster::coordinatorHeard)
                .isEmpty()) {
      wanted.getSpec().setSuspend(true);
    }
    Optional<Step.Refuse> refused = cronJob.apply(wanted, found);
    if (refused.isEmpty()) {
      jobs.deleteOutdated(client, wanted);
      jobs.deleteHeld(client);
    }
    return refused;
  }

  /**
   * Empty backups would push the last ones with keys out of the target, and increments would fail.
   */
  private static boolean servesNothing(Observation observation) {
    return observation
        .cluster()
        .filter(info -> KeyspacePhases.serveElsewhere(info.keyspaces()))
        .isPresent();
  }

  private Optional<Step.Refuse> applyUser(KVCluster cluster) {
    BackupUser user = new BackupUser(client, applier, cluster);
    if (JobPod.needsUser(cluster)) {
      return user.apply();
    }
    user.remove();
    return Optional.empty();
  }

  private BackupCronJob cronJob(KVCluster cluster, Purpose purpose) {
    return new BackupCronJob(client, applier, cluster, purpose);
  }

  private void warn(KVCluster cluster, @Nullable List<String> leftOut, List<String> wholeAgain) {
    if (leftOut != null) {
      events.warn(
          cluster,
          "KeyspaceLeftOut",
          "increments lack the keyspaces %s, so only full backups have them. A keyspace with mode raft gets increments by a history with historyKeeps: renewals"
              .formatted(String.join(", ", leftOut)));
    }
    if (!wholeAgain.isEmpty()) {
      events.warn(
          cluster,
          "IncrementsAreWhole",
          "two increments in a row have all keys of %s. The log of the Job says why; a longer history or more frequent increments may help"
              .formatted(String.join(", ", wholeAgain)));
    }
  }

  /**
   * Each is told once, though every increment repeats it. A full backup announces its own warning.
   */
  private void warnOfFindings(KVCluster cluster, BackupHistory history, BackupStatus status) {
    BackupCondition.damage(status)
        .filter(_ -> !status.damaged().equals(history.before().damaged()))
        .ifPresent(text -> events.publish(cluster, Level.WARNING, "BackupDamaged", text));
    Optional.ofNullable(status.warning())
        .filter(
            text -> !text.equals(history.before().warning()) && !history.warnings().contains(text))
        .ifPresent(text -> events.publish(cluster, Level.WARNING, "BackupWarning", text));
  }

  private void announce(KVCluster cluster, BackupStatus status, List<String> warnings) {
    events.publish(cluster, Level.INFO, "BackupVerified", BackupCondition.verified(status));
    if (!warnings.isEmpty()) {
      events.publish(
          cluster,
          Level.WARNING,
          "BackupWarning",
          BackupCondition.verified(status) + ", but " + String.join("; ", warnings));
    }
  }

  private BackupReport remove(KVCluster cluster, Observation observation) {
    if (observation.isManaged(cluster)) {
      cronJob(cluster, Purpose.BACKUP).remove();
      if (cluster.getStatus() != null && cluster.getStatus().backup() != null) {
        cronJob(cluster, Purpose.INCREMENT).remove();
      }
      new BackupUser(client, applier, cluster).remove();
    }
    return BackupReport.NONE;
  }

  private static Step.Refuse refusal(KubernetesClientException e) {
    return new Step.Refuse(
        ApiErrors.isRefusal(e) ? Reason.APPLY_REFUSED : Reason.APPLY_FAILED,
        "the objects of backups can't be reconciled: " + ApiErrors.message(e));
  }
}
