package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.health.KnownHealth;
import dev.kvorum.kvnode.identity.NodeDisk;
import dev.kvorum.kvnode.kube.PodDiscovery;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.peer.tcp.PeerLanes;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.NodeControl.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;

/** The phase of a node between start and stop, and what it waits for. Any thread. */
final class NodeReadiness {

  /** A node of a new cluster that doesn't start must not keep the others from serving. */
  private static final long LEVEL_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

  private static final int SHARDS_NAMED_MAX = 10;

  private static final String SALVAGE =
      ". If nodes that were put back from snapshots don't admit each other, salvage their disks:"
          + " docs/operate/disk-copies.md";

  private final NodeComponents core;
  private final NodeDisk disk;
  private final PeerLanes lanes;
  private final ClusterBootstrap bootstrap;
  private final Optional<PodDiscovery> discovery;
  private final NodeTermination termination;
  private final WarmUpWindow warmUp;
  private volatile boolean wasReady;
  private OptionalLong levelDeadlineNanos = OptionalLong.empty();

  NodeReadiness(
      NodeComponents core,
      NodeDisk disk,
      ProductionPlatform platform,
      ClusterBootstrap bootstrap,
      Optional<PodDiscovery> discovery) {
    this.core = core;
    this.disk = disk;
    lanes = platform.lanes();
    this.bootstrap = bootstrap;
    this.discovery = discovery;
    termination = platform.termination();
    warmUp = platform.warmUpWindow();
  }

  Phase phase() {
    if (core.isDraining()) {
      return Phase.DRAINING;
    }
    ClusterMap map = core.context().map();
    if (map.state().isEmpty() || termination.hasWithdrawn()) {
      return Phase.WAITING_TO_JOIN;
    }
    if (!core.hasOpenedReplicas() || map.isBelowFloor() || lanes.isSuspended()) {
      return Phase.STARTING;
    }
    if (disability().isPresent()) {
      return Phase.UNHEALTHY;
    }
    if (!wasReady && knowsLeaders() && !waitsForFeatureLevel()) {
      warmUp.begin();
      wasReady = true;
    }
    if (!wasReady) {
      return Phase.STARTING;
    }
    return warmUp.state() == WarmUpWindow.State.OPEN ? Phase.WARMING_UP : Phase.READY;
  }

  /**
   * A lost shard elects no leader. If this node waited for one, it would get no requests for its
   * other shards until somebody has recovered the lost one.
   */
  private boolean knowsLeaders() {
    List<Long> waiting = core.shardsWithoutLeader();
    return waiting.isEmpty() || lostShards().containsAll(waiting);
  }

  /** A leaderless replica needs no other node to start, so it is always waited for. */
  private List<Long> lostShards() {
    NodeContext context = core.context();
    return context.map().state().stream()
        .flatMap(
            state ->
                new ShardLoss.Evidence(state, _ -> true, context.local().health()::of, _ -> false)
                    .all().stream())
        .filter(loss -> !context.map().isLeaderless(loss.keyspace().name()))
        .flatMap(loss -> loss.ids().stream())
        .toList();
  }

  /** If all disks hang, clients may still read here. */
  private Optional<String> disability() {
    KnownHealth health = core.context().local().health();
    NodeHealth own = health.own();
    if (own.isLogDamaged()) {
      return Optional.of(
          own.logDamage() + "; it joins as a new node when the others have all its data");
    }
    return own.isDisabled()
            && own.reached().stream().anyMatch(other -> !health.of(other).isDisabled())
        ? Optional.of(
            "its disk hangs: a write to the log has not returned for %d s"
                .formatted(own.syncMillis() / 1000))
        : Optional.empty();
  }

  /** A new cluster would refuse requests for the newest features until it has raised its level. */
  private synchronized boolean waitsForFeatureLevel() {
    long now = System.nanoTime();
    if (levelDeadlineNanos.isEmpty()) {
      levelDeadlineNanos = OptionalLong.of(now + LEVEL_WAIT_NANOS);
    }
    return now - levelDeadlineNanos.getAsLong() < 0 && core.levels().isPendingInNewCluster();
  }

  String detail() {
    return switch (phase()) {
      case WAITING_TO_JOIN -> bootstrap.detail().orElseGet(disk::exclusionReason);
      case STARTING ->
          lanes
              .suspension()
              .map(why -> "it waits until a majority of meta's voters lets it in: " + why + SALVAGE)
              .or(core.floor()::reasonToWait)
              .orElseGet(this::missing);
      case WARMING_UP ->
          "the node warms up, so that its first clients get quick answers; it already votes,"
              + " replicates and serves requests";
      case UNHEALTHY -> disability().orElse("");
      case READY -> "";
      case DRAINING ->
          termination.removal().isDone()
              ? "the cluster has removed this node; it may be stopped"
              : "stopping: the node transfers its leaderships and finishes requests in flight";
    };
  }

  private String missing() {
    if (knowsLeaders() && core.context().map().isBelowFloor()) {
      return "waiting until the cluster has risen to feature level " + FeatureLevel.OLDEST;
    }
    return knowsLeaders() && core.levels().isPendingInNewCluster()
        ? "waiting for the other nodes of the new cluster"
        : missingLeaders();
  }

  private String missingLeaders() {
    List<Long> shards = core.shardsWithoutLeader();
    return "waiting for leaders of its shards %s%s: a majority of their replicas must be running"
            .formatted(
                shards.stream()
                    .limit(SHARDS_NAMED_MAX)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ")),
                shards.size() > SHARDS_NAMED_MAX ? ", …" : "")
        + lanes.otherClusterFound().or(this::otherRecord).map(why -> "; " + why).orElse("");
  }

  /** The record matters only to empty disks: a node whose disk belongs to a cluster stays there. */
  private Optional<String> otherRecord() {
    Optional<UUID> own = disk.cluster().map(ClusterState::clusterId);
    return discovery
        .flatMap(PodDiscovery::record)
        .filter(record -> own.filter(id -> !id.equals(record.clusterId())).isPresent())
        .map(
            record ->
                "the record in Kubernetes names cluster %s, but this node's disk belongs to cluster %s, where it stays"
                    .formatted(record.clusterId(), own.orElseThrow()));
  }
}
