package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.route.ForwardHandler;
import dev.kvorum.kvnode.shard.transaction.FenceCleanup;
import dev.kvorum.kvnode.shard.transaction.TransactionCoordinator;
import dev.kvorum.kvnode.shard.transaction.TransactionRecovery;
import java.util.Map;

/** Serves forwarded requests for Raft shards, and transactions across them. */
record RaftRequestFeature(
    Map<Handler, RequestHandler> handlers,
    TransactionCoordinator transactions,
    TransactionRecovery recovery,
    FenceCleanup fences)
    implements NodeFeature {

  static RaftRequestFeature of(NodeServices node) {
    var forwarded =
        new ForwardHandler(
            node.local(),
            node.map(),
            node.dispatcher().reachable(),
            node::servesForwarded,
            node.clock(),
            node.threads());
    return new RaftRequestFeature(
        Map.of(Handler.FORWARDS, node.forwards().counting(forwarded)),
        new TransactionCoordinator(
            node.context(), node.router(), node.platform().heap(), node.dateCheck(), node.runId()),
        new TransactionRecovery(node.context(), node.router(), node.liveness()::isSilent),
        new FenceCleanup(node.context(), node.router(), node.dateCheck()));
  }

  @Override
  public void tick(long now) {
    transactions.tick(now);

    recovery.tick(now);
    fences.tick(now);
  }
}
