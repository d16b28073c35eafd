package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;

/** The state that the operator observed last. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVKeyspaceStatus(
    @JsonPropertyDescription("The generation of the spec that this status is about.")
        Long observedGeneration,
    @JsonPropertyDescription(
            "Ready and Accepted; Warning while the keyspace differs from what the spec suggests.")
        List<Condition> conditions,
    @JsonPropertyDescription(
            "Of the keyspace for which this resource was accepted; it is never reused.")
        String id,
    @JsonPropertyDescription("The number of its shards.") Integer shards,
    @JsonPropertyDescription("Size of all replicas in bytes.") Long bytes,
    @JsonPropertyDescription("The settings in force, also those that the spec doesn't name.")
        Settings settings)
    implements HasConditions {

  /** A keyspace's settings, as a node shows them. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Settings(
      @JsonPropertyDescription("A duration, or none.") String defaultTtl,
      @JsonPropertyDescription("A duration, or none.") String history,
      @JsonPropertyDescription("keys, renewals or values.") String historyKeeps,
      @JsonPropertyDescription("0 for none.") Long quotaBytes,
      @JsonPropertyDescription("Whether nodes log its writes.") Boolean logWrites,
      @JsonPropertyDescription("Whether writes are refused.") Boolean readOnly,
      @JsonPropertyDescription("raft or leaderless.") String mode,
      @JsonPropertyDescription("Its storage engine.") String engine,
      @JsonPropertyDescription("The number of replicas of each shard.")
          Integer replicationFactor) {}
}
