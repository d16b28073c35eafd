package dev.kvorum.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.client.admin.RestoreList;
import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.api.RestoreSource;
import dev.kvorum.operator.backup.JobState;
import dev.kvorum.operator.backup.LatestBackupJob;
import dev.kvorum.operator.backup.LocationCheck;
import dev.kvorum.operator.backup.Timestamps;
import dev.kvorum.operator.model.ObjectNames;
import dev.kvorum.operator.observe.AdminEndpoint;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.NodeAdminClient;
import dev.kvorum.operator.observe.Observation;
import dev.kvorum.operator.plan.Reason;
import dev.kvorum.operator.plan.Step;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code spec.restoreFrom} for a cluster that was formed with it: chooses the backup
 * once, and keeps a KVRestore going until that is restored. The nodes refuse clients until then.
 */
record InitialRestore(
    KubernetesClient client,
    NodeAdminClient admin,
    EventPublisher events,
    KVCluster cluster,
    ConfigMap record) {
  private static final Set<String> TROUBLE =
      Set.of(KVRestoreStatus.STUCK, KVRestoreStatus.RETRYING, KVRestoreStatus.TARGET_MISSING);

  /** The exit code of {@code kv} if its arguments don't say which backup is meant. */
  private static final int AMBIGUOUS = 2;

  private static final Duration STUCK_MAX = Duration.ofMinutes(5);

  /** Whether a cluster refuses clients, or will once it is formed. */
  static boolean isAwaited(KVCluster cluster, Observation observation) {
    return observation
        .record()
        .map(found -> annotation(found, ObjectNames.AWAITS_RESTORE_ANNOTATION).isPresent())
        .orElse(cluster.getSpec().restoreFrom() != null && observation.cluster().isEmpty());
  }

  static Optional<String> backup(ConfigMap record) {
    return annotation(record, ObjectNames.BACKUP_ANNOTATION);
  }

  private static Optional<String> annotation(ConfigMap record, String name) {
    return Optional.ofNullable(record.getMetadata().getAnnotations().get(name));
  }

  /** Takes one step, and returns what the cluster waits for. */
  StepOutcome advance(AdminEndpoint node) {
    try {
      return advance(Optional.ofNullable(resource().get()), begunBackup(node));
    } catch (IOException e) {
      return waiting("the cluster's restores can't be read: " + e.getMessage());
    } catch (KubernetesClientException e) {
      return ApiErrors.isRefusal(e) ? failure(ApiErrors.message(e)) : waiting(ApiErrors.message(e));
    }
  }

  /** The backup of which the cluster has a keyspace. No other one can follow it. */
  private Optional<String> begunBackup(AdminEndpoint node) throws IOException {
    AdminResponse<RestoreList> answer = admin.send(node, AdminRoutes.RESTORES.of());
    if (!answer.isSuccess()) {
      throw new IOException(answer.why());
    }
    return answer.value().restores().stream()
        .filter(each -> each.name().equals(name()))
        .filter(each -> each.keyspaces().stream().anyMatch(part -> part.phase().equals("restored")))
        .map(RestoreInfo::backup)
        .findFirst();
  }

  private StepOutcome advance(Optional<KVRestore> restore, Optional<String> begun) {
    if (restore
        .filter(found -> !found.hasOwnerReferenceFor(cluster.getMetadata().getUid()))
        .isPresent()) {
      return failure("KVRestore %s belongs to something else: delete it".formatted(name()));
    }
    Optional<Condition> complete = restore.flatMap(found -> ended(found, "Complete"));
    if (complete.isPresent()) {
      new JournalWriter(client).restored(record);
      return new StepOutcome(StepOutcome.Phase.DONE, "Restored", complete.get().getMessage());
    }
    RestoreSource source = cluster.getSpec().restoreFrom();
    if (source == null) {
      return failure(
          "the cluster was formed with spec.restoreFrom: set it again to restore the backup. To begin without data, delete the cluster with its volumes and its bootstrap record");
    }
    BackupLocation target =
        Optional.ofNullable(source.target()).orElseGet(() -> cluster.getSpec().backup().target());
    if (begun.isPresent() && !begun.equals(backup(record))) {
      return keep(begun.get(), text(source, target));
    }
    boolean isChosen =
        annotation(record, ObjectNames.SOURCE_ANNOTATION).equals(Optional.of(text(source, target)))
            || begun.isPresent();
    Optional<String> backup = backup(record).filter(_ -> isChosen);
    if (backup.isEmpty()) {
      restore.ifPresent(_ -> resource().delete());
      return choose(source, target);
    }
    var wanted =
        KVRestoreSpec.ofAllKeyspaces(
            cluster.getMetadata().getName(),
            backup.get(),
            source.target(),
            salvage(source, backup.get()));
    return restore.map(found -> follow(found, wanted)).orElseGet(() -> create(wanted));
  }

  static KVRestoreSpec.@Nullable Salvage salvage(RestoreSource source, String chosen) {
    if (source.salvage() == null || !source.backups().contains(chosen)) {
      return null;
    }
    List<String> others = source.backups().stream().filter(id -> !id.equals(chosen)).toList();
    return new KVRestoreSpec.Salvage(
        others.isEmpty() ? null : String.join(",", others),
        source.salvage().incomplete(),
        source.salvage().prefer());
  }

  /** What the choice of the backup depends on. */
  private static String text(RestoreSource source, BackupLocation target) {
    return String.join(
        " ",
        Stream.of(
                String.join(",", source.backups()),
                source.before(),
                source.clusterId(),
                target.url(),
                target.claimName())
            .filter(Objects::nonNull)
            .toList());
  }

  private StepOutcome choose(RestoreSource source, BackupLocation target) {
    if (!source.backup().equals(RestoreSource.LATEST)) {
      // The cluster records a restore of several salvaged volumes by the lowest id.
      return keep(source.backups().getFirst(), text(source, target));
    }
    Optional<String> missing =
        new LocationCheck(client).missing(cluster.getMetadata().getNamespace(), target);
    if (missing.isPresent()) {
      return failure(missing.get());
    }
    return switch (new LatestBackupJob(client, cluster, target).run()) {
      case JobState.Complete(_, JsonNode result) when result.has("id") -> {
        if (result.has("warning")) {
          events.publish(cluster, Level.WARNING, "NewerBackup", result.path("warning").asText());
        }
        yield keep(result.path("id").asText(), text(source, target));
      }
      case JobState.Stuck(String cause) ->
          failure("the latest backup can't be looked for: " + cause);
      case JobState.Failed(String cause, Set<Integer> exitCodes) ->
          failure(
              exitCodes.contains(AMBIGUOUS)
                  ? cause + " Set restoreFrom.clusterId, backup or before accordingly"
                  : cause);
      default -> waiting("a Job looks for the latest backup");
    };
  }

  private StepOutcome keep(String backup, String source) {
    new JournalWriter(client).initialBackup(record, backup, source);
    return new StepOutcome(
        StepOutcome.Phase.DONE, "BackupChosen", "the cluster begins with backup " + backup);
  }

  private StepOutcome create(KVRestoreSpec wanted) {
    var restore = new KVRestore();
    restore.setMetadata(ObjectNames.owned(cluster, name()));
    restore.setSpec(wanted);
    client.resource(restore).create();
    return waiting("KVRestore %s starts".formatted(name()));
  }

  /** The cluster's record lets the next KVRestore go on where this one has stopped. */
  private StepOutcome follow(KVRestore restore, KVRestoreSpec wanted) {
    Optional<Condition> failed = ended(restore, "Failed");
    boolean isDue =
        failed
            .filter(
                found -> Timestamps.hasPassed(LatestBackupJob.PAUSE, found.getLastTransitionTime()))
            .isPresent();
    Optional<Condition> state = HasConditions.find(restore.getStatus(), "Complete");
    // Its Job doesn't follow the cluster's spec, whose image or resources may be corrected by now.
    boolean isStuck =
        state.filter(found -> found.getReason().equals(KVRestoreStatus.STUCK)).isPresent()
            && Timestamps.hasPassed(STUCK_MAX, restore.getMetadata().getCreationTimestamp());
    if (isDue || isStuck || !restore.getSpec().equals(wanted)) {
      resource().delete();
    }
    String message =
        "KVRestore %s: %s".formatted(name(), state.map(Condition::getMessage).orElse("it starts"));
    return failed.isPresent()
            || state.filter(found -> TROUBLE.contains(found.getReason())).isPresent()
        ? failure(message)
        : waiting(message);
  }

  private static Optional<Condition> ended(KVRestore restore, String type) {
    return HasConditions.find(restore.getStatus(), type)
        .filter(found -> found.getStatus().equals("True"));
  }

  private static StepOutcome waiting(String message) {
    return StepOutcome.waiting(Reason.RESTORING, message);
  }

  private static StepOutcome failure(String message) {
    return StepOutcome.refused(new Step.Refuse(Reason.RESTORE_FAILED, message));
  }

  private String name() {
    return ObjectNames.initialRestore(cluster.getMetadata().getName());
  }

  private Resource<KVRestore> resource() {
    return client
        .resources(KVRestore.class)
        .inNamespace(cluster.getMetadata().getNamespace())
        .withName(name());
  }
}
