package dev.kvorum.kvnode.control;

import dev.kvorum.kvnode.clock.ClusterClock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.Reply;
import dev.kvorum.kvnode.peer.RequestHandler;
import dev.kvorum.kvnode.peer.RunningTimes;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.util.Optional;
import java.util.OptionalLong;

/** Answers {@link ClusterRequest}s. */
public final class ClusterRequestHandler implements RequestHandler {

  private static final byte[] NOTHING = {};

  private final LocalShards local;
  private final ClusterMap map;
  private final NodeReporter nodeReporter;
  private final NodePressure pressure;
  private final ClusterClock clock;
  private final RunningTimes runningTimes;
  private final JoinQueue joinQueue;
  private final FeatureLevelUpgrade.Preparation levels;

  /** All nodes ask for each new version. */
  private volatile EncodedMap encoded = new EncodedMap(-1, NOTHING);

  /**
   * @param levels prepares this node for a feature level
   */
  public ClusterRequestHandler(
      LocalShards local,
      ClusterMap map,
      NodeReporter nodeReporter,
      NodePressure pressure,
      ClusterClock clock,
      RunningTimes runningTimes,
      JoinQueue joinQueue,
      FeatureLevelUpgrade.Preparation levels) {
    this.local = local;
    this.map = map;
    this.nodeReporter = nodeReporter;
    this.pressure = pressure;
    this.clock = clock;
    this.runningTimes = runningTimes;
    this.joinQueue = joinQueue;
    this.levels = levels;
  }

  @Override
  public void handle(long node, byte[] payload, Reply reply) {
    switch (ClusterRequest.decode(payload)) {
      case ClusterRequest.GetNodeReport(long backNanos) ->
          // Without its log a node counts as silent, so that it gets no replicas.
          reply.send(
              local.health().own().isLogDamaged()
                  ? NOTHING
                  : MetaJson.encode(nodeReporter.report(backNanos)));
      case ClusterRequest.GetClusterView _ ->
          reply.send(nodeReporter.clusterView().map(MetaJson::encode).orElse(NOTHING));
      case ClusterRequest.TransferLeadership(long shard, long toReplica) -> {
        local
            .replicaOfShard(shard)
            .ifPresent(replica -> replica.transferLeadership(OptionalLong.of(toReplica)));
        reply.send(NOTHING);
      }
      case ClusterRequest.Ping _ ->
          reply.send(
              new PingReply(
                      pressure.report(),
                      Optional.of(local.health().own()),
                      clock.report(),
                      runningTimes.with(node).shown())
                  .encode());
      case ClusterRequest.GetClusterMap(long than) -> reply.send(newerMap(than));
      case ClusterRequest.PrepareLevel(int level) ->
          levels.prepare(level, () -> reply.send(NOTHING), () -> {});
      case ClusterRequest.Join join -> joinQueue.add(join, reply);
      case ClusterRequest.ForwardedJoin forwardedJoin -> joinQueue.add(forwardedJoin, reply);
      case ClusterRequest.GetBootstrapStatus _ -> joinQueue.answerBootstrap(node, reply);
    }
  }

  private byte[] newerMap(long than) {
    return map.state().filter(state -> state.version() > than).map(this::encode).orElse(NOTHING);
  }

  private byte[] encode(ClusterState state) {
    EncodedMap known = encoded;
    if (known.version() != state.version()) {
      known = new EncodedMap(state.version(), MetaJson.encode(state));
      encoded = known;
    }
    return known.json();
  }

  private record EncodedMap(long version, byte[] json) {}
}
