package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.control.JoinQueue;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.PeerIdentity;
import dev.kvorum.kvnode.peer.PeerNetwork;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.shard.replica.NodeLiveness;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.shard.route.DeadlineWatch;
import dev.kvorum.kvnode.shard.route.InFlightForwards;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.shard.route.MessageDispatcher;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.ReadHost;
import dev.kvorum.kvnode.shard.route.ReturnCheck;
import dev.kvorum.kvnode.shard.route.Router;
import java.io.IOException;
import java.util.concurrent.Executor;

/** What the features of a node share. */
record NodeServices(
    PeerIdentity self,
    NodePlatform platform,
    NodeComponents.Options options,
    NodeWal log,
    NodeContext context,
    ClusterClock clock,
    DateCheck dateCheck,
    ReturnCheck returnCheck,
    PeerNetwork peers,
    MessageDispatcher dispatcher,
    NodeLiveness liveness,
    EventLog events,
    NodeMeter meter,
    NodePressure pressure,
    DeadlineWatch deadlines,
    InFlightForwards forwards,
    Router router,
    long runId) {

  static NodeServices connect(
      PeerIdentity self,
      NodePlatform platform,
      NodeComponents.Options options,
      NodeWal log,
      RequestHandler requests,
      JoinQueue joinQueue)
      throws IOException {
    var clock = new ClusterClock(platform.clock(), self.node(), options.outageLimit());
    var map = new ClusterMap();
    var local = new LocalShards(clock, log::hasRoom, platform.readLimit(), platform.heap());
    var events = new EventLog(clock, map);
    var liveness = new NodeLiveness(self.node(), map, events, options.raft(), clock.nanos());
    Termination termination = platform.termination();
    var dispatcher =
        new MessageDispatcher(local, liveness, termination::outdated, termination::removed);
    map.addListener(state -> dispatcher.forget(state.removedNodes()));
    var pressure = new NodePressure(platform.heap(), log::hasRoom, map, clock);
    var meter = new NodeMeter(self.node(), platform, log, map);
    PeerNetwork peers = platform.connect(dispatcher, requests, joinQueue);
    peers.useSuspensionStore(termination);
    var context = new NodeContext(self.node(), map, local, peers, clock);
    var deadlines = new DeadlineWatch(clock);
    // An old copy of the disk repeats a boot, but at another time.
    long runId = self.node() ^ Long.reverse(self.boot()) ^ clock.wallMillis();
    var router =
        new Router(
            context,
            liveness::isSilent,
            deadlines,
            meter.retryStats(),
            platform.requestThreads(),
            runId);
    return new NodeServices(
        self,
        platform,
        options,
        log,
        context,
        clock,
        new DateCheck(context, other -> peers.level(other).isPresent()),
        new ReturnCheck(context, platform.requestThreads()),
        peers,
        dispatcher,
        liveness,
        events,
        meter,
        pressure,
        deadlines,
        new InFlightForwards(clock),
        router,
        runId);
  }

  ClusterMap map() {
    return context.map();
  }

  LocalShards local() {
    return context.local();
  }

  Executor threads() {
    return platform.requestThreads();
  }

  /** Whether this node may serve a request that another node sends for a shard. */
  boolean servesForwarded(long shard) {
    return returnCheck.admitsForwarded(shard) && !peers.isSuspended();
  }

  ReadHost readHost() {
    return new ReadHost(self.node(), map(), local(), clock(), platform.readLimit(), threads());
  }
}
