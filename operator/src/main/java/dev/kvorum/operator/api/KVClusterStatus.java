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
    @JsonPropertyDescription("The generation of the spec that this status is about.")
        Long observedGeneration,
    @JsonPropertyDescription(
            "Ready, Progressing, Degraded, Accepted, Reconciling, DisruptionAllowed, ReplicasEqual, Secured, with TLS CertificatesValid, with backups BackedUp, and Warning while the nodes have one.")
        List<Condition> conditions,
    @JsonPropertyDescription("Pods that are there.") @StatusReplicas Integer replicas,
    @JsonPropertyDescription("For the scale subresource: which pods are the cluster's.")
        @LabelSelector
        String selector,
    @JsonPropertyDescription("The id that the nodes have chosen when they formed the cluster.")
        String clusterId,
    @JsonPropertyDescription("Nodes that serve, of those that are wanted: 3/3.") String nodesReady,
    @JsonPropertyDescription("The number of shards of the keyspace default.") Integer shardCount,
    @JsonPropertyDescription("How many shards each node leads, in the order of the nodes: 2/1/1.")
        String leaderSpread,
    @JsonPropertyDescription("What may fail now while every shard goes on.") SurvivalView survives,
    @JsonPropertyDescription("Of the nodes; more than one while an image is rolled out.")
        String version,
    @JsonPropertyDescription(
            "The least that spec.storage.size may be: volumes can't shrink, but a growth that"
                + " hasn't happened yet may be taken back.")
        @Size(max = 32)
        String minStorageSize,
    @JsonPropertyDescription("Only with spec.backup.") BackupStatus backup,
    @JsonPropertyDescription("The id of the backup that spec.restoreFrom has chosen.")
        String initialBackup,
    @JsonPropertyDescription(
            "The claims that have lost their data: their nodes run, and report an empty disk. Every other claim may have data.")
        List<String> emptyClaims,
    @JsonPropertyDescription("One entry for each node.") List<NodeView> nodes,
    @JsonPropertyDescription("The shards and their replicas.") List<ShardView> shards,
    @JsonPropertyDescription("The current or the last operation.") OperationView operation)
    implements HasConditions {

  /**
   * A node.
   *
   * @param state by the cluster: member, draining, joining, restarting or dead; otherwise by the
   *     node itself: waiting-to-join
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record NodeView(
      @JsonPropertyDescription("Of its pod.") String name,
      @JsonPropertyDescription("Of its pod in the StatefulSet.") Integer ordinal,
      @JsonPropertyDescription("Of its Kubernetes node.") String zone,
      @JsonPropertyDescription("The id on its volume.") String id,
      @JsonPropertyDescription("What the cluster or the node says of it.") String state,
      @JsonPropertyDescription("Whether the cluster reaches it.") Boolean reachable,
      @JsonPropertyDescription("How many replicas it has.") Integer replicas,
      @JsonPropertyDescription("How many shards it leads.") Integer leaders,
      @JsonPropertyDescription("The version of Kvorum that it runs.") String version,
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
      @JsonPropertyDescription("As in kv shards.") String id,
      @JsonPropertyDescription("Whose keys it has.") String keyspace,
      @JsonPropertyDescription("Whether it serves, or is being created, split or merged.")
          String phase,
      @JsonPropertyDescription("The pod that leads it.") String leader,
      @JsonPropertyDescription("The pods that have a replica of it.") List<String> replicas,
      @JsonPropertyDescription("The log entries that its slowest replica lacks.") Long lag) {}

  /** A step of the operator, and what the cluster says of its own part of it. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record OperationView(
      @JsonPropertyDescription("What the operator does or waits for.") String step,
      @JsonPropertyDescription("Idle, Done, Waiting, Refused or Failed.") String phase,
      @JsonPropertyDescription("Why it takes this step.") String because,
      @JsonPropertyDescription("When the step began.") String since,
      @JsonPropertyDescription("The cluster's own operations that run, and how far they are.")
          List<String> running,
      @JsonPropertyDescription("How the cluster's last operation affected clients.")
          ReceiptView receipt) {}

  /** How the cluster's last operation affected clients, by the nodes' own count. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record ReceiptView(
      @JsonPropertyDescription("What was done.") String operation,
      @JsonPropertyDescription("Of clients meanwhile.") Long requests,
      @JsonPropertyDescription("How many of them failed.") Long failed,
      @JsonPropertyDescription("The longest time that a request was retried for.")
          Long longestPauseMillis,
      @JsonPropertyDescription("Copied between replicas.") Long bytesMoved) {}
}
