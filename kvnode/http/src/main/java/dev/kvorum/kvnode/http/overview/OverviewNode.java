package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A node of the map, and what is known of it now.
 *
 * @param version the last one heard, as is {@code level}
 * @param status empty if it is silent
 * @param silentMillis empty unless it is silent, and some node has heard it before
 * @param health empty unless it answers the pings of this node
 */
record OverviewNode(
    NodeInfo info,
    String name,
    State state,
    Optional<String> version,
    OptionalInt level,
    Optional<NodeOverview.Status> status,
    long uptimeMillis,
    OptionalLong silentMillis,
    Optional<NodeHealth> health) {

  enum State {
    READY,
    STARTING,
    WARMING_UP,
    UNHEALTHY,
    STOPPING,
    SILENT;

    static State of(NodeControl.Phase phase) {
      return switch (phase) {
        case READY -> READY;
        case WAITING_TO_JOIN, STARTING -> STARTING;
        case WARMING_UP -> WARMING_UP;
        case UNHEALTHY -> UNHEALTHY;
        case DRAINING -> STOPPING;
      };
    }
  }

  long id() {
    return info.id();
  }

  boolean isSilent() {
    return state == State.SILENT;
  }

  /** Empty if the node is silent. */
  Optional<TimeStatus> time() {
    return status.flatMap(told -> told.time().stream().findFirst());
  }

  /** Whether this node has answered, and doesn't report the other one as silent. */
  boolean hears(long other) {
    return status.filter(told -> !told.silentMillis().containsKey(other)).isPresent();
  }

  NodeHealth healthOrSound() {
    return health.orElse(NodeHealth.SOUND);
  }

  Optional<NodeOverview.Replica> replica(long shard) {
    return status.map(told -> told.replicas().get(shard));
  }
}
