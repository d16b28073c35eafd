package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.compare.ComparisonCoordinator;
import dev.kvorum.kvnode.compare.ComparisonHandler;
import dev.kvorum.kvnode.compare.ComparisonSender;
import dev.kvorum.kvnode.compare.ComparisonView;
import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import java.util.Map;

/** Compares the replicas of Raft shards. */
record ComparisonFeature(
    Map<Handler, RequestHandler> handlers, ComparisonView view, ComparisonCoordinator coordinator)
    implements NodeFeature {

  static ComparisonFeature of(NodeServices node) {
    var view = new ComparisonView(node.clock(), node.threads());
    var handler = new ComparisonHandler(node.readHost(), view);
    var sender = new ComparisonSender(node.context(), node.deadlines(), handler);
    var tools =
        new ComparisonCoordinator.Tools(sender, node.router(), node.events(), node.threads());
    return new ComparisonFeature(
        Map.of(Handler.COMPARISONS, handler),
        view,
        new ComparisonCoordinator(node.context(), node.options().comparisons(), tools));
  }

  @Override
  public void tick(long now) {
    view.tick(now);
    coordinator.tick(now);
  }

  @Override
  public void stop() {
    coordinator.stop();
  }

  @Override
  public void close() {
    view.close();
  }
}
