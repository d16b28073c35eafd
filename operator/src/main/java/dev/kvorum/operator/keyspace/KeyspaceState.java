package dev.kvorum.operator.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.reconcile.ConditionMetadata;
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
 * @param keyspace as a node shows it; missing if none did
 */
record KeyspaceState(
    boolean isAccepted, boolean isReady, String reason, String message, JsonNode keyspace) {
  static final String NAME_TAKEN = "NameTaken";
  private static final String CHANGING = "Changing";

  static KeyspaceState refused(String reason, String message) {
    return new KeyspaceState(false, false, reason, message, MissingNode.getInstance());
  }

  static KeyspaceState waiting(String reason, String message) {
    return new KeyspaceState(true, false, reason, message, MissingNode.getInstance());
  }

  static KeyspaceState of(AdminResponse response) {
    if (!response.isSuccess()) {
      return response.isRefusal()
          ? refused("Refused", response.why())
          : waiting("NotServed", response.why());
    }
    String phase = response.body().path("phase").asText("changing");
    return new KeyspaceState(
        true,
        phase.equals("active"),
        phase.equals("active") ? "Active" : CHANGING,
        "the keyspace is " + phase,
        response.body());
  }

  /** A refusal, or the start of a reshard, doesn't show the keyspace: the read before it does. */
  KeyspaceState orAsIn(AdminResponse read) {
    return settings().isEmpty() && read.isSuccess()
        ? new KeyspaceState(isAccepted, isReady, reason, message, read.body())
        : this;
  }

  /**
   * The keyspace's id, if a node has confirmed that it has the spec's settings or will get them.
   */
  Optional<String> acceptedId() {
    return Optional.ofNullable(keyspace.path("id").textValue())
        .filter(_ -> isReady || reason.equals(CHANGING));
  }

  Optional<KVKeyspaceStatus.Settings> settings() {
    if (!keyspace.has("engine")) {
      return Optional.empty();
    }
    return Optional.of(
        new KVKeyspaceStatus.Settings(
            duration(DesiredKeyspace.TTL),
            duration(DesiredKeyspace.HISTORY),
            keyspace.path(DesiredKeyspace.QUOTA).asLong(),
            keyspace.path("mode").textValue(),
            keyspace.path("engine").textValue(),
            keyspace.path("replicationFactor").asInt()));
  }

  private String duration(String setting) {
    String text = keyspace.path(setting).asText("0s");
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
        keyspace.has("shards") ? keyspace.path("shards").asInt() : null,
        keyspace.has("bytes") ? keyspace.path("bytes").asLong() : null,
        settings().orElse(null));
  }
}
