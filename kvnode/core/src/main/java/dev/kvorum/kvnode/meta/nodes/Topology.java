package dev.kvorum.kvnode.meta.nodes;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The zones of machines, for nodes whose setting {@code zone} names their machine, as on
 * Kubernetes.
 *
 * @param machines the zone of each, or "" for one that is in none
 * @param spreadOverZones whether replicas are placed by these zones first, or only by machines
 */
public record Topology(Map<String, String> machines, boolean spreadOverZones) {

  public static final Topology NONE = new Topology(Map.of(), false);

  public static final int MACHINES_MAX = 256;

  public Topology {
    machines = Collections.unmodifiableMap(new TreeMap<>(machines));
  }

  /** The zone of a node's machine; empty if that is unknown, or in none. */
  public Optional<String> zoneOf(NodeInfo node) {
    return Optional.ofNullable(machines.get(node.zone())).filter(zone -> !zone.isEmpty());
  }

  /** Whether replicas are to be placed by zones, and the node's machine is not listed. */
  public boolean lacksMachineOf(NodeInfo node) {
    return spreadOverZones && !machines.isEmpty() && !machines.containsKey(node.zone());
  }
}
