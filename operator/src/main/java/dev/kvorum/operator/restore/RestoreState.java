package dev.kvorum.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVRestore;
import dev.kvorum.operator.api.KVRestoreSpec.Replacement;
import dev.kvorum.operator.api.KVRestoreStatus;
import dev.kvorum.operator.api.KVRestoreStatus.KeyspaceProgress;
import dev.kvorum.operator.reconcile.ConditionMetadata;
import dev.kvorum.operator.reconcile.ResourceProblems;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The observed state of a restore.
 *
 * @param reason of all conditions, a word
 * @param record the cluster's; without one, the progress in the status stays as it is
 * @param replace what a refused restore would have to name
 * @param result the termination message of a Job that has succeeded, or a missing node
 */
record RestoreState(
    RestorePhase phase,
    String reason,
    String message,
    Optional<RestoreInfo> record,
    Optional<Replacement> replace,
    JsonNode result) {

  static final String KEYSPACE_LEFT_OUT = "KeyspaceLeftOut";
  static final String FEWER_REPLICAS = "FewerReplicas";

  RestoreState(RestorePhase phase, String reason, String message) {
    this(phase, reason, message, Optional.empty(), Optional.empty(), MissingNode.getInstance());
  }

  static RestoreState waiting(String reason, String message) {
    return new RestoreState(RestorePhase.WAITING, reason, message);
  }

  static RestoreState running(String reason, String message) {
    return new RestoreState(RestorePhase.RUNNING, reason, message);
  }

  static RestoreState starting(KVRestore restore) {
    return running("Starting", "Job %s starts".formatted(RestoreJob.name(restore)));
  }

  RestoreState with(Optional<RestoreInfo> known) {
    return new RestoreState(phase, reason, message, known, replace, result);
  }

  RestoreState withResult(JsonNode json) {
    String warnings =
        texts(json, "warnings").map(text -> ". Warning: " + text).collect(Collectors.joining());
    return new RestoreState(phase, reason, message + warnings, record, replace, json);
  }

  private static Stream<String> texts(JsonNode json, String member) {
    return json.path(member).valueStream().map(JsonNode::asText);
  }

  boolean isWarning() {
    return phase.isFailure()
        || result.has("warnings")
        || reason.equals(KEYSPACE_LEFT_OUT)
        || reason.equals(FEWER_REPLICAS)
        || reason.equals(ResourceProblems.INVALID_SPEC)
        || reason.equals(ResourceProblems.RECONCILE_FAILED)
        || reason.equals(KVRestoreStatus.STUCK)
        || reason.equals(KVRestoreStatus.RETRYING);
  }

  /** Whether the resource's status doesn't say this yet. A wait's message may change often. */
  boolean isNewTo(KVRestore restore) {
    return HasConditions.find(restore.getStatus(), "Complete")
        .filter(
            each ->
                each.getReason().equals(reason)
                    && (!isWarning() || each.getMessage().equals(message)))
        .isEmpty();
  }

  KVRestoreStatus asStatusOf(KVRestore restore, Instant now) {
    Optional<KVRestoreStatus> before = Optional.ofNullable(restore.getStatus());
    long generation = restore.getMetadata().getGeneration();
    var metadata =
        new ConditionMetadata(
            generation, before.map(KVRestoreStatus::conditions).orElse(List.of()), now);
    Optional<List<KeyspaceProgress>> keyspaces =
        record.map(RestoreState::progress).or(() -> before.map(KVRestoreStatus::keyspaces));
    // Keyspaces without increments come from an older point. Ids begin with their time.
    Optional<String> point = texts(result, "backups").max(Comparator.naturalOrder());
    return new KVRestoreStatus(
        generation,
        phase.text(),
        List.of(
            metadata.condition("Complete", phase == RestorePhase.COMPLETED, reason, message),
            metadata.condition("Failed", phase.isFailure(), reason, message),
            // Helm, Flux and other users of kstatus go by these.
            metadata.condition("Ready", phase == RestorePhase.COMPLETED, reason, message),
            metadata.condition("Reconciling", !phase.hasEnded(), reason, message),
            metadata.condition("Stalled", phase.isFailure(), reason, message)),
        Optional.ofNullable(restore.getSpec().backup()).or(() -> point).orElse(null),
        phase == RestorePhase.RUNNING
            ? RestoreJob.name(restore)
            : before.map(KVRestoreStatus::jobName).orElse(null),
        keyspaces.map(RestoreState::keyspacesRestored).orElse(null),
        keyspaces.map(RestoreState::keysLoaded).orElse(null),
        keyspaces.orElse(null),
        replace.orElse(null),
        PrefixRestore.keys(result).orElse(null),
        result.has("warnings") ? texts(result, "warnings").toList() : null);
  }

  private static List<KeyspaceProgress> progress(RestoreInfo record) {
    return record.keyspaces().stream()
        .map(
            each -> new KeyspaceProgress(each.name(), each.phase(), each.rows(), each.rowsLoaded()))
        .toList();
  }

  private static String keyspacesRestored(List<KeyspaceProgress> all) {
    return all.stream().filter(each -> each.phase().equals("restored")).count() + "/" + all.size();
  }

  private static String keysLoaded(List<KeyspaceProgress> all) {
    return all.stream().mapToLong(KeyspaceProgress::keysLoaded).sum()
        + "/"
        + all.stream().mapToLong(KeyspaceProgress::keys).sum();
  }
}
