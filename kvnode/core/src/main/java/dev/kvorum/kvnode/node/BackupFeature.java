package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.BackupCoordinator;
import dev.kvorum.kvnode.backup.CutHandler;
import dev.kvorum.kvnode.backup.CutRequestSender;
import dev.kvorum.kvnode.backup.FillObstacles;
import dev.kvorum.kvnode.backup.LeaderlessReader;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.SnapshotScans;
import dev.kvorum.kvnode.backup.SuccessorFiller;
import dev.kvorum.kvnode.backup.SurvivorReader;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.peer.PeerRequestKind.Handler;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.route.NodeContext;
import java.util.Map;

/** Makes the cuts of backups and snapshots, loads restores, and fills successors. */
record BackupFeature(
    Map<Handler, RequestHandler> handlers,
    PinnedViews views,
    SnapshotScans snapshots,
    BackupCoordinator coordinator,
    SuccessorFiller filler)
    implements NodeFeature {

  static BackupFeature of(NodeServices node, LeaderlessStore leaderless, HostingFeature hosting) {
    NodeContext context = node.context();
    var views = new PinnedViews(node.clock(), node.threads(), shard -> viewFillsDisk(node, shard));
    var obstacles = new FillObstacles();
    var survivors =
        new SurvivorReader(
            node.readHost(), hosting::survivor, node.options().limits().sliceBytes());
    var cuts = new CutHandler(node.readHost(), views, node.platform().heap(), survivors, obstacles);
    var sender = new CutRequestSender(context, node.peers(), node.deadlines(), cuts);
    var snapshots =
        new SnapshotScans(
            context,
            sender,
            node.router(),
            new SnapshotScans.Threads(node.threads(), node.platform().urgentThreads()),
            node.platform().heap(),
            node.runId());
    var coordinator =
        new BackupCoordinator(
            context,
            sender,
            node.router(),
            new LeaderlessReader(context, leaderless, node.platform().heap()),
            leaderless,
            node.threads(),
            node.platform().requestPace());
    node.meter().watch(new NodeCopies(node.local(), views, coordinator));
    var filler =
        new SuccessorFiller(
            context,
            sender,
            node.router(),
            obstacles,
            node.threads(),
            node.platform().requestPace());
    return new BackupFeature(Map.of(Handler.CUTS, cuts), views, snapshots, coordinator, filler);
  }

  /** LMDB reuses no page while a view is open. The other engines keep one old copy at most. */
  private static boolean viewFillsDisk(NodeServices node, long shard) {
    return node.log().space().isShort()
        && node.map()
            .state()
            .flatMap(state -> state.shard(shard).flatMap(found -> state.keyspace(found.keyspace())))
            .filter(keyspace -> keyspace.engine() == EngineKind.LMDB)
            .isPresent();
  }

  @Override
  public void tick(long now) {
    views.tick(now);
    filler.tick(now);
  }

  @Override
  public void close() {
    views.close();
  }
}
