package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The condition {@code ReplicasEqual}: the cluster's verdict on its replicas. No step reads it. */
final class ComparisonCondition {
  private static final String TYPE = "ReplicasEqual";
  private static final String NOT_COMPARED = "NotCompared";
  private static final int NAMED_MAX = 10;

  private ComparisonCondition() {}

  /**
   * @param name of the cluster, the prefix of its pods' names
   */
  static Condition of(String name, Optional<ClusterInfo> cluster, ConditionMetadata metadata) {
    if (cluster.isEmpty()) {
      return metadata.unknown(TYPE, NOT_COMPARED, "no node reports the cluster's state");
    }
    Optional<ComparisonInfo> comparison = cluster.get().comparison();
    if (comparison.filter(ComparisonInfo::isEqual).isPresent()) {
      return metadata.condition(TYPE, true, "Equal", "all replicas have the same data");
    }
    String reason =
        comparison.flatMap(ComparisonInfo::reason).orElse("the nodes report no comparison");
    return comparison.filter(ComparisonInfo::isDifferent).isPresent()
        ? metadata.condition(
            TYPE, false, "Different", reason + ": " + suspects(name, cluster.get()))
        : metadata.unknown(TYPE, NOT_COMPARED, reason);
  }

  private static String suspects(String name, ClusterInfo cluster) {
    List<String> suspects = new ArrayList<>();
    for (ClusterInfo.Shard shard : cluster.shards()) {
      shard.replicas().stream()
          .filter(replica -> replica.suspect().orElse(false))
          .flatMap(replica -> cluster.node(replica.node()).stream())
          .map(
              node -> "shard %s on %s".formatted(shard.id(), ObjectNames.pod(name, node.ordinal())))
          .forEach(suspects::add);
    }
    return suspects.stream().limit(NAMED_MAX).collect(Collectors.joining(", "))
        + (suspects.size() > NAMED_MAX ? ", …" : "");
  }
}
