package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.leaderless.CoordinatorContext;
import dev.kvorum.kvnode.shard.leaderless.JournalFollower;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.leaderless.ReplicaService;
import dev.kvorum.kvnode.shard.leaderless.Sweeper;
import dev.kvorum.kvnode.shard.leaderless.VersionClock;
import java.util.Map;

/** Serves leaderless keyspaces, and keeps their replicas equal. */
final class LeaderlessFeature implements NodeFeature {

  private final NodeServices node;
  private final VersionClock versions;
  private final ReplicaService replicas;
  private final LeaderlessStore store;
  private final JournalFollower journals;
  private final Sweeper sweeper;
  private boolean hasThreads;

  LeaderlessFeature(NodeServices node, VersionClock versions) {
    this.node = node;
    this.versions = versions;
    var host =
        new ReplicaService.Host(
            node.local(),
            node.clock(),
            node.log()::hasRoom,
            node.platform().readLimit(),
            node.threads(),
            node::servesForwarded);
    replicas = new ReplicaService(host, versions);
    var context =
        new CoordinatorContext(
            node.context(), node.deadlines(), replicas, versions, node.meter().movedBytes());
    store = new LeaderlessStore(context, node.router(), node.threads());
    journals = new JournalFollower(context, node.dispatcher());
    sweeper = new Sweeper(context, journals, node.options().sweepInterval());
  }

  LeaderlessStore store() {
    return store;
  }

  @Override
  public Map<Handler, RequestHandler> handlers() {
    return Map.of(Handler.LEADERLESS, node.forwards().counting(replicas));
  }

  @Override
  public void start() {
    node.map().addListener(_ -> startThreadsIfNeeded());
    startThreadsIfNeeded();
  }

  @Override
  public void stop() {
    sweeper.stop();
    versions.stop();
    journals.stop();
  }

  private synchronized void startThreadsIfNeeded() {
    if (!hasThreads && node.map().hasLeaderlessKeyspace()) {
      hasThreads = true;
      node.platform().start("sweeper", sweeper);
      node.platform().start("journals", journals);
      node.platform().start("versions", versions);
    }
  }
}
