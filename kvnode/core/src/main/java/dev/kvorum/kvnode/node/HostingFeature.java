package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.compare.ComparisonView;
import dev.kvorum.kvnode.health.HealthMonitor;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.hosting.LocalSurvivors;
import dev.kvorum.kvnode.shard.hosting.LogBudget;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Runs the replicas of this node. */
final class HostingFeature implements NodeFeature {

  private final NodeServices node;
  private final DiskFeature disk;
  private final ComparisonView comparisonView;
  private final LogBudget logBudget;
  private final ReplicaContext shared;
  private final AtomicBoolean givesUp = new AtomicBoolean();
  private volatile Optional<LocalReplicas> replicas = Optional.empty();

  HostingFeature(NodeServices node, DiskFeature disk, ComparisonView comparisonView) {
    this.node = node;
    this.disk = disk;
    this.comparisonView = comparisonView;
    shared = replicaContext();
    logBudget =
        new LogBudget(
            node.log().wal(),
            node.platform().heap().account(HeapShare.LOG_ENTRIES),
            this::allReplicas,
            node.clock().nanos());
  }

  @Override
  public void tick(long now) {
    node.liveness()
        .tick(
            now,
            node.peers(),
            silent -> node.local().replicas().forEach(replica -> replica.silent(silent)));
    replicas.ifPresent(here -> here.tick(now));
    logBudget.tick(now);
  }

  Contradictions contradictions() {
    return shared.contradictions();
  }

  boolean isOpen() {
    return replicas.isPresent();
  }

  Optional<LocalSurvivors.Found> survivor(long replica) {
    return replicas.flatMap(here -> here.survivors().find(replica));
  }

  Set<Long> dependentReplicas() {
    return replicas.map(LocalReplicas::dependentReplicas).orElse(Set.of());
  }

  /**
   * Opens this node's replicas, and from then on those that it gets.
   *
   * <p>Replicas of a new cluster are in the log before a newer map is written to the disk.
   * Otherwise the power may fail with a newer map on the disk and an empty log. The next start
   * would take them for replicas that join later, and they may wait for ever.
   */
  void open(ClusterState state) {
    node.log().wal().freeSpaceWith(shared::freeSpace);
    node.map().update(state);
    var opened =
        new LocalReplicas(
            node.self().node(),
            shared,
            node.platform().scheduler(),
            node.platform().storage(shared, node.local()),
            node.options().raft(),
            new JournalMemory(node.platform().heap().account(HeapShare.JOURNALS)),
            node.options().repairs());
    if (node.log().damage().isEmpty()) {
      opened.begin();
    } else {
      node.map().addListener(this::giveUpIfAgreed);
    }
    node.platform().syncLog();
    replicas = Optional.of(opened);
    disk.saveMapsFromNowOn();
    node.map().addListener(_ -> opened.review());
    opened.review(); // meta's own replica may have loaded a newer map
  }

  private void giveUpIfAgreed(ClusterState state) {
    if (state
            .node(node.self().node())
            .filter(own -> own.givenUp() && own.boot() == node.self().boot())
            .isPresent()
        && !givesUp.getAndSet(true)) {
      node.platform()
          .background()
          .execute(
              () -> {
                node.options().repairs().count();
                node.platform().termination().givenUp();
              });
    }
  }

  HealthMonitor.Damage damage() {
    return replicas
        .filter(_ -> node.log().damage().isEmpty())
        .map(LocalReplicas::damage)
        .orElseGet(
            () -> new HealthMonitor.Damage(List.of(), node.log().damage().orElse(""), List.of()));
  }

  private ReplicaContext replicaContext() {
    return new ReplicaContext(
        node.clock(),
        node.platform().disk(),
        node.log().wal(),
        node.peers(),
        node.meter().roundTrips(),
        node.map(),
        node.platform().background(),
        node.options().limits(),
        node.meter().movedBytes(),
        node.pressure(),
        node.events(),
        comparisonView);
  }

  private List<RaftReplica> allReplicas() {
    return Stream.of(
            node.local().replicas(),
            node.local().leaderlessReplicas(),
            replicas.map(here -> here.survivors().running()).orElse(List.of()))
        .flatMap(Collection::stream)
        .toList();
  }
}
