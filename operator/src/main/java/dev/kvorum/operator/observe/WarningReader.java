package dev.kvorum.operator.observe;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.WarningList;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Asks a node for the warnings of {@code kv status}, and remembers since when each cluster has had
 * them. Thread-safe.
 */
final class WarningReader {
  private static final Logger LOG = System.getLogger(WarningReader.class.getName());

  /** After a longer gap the cluster may be deleted, or its warnings may have ended meanwhile. */
  private static final Duration GAP_MAX = Duration.ofMinutes(2);

  private final NodeAdminClient admin;
  private final LongSupplier nanos;
  private final Map<String, Reading> lastByCluster = new ConcurrentHashMap<>();

  /**
   * @param sinceNanos by the name of the warning
   */
  private record Reading(long atNanos, Map<String, Long> sinceNanos) {}

  WarningReader(NodeAdminClient admin, LongSupplier nanos) {
    this.admin = admin;
    this.nanos = nanos;
  }

  /**
   * Returns the warnings, the worst first, or nothing if the node doesn't answer.
   *
   * @param cluster as that node has reported it
   */
  Optional<List<NodeWarning>> read(AdminEndpoint node, ClusterInfo cluster) {
    try {
      AdminResponse<WarningList> answer =
          admin.send(node, AdminRoutes.OVERVIEW.of().withParameter("since", "now"));
      if (!answer.isSuccess()) {
        throw new IOException(answer.why());
      }
      return Optional.of(withAges(answer.value().warnings(), cluster));
    } catch (IOException e) {
      LOG.log(
          Level.INFO, "the warnings of {0} can''t be read: {1}", node.address(), e.getMessage());
      return Optional.empty();
    }
  }

  /** Leaves out the severity {@code info}, which says that nothing is wrong. */
  List<NodeWarning> withAges(List<WarningList.Warning> reported, ClusterInfo cluster) {
    long now = nanos.getAsLong();
    lastByCluster.values().removeIf(last -> now - last.atNanos() > GAP_MAX.toNanos());
    Map<String, Long> before =
        Optional.ofNullable(lastByCluster.get(cluster.clusterId()))
            .map(Reading::sinceNanos)
            .orElse(Map.of());
    List<WarningList.Warning> warnings =
        reported.stream().filter(each -> !each.severity().equals("info")).toList();
    Map<String, Long> since = new HashMap<>();
    warnings.forEach(each -> since.put(each.name(), before.getOrDefault(each.name(), now)));
    lastByCluster.put(cluster.clusterId(), new Reading(now, since));
    Set<String> dropped = shardsOfDroppedKeyspaces(cluster);
    return warnings.stream()
        .map(
            each ->
                new NodeWarning(
                    each,
                    Duration.ofNanos(now - since.getOrDefault(each.name(), now)),
                    !each.shards().isEmpty() && dropped.containsAll(each.shards())))
        .toList();
  }

  private static Set<String> shardsOfDroppedKeyspaces(ClusterInfo cluster) {
    return cluster.shards().stream()
        .filter(
            shard ->
                cluster
                    .keyspace(shard.keyspace())
                    .filter(keyspace -> keyspace.phase().equals("dropped"))
                    .isPresent())
        .map(ClusterInfo.Shard::id)
        .collect(Collectors.toSet());
  }
}
