package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.model.annotation.LabelSelector;
import io.fabric8.kubernetes.model.annotation.StatusReplicas;
import java.util.List;

/**
 * The state that the operator observed last. It is for users and for {@code kubectl wait}; the
 * operator never bases a decision on it.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KVClusterStatus(
    Long observedGeneration,
    @JsonPropertyDescription(
            "Ready, Progressing, Degraded, Accepted, DisruptionAllowed, ReplicasEqual, Secured, with TLS CertificatesValid, and with backups BackedUp.")
        List<Condition> conditions,
    @JsonPropertyDescription("Pods that are there.") @StatusReplicas Integer replicas,
    @JsonPropertyDescription("For the scale subresource: which pods are the cluster's.")
        @LabelSelector
        String selector,
    String clusterId,
    @JsonPropertyDescription("Nodes that serve, of those that are wanted: 3/3.") String nodesReady,
    Integer shardCount,
    @JsonPropertyDescription("How many shards each node leads, in the order of the nodes: 2/1/1.")
        String leaderSpread,
    @JsonPropertyDescription(
            "What may fail now while every shard goes on. Nodes report it from 0.3.0 on.")
        SurvivalView survives,
    @JsonPropertyDescription("Of the nodes; more than one while an image is rolled out.")
        String version,
    @JsonPropertyDescription(
            "The least that spec.storage.size may be: volumes can't shrink, but a growth that"
                + " hasn't happened yet may be taken back.")
        @Size(max = 32)
        String minStorageSize,
    @JsonPropertyDescription("Only with spec.backup.") BackupStatus backup,
    List<NodeView> nodes,
    List<ShardView> shards,
    @JsonPropertyDescription("The current or the last operation.") OperationView operation)
    implements HasConditions {

  /**
   * A node.
   *
   * @param state by the cluster: member, draining or dead; otherwise by the node itself:
   *     waiting-to-join
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record NodeView(
      String name,
      Integer ordinal,
      @JsonPropertyDescription("Of its Kubernetes node.") String zone,
      String id,
      String state,
      Boolean reachable,
      Integer replicas,
      Integer leaders,
      String version,
      @JsonPropertyDescription("The reason why its pod doesn't run, as Kubernetes reports it.")
          String trouble) {}

  /** The largest single failure after which every shard keeps a majority. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record SurvivalView(
      @JsonPropertyDescription("nothing, node, machine or zone.") String failure,
      @JsonPropertyDescription("Why the cluster survives no more.") String limit) {}

  /** A shard; leader and replicas are pods' names. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record ShardView(
      String id, String keyspace, String phase, String leader, List<String> replicas, Long lag) {}

  /** A step of the operator, and what the cluster says of its own part of it. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record OperationView(
      String step,
      @JsonPropertyDescription("Idle, Done, Waiting, Refused or Failed.") String phase,
      String because,
      String since,
      @JsonPropertyDescription("The cluster's own operations that run, and how far they are.")
          List<String> running,
      ReceiptView receipt) {}

  /** How the cluster's last operation affected clients, by the nodes' own count. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record ReceiptView(
      String operation, Long requests, Long failed, Long longestPauseMillis, Long bytesMoved) {}
}
