package dev.kvorum.operator.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kvorum.operator.api.KVKeyspace;
import dev.kvorum.operator.api.KVKeyspaceStatus;
import dev.kvorum.operator.observe.AdminResponse;
import dev.kvorum.operator.reconcile.ConditionMetadata;
import dev.kvorum.operator.reconcile.StatusPatch;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
        phase.equals("active") ? "Active" : "Changing",
        "the keyspace is " + phase,
        response.body());
  }

  /** A patch with the status alone, for server-side apply. */
  KVKeyspace asStatusOf(KVKeyspace resource) {
    var metadata =
        new ConditionMetadata(
            resource.getMetadata().getGeneration(), conditions(resource), Instant.now());
    return StatusPatch.of(
        resource,
        KVKeyspace::new,
        new KVKeyspaceStatus(
            resource.getMetadata().getGeneration(),
            List.of(
                metadata.condition("Accepted", isAccepted, reason, message),
                metadata.condition("Ready", isReady, reason, message)),
            keyspace.has("id") ? keyspace.path("id").asText() : null,
            keyspace.has("shards") ? keyspace.path("shards").asInt() : null,
            keyspace.has("bytes") ? keyspace.path("bytes").asLong() : null));
  }

  private static List<Condition> conditions(KVKeyspace resource) {
    return Optional.ofNullable(resource.getStatus())
        .map(KVKeyspaceStatus::conditions)
        .orElse(List.of());
  }
}
