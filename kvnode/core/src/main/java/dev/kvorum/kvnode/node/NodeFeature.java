package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.Map;

/**
 * A part of a node that builds its own components. {@link NodeComponents} calls all in one order.
 */
interface NodeFeature {

  /** For the requests of other nodes. */
  default Map<Handler, RequestHandler> handlers() {
    return Map.of();
  }

  /** On the replicas' thread. */
  default void tick(long now) {}

  /** Called once, when the node belongs to a cluster and has opened its replicas. */
  default void start() {}

  /** Ends its threads, while the replicas still run. */
  default void stop() {}

  /** Releases what it holds of the engines, after the replicas have stopped. */
  default void close() {}
}
