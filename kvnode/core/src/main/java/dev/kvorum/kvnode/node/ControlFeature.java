package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.control.ClusterRequestHandler;
import dev.kvorum.kvnode.control.ControlLoop;
import dev.kvorum.kvnode.control.FeatureLevelUpgrade;
import dev.kvorum.kvnode.control.JoinQueue;
import dev.kvorum.kvnode.control.NameRegistration;
import dev.kvorum.kvnode.control.NodeReporter;
import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.route.LocalMeta;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.NodeRegistration;
import java.util.Map;
import java.util.Optional;

/**
 * Registers this node in meta, reports to the coordinator, and is the coordinator while it leads
 * meta.
 */
final class ControlFeature implements NodeFeature {

  private final NodeServices node;
  private final ClusterRequestHandler handler;
  private final FeatureLevelUpgrade levels;
  private final ControlLoop loop;
  private final NameRegistration naming;
  private volatile Optional<NodeRegistration> registration = Optional.empty();
  private volatile boolean stopping;

  ControlFeature(
      NodeServices node,
      NodeReporter reporter,
      JoinQueue joinQueue,
      DiskFeature disk,
      Contradictions contradictions) {
    this.node = node;
    NodeContext context = node.context();
    handler =
        new ClusterRequestHandler(
            node.local(),
            node.map(),
            reporter,
            node.pressure(),
            node.clock(),
            node.peers().runningTimes(),
            joinQueue,
            disk::prepareLevel);
    var tools =
        new FeatureLevelUpgrade.Tools(
            disk::prepareLevel,
            disk::isFoundedByThisBuild,
            disk::recordBuildOfPeer,
            node.router()::change,
            node.deadlines(),
            node.threads());
    levels =
        new FeatureLevelUpgrade(
            context, node.peers(), tools, node.options().finishUpgradeAfter(), node.self().boot());
    loop =
        new ControlLoop(
            context, reporter, joinQueue, levels, node.options().balancer(), contradictions);
    naming = new NameRegistration(context, node.platform().name(), node.router(), node.threads());
  }

  FeatureLevelUpgrade levels() {
    return levels;
  }

  @Override
  public Map<Handler, RequestHandler> handlers() {
    return Map.of(Handler.CLUSTER, handler);
  }

  @Override
  public void tick(long now) {
    loop.tick(now);
    naming.tick(now);
  }

  @Override
  public void start() {
    var meta = new LocalMeta(node.map(), node.local());
    var begun =
        new NodeRegistration(
            node.platform().boot(), node.map(), node.router(), meta::isFormed, node.clock());
    registration = Optional.of(begun);
    if (stopping) {
      begun.stop();
    }
    node.platform().start("registration", begun);
  }

  @Override
  public void stop() {
    stopping = true;
    registration.ifPresent(NodeRegistration::stop);
  }
}
