package dev.kvorum.operator.keyspace;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.HasConditions;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.observe.KeyspacePhases;
import dev.kvorum.operator.reconcile.ConditionMetadata;
import dev.kvorum.operator.reconcile.ResourceProblems;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The observed state of a keyspace.
 *
 * @param isAccepted whether the spec can be carried out
 * @param isReady whether the keyspace serves with these settings
 * @param reason of both conditions, a word
 * @param keyspace as a node shows it; empty if none did
 */
record KeyspaceState(
    boolean isAccepted,
    boolean isReady,
    String reason,
    String message,
    Optional<KeyspaceInfo> keyspace) {
  static final String NAME_TAKEN = "NameTaken";
  private static final String CHANGING = "Changing";
  private static final String RETIRED = "Retired";
  private static final String STANDBY = "Standby";
  private static final String STANDBY_DELETED = "StandbyDeleted";

  static KeyspaceState refused(String reason, String message) {
    return new KeyspaceState(false, false, reason, message, Optional.empty());
  }

  static KeyspaceState waiting(String reason, String message) {
    return new KeyspaceState(true, false, reason, message, Optional.empty());
  }

  /** The state after an exception, which doesn't make a refused resource accepted. */
  static KeyspaceState failed(KVKeyspace resource, String why) {
    return HasConditions.refusal(resource.getStatus()).isPresent()
        ? refused(ResourceProblems.RECONCILE_FAILED, why)
        : waiting(ResourceProblems.RECONCILE_FAILED, why);
  }

  /** The state of a keyspace that is handing its work to a standby, or has done so. */
  static Optional<KeyspaceState> handedOver(KeyspaceInfo keyspace) {
    if (KeyspacePhases.isRetired(keyspace)) {
      String why =
          "the keyspace is retired, so that a standby can serve in its place: the spec applies again when a standby of this cluster is promoted";
      return Optional.of(new KeyspaceState(true, false, RETIRED, why, Optional.of(keyspace)));
    }
    String why = "the keyspace's writes pause for a switch to a standby";
    return KeyspacePhases.isSwitching(keyspace)
        ? Optional.of(new KeyspaceState(true, false, "Switching", why, Optional.of(keyspace)))
        : Optional.empty();
  }

  static KeyspaceState reserved(KeyspaceInfo standby) {
    return waiting(
        STANDBY,
        "standby %s is to get the keyspace's name: the spec applies when it is promoted"
            .formatted(standby.id()));
  }

  /** An empty keyspace in place of a deleted standby would serve beside that standby's source. */
  static Optional<KeyspaceState> afterStandby(KVKeyspace resource) {
    return HasConditions.find(resource.getStatus(), "Ready")
        .filter(
            ready -> ready.getReason().equals(STANDBY) || ready.getReason().equals(STANDBY_DELETED))
        .map(
            _ ->
                waiting(
                    STANDBY_DELETED,
                    "the standby of this name was deleted, and its source may still serve: to make an empty keyspace here, delete this resource and apply it again"));
  }

  static KeyspaceState of(AdminResponse<KeyspaceInfo> response) {
    if (!response.isSuccess()) {
      return response.isRefusal()
          ? refused("Refused", response.why())
          : waiting("NotServed", response.why());
    }
    Optional<KeyspaceInfo> keyspace = keyspaceIn(response);
    String phase =
        keyspace.map(KeyspaceInfo::phase).filter(text -> !text.isEmpty()).orElse("changing");
    if (phase.equals("active") && keyspace.orElseThrow().replicationPending() > 0) {
      KeyspaceInfo shown = keyspace.orElseThrow();
      String progress =
          "shards that have yet to follow replicationFactor %d: %d of %d"
              .formatted(shown.replicationFactor(), shown.replicationPending(), shown.shards());
      return new KeyspaceState(true, false, CHANGING, progress, keyspace);
    }
    return new KeyspaceState(
        true,
        phase.equals("active"),
        phase.equals("active") ? "Active" : CHANGING,
        "the keyspace is " + phase,
        keyspace);
  }

  private static Optional<KeyspaceInfo> keyspaceIn(AdminResponse<KeyspaceInfo> success) {
    return Optional.of(success.value()).filter(shown -> !shown.engine().isEmpty());
  }

  /** Whether the state may stay for days, so that the operator looks at it less often. */
  boolean isLasting() {
    return isReady || !isAccepted || reason.equals(RETIRED) || reason.equals(STANDBY);
  }

  /** A refusal, or the start of a reshard, doesn't show the keyspace: the read before it does. */
  KeyspaceState orAsIn(AdminResponse<KeyspaceInfo> read) {
    return keyspace.isEmpty() && read.isSuccess()
        ? new KeyspaceState(isAccepted, isReady, reason, message, keyspaceIn(read))
        : this;
  }

  /**
   * The keyspace's id, if a node has confirmed that it has the spec's settings or will get them.
   */
  Optional<String> acceptedId() {
    return keyspace
        .map(KeyspaceInfo::id)
        .filter(id -> !id.isEmpty())
        .filter(_ -> isReady || reason.equals(CHANGING));
  }

  Optional<KVKeyspaceStatus.Settings> settings() {
    return keyspace.map(
        shown ->
            new KVKeyspaceStatus.Settings(
                duration(shown.defaultTtl()),
                duration(shown.history()),
                shown.historyKeeps(),
                shown.quotaBytes(),
                shown.logWrites(),
                shown.readOnly(),
                shown.mode().orElse(null),
                shown.engine(),
                shown.replicationFactor()));
  }

  private static String duration(String text) {
    return text.equals("0s") ? "none" : text;
  }

  KVKeyspaceStatus asStatusOf(KVKeyspace resource, List<KeyspaceWarning> warnings) {
    RecordedStatus recorded = RecordedStatus.of(resource);
    long generation = resource.getMetadata().getGeneration();
    var metadata = new ConditionMetadata(generation, recorded.conditions(), Instant.now());
    List<Condition> conditions = new ArrayList<>();
    conditions.add(metadata.condition(RecordedStatus.ACCEPTED, isAccepted, reason, message));
    conditions.add(metadata.condition("Ready", isReady, reason, message));
    if (!warnings.isEmpty()) {
      String all =
          warnings.stream().map(KeyspaceWarning::message).collect(Collectors.joining("; "));
      conditions.add(
          metadata.condition(RecordedStatus.WARNING, true, warnings.getFirst().reason(), all));
    }
    return new KVKeyspaceStatus(
        generation,
        conditions,
        reason.equals(NAME_TAKEN) ? null : acceptedId().or(recorded::id).orElse(null),
        keyspace.map(KeyspaceInfo::shards).orElse(null),
        keyspace.flatMap(KeyspaceInfo::bytes).orElse(null),
        settings().orElse(null));
  }
}
