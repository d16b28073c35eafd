package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.Topology;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Which nodes fail together: those with the same setting {@code zone}, and, if the topology says
 * so, those whose machines are in one zone. A node without a zone fails alone.
 */
record FailureDomains(Map<Long, NodeInfo> nodes, Topology topology) {

  /** More than the pairs of 99 nodes, so that no number of machines outweighs a zone. */
  private static final int ZONE_WEIGHT = 5_000;

  /** Grows with the pairs of these nodes in one zone, and then with those on one machine. */
  int crowding(Collection<Long> chosen) {
    int crowding = 0;
    for (long node : chosen) {
      crowding += crowding(node, chosen, node);
    }
    return crowding / 2;
  }

  /** What a node adds to the crowding of some others, one of which is left out. */
  int crowding(long node, Collection<Long> others, long leftOut) {
    NodeInfo one = nodes.get(node);
    if (one == null) {
      return 0;
    }
    String zone = zone(one);
    int crowding = 0;
    for (long id : others) {
      NodeInfo other = id == leftOut ? null : nodes.get(id);
      if (other != null) {
        crowding +=
            (isSame(zone, zone(other)) ? ZONE_WEIGHT : 0)
                + (isSame(one.zone(), other.zone()) ? 1 : 0);
      }
    }
    return crowding;
  }

  private static boolean isSame(String domain, String other) {
    return !domain.isEmpty() && domain.equals(other);
  }

  /** Whether so many voters can be on these nodes that no zone has their majority. */
  boolean canOutliveZone(Collection<Long> candidates, int voters) {
    int beyondMinority =
        zoneSizes(candidates).stream().mapToInt(size -> Math.max(0, size - voters / 2)).sum();
    return candidates.size() - beyondMinority >= voters;
  }

  private String zone(NodeInfo node) {
    return topology.spreadOverZones() ? topology.zoneOf(node).orElse(node.zone()) : node.zone();
  }

  private Collection<Integer> zoneSizes(Collection<Long> chosen) {
    Map<String, Integer> sizes = new HashMap<>();
    for (long id : chosen) {
      NodeInfo node = nodes.get(id);
      if (node != null && !zone(node).isEmpty()) {
        sizes.merge(zone(node), 1, Integer::sum);
      }
    }
    return sizes.values();
  }
}
