package dev.kvorum.operator.reconcile;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.KVClusterStatus.SurvivalView;
import dev.kvorum.operator.model.ZoneSpreading;
import java.util.List;
import java.util.Optional;

/**
 * What the status says about zones. The verdict is the cluster's own, by where its replicas are
 * now: the spec only asks for zones, and volumes may keep pods elsewhere.
 */
final class ZoneStatus {
  /** With fewer, one has a majority of each shard. */
  private static final int ZONES_MIN = 3;

  private ZoneStatus() {}

  /** Empty without the coordinator, which knows who answers. */
  static Optional<SurvivalView> survives(KVClusterSpec spec, ClusterInfo cluster) {
    return cluster
        .survives()
        .filter(_ -> cluster.conductorHeard())
        .map(
            survival ->
                new SurvivalView(
                    survival.failure(),
                    survival.limit().isEmpty()
                        ? null
                        : survival.limit()
                            + (survival.failure().equals("machine") ? advice(spec, cluster) : "")));
  }

  static Optional<String> zoneOf(String node, ClusterInfo cluster) {
    return cluster
        .node(node)
        .flatMap(found -> cluster.topology().map(known -> known.machines().get(found.zone())))
        .filter(zone -> !zone.isEmpty());
  }

  private static String advice(KVClusterSpec spec, ClusterInfo cluster) {
    if (!ZoneSpreading.isOn(spec)) {
      return "; spec.topologySpread.zones isn't true";
    }
    List<String> zones =
        cluster.nodes().stream()
            .filter(node -> !node.isDead() && !node.isDraining())
            .flatMap(node -> zoneOf(node.id(), cluster).stream())
            .distinct()
            .sorted()
            .toList();
    return zones.isEmpty() || zones.size() >= ZONES_MIN
        ? ""
        : "; it takes three zones, and pods run only in %s, where their volumes may keep them"
            .formatted(String.join(" and ", zones));
  }
}
