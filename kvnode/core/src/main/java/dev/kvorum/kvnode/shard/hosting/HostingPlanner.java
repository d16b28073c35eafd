package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.log.RangeTombstone;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Deleted;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Prepared;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Recovered;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Running;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what a node does next so that its replicas match one map. Pure.
 *
 * <p>Meta assigns replica ids in ascending order and places each in the same step. So a map that
 * has assigned an id and doesn't contain the replica is newer than its removal; a map that hasn't
 * assigned it is older than the replica.
 */
final class HostingPlanner {

  /** What splits and merges have left between the replicas of the node. */
  interface Lineage {
    boolean isNeeded(long replica);

    /** Empty until a replica that depends on this one has been prepared. */
    Optional<Long> keyspaceOfDependent(long replica);

    Collection<Long> pendingChildIds();

    /** The replicas that the splits of the open ones have planned for this node. */
    List<Child> children();
  }

  /**
   * @param keyspace its id
   */
  record Child(long replica, long shard, long keyspace) {}

  enum Action {
    DELETE_FILES,
    OPEN_ENGINE,
    START,
    FORGET_CHILD,
    /** The map has dropped the replica, but another one here needs it. */
    KEEP,
    REMOVE,
    DELETE
  }

  record Step(Action action, long replica) {}

  private final ClusterState map;
  private final HostedReplicas replicas;
  private final Lineage lineage;
  private final HostingScope scope;

  /** Then the node sets its data aside, which may have the last copy of a fenced shard. */
  private final boolean isGivenUp;

  /** The shards of the replicas that the map has on this node, and that are to run. */
  private final Map<Long, ShardDescriptor> placed = new LinkedHashMap<>();

  /** One that isn't here yet is opened only if a split makes it. */
  private final Set<Long> survivors = new HashSet<>();

  HostingPlanner(
      long self, ClusterState map, HostedReplicas replicas, Lineage lineage, HostingScope scope) {
    this.scope = scope;
    this.map = map;
    this.replicas = replicas;
    this.lineage = lineage;
    isGivenUp = map.isFencedNode(self);
    for (ShardDescriptor shard : map.shards()) {
      shard.replicas().stream()
          .filter(place -> place.node() == self)
          .forEach(place -> placed.put(place.replica(), shard));
    }
    for (Survivor survivor : map.recoveries().survivorsOn(self)) {
      long id = survivor.replica();
      survivors.add(id);
      if (replicas.find(id).isPresent() || lineage.pendingChildIds().contains(id)) {
        placed.put(id, survivor.descriptor(map));
      }
    }
    if (scope == HostingScope.DISK) {
      placeAllOnDisk();
    }
  }

  private void placeAllOnDisk() {
    for (HostedReplica hosted : replicas.all()) {
      map.shard(hosted.shard())
          .flatMap(shard -> map.keyspace(shard.keyspace()))
          .ifPresent(keyspace -> placeBesideMap(hosted.id(), hosted.shard(), keyspace));
    }
    for (Child child : lineage.children()) {
      long id = child.replica();
      if (replicas.find(id).isPresent() || lineage.pendingChildIds().contains(id)) {
        map.keyspace(child.keyspace())
            .ifPresent(keyspace -> placeBesideMap(id, child.shard(), keyspace));
      }
    }
  }

  /** Not if the map has put another replica in its place, as it does with a damaged one. */
  private void placeBesideMap(long replica, long shard, Keyspace keyspace) {
    if (placed.values().stream().noneMatch(each -> each.id() == shard)) {
      placed.put(replica, ShardDescriptor.retired(shard, keyspace.name()));
    }
  }

  /**
   * @param tried the steps of this review; a later one repeats those that had no effect
   */
  Optional<Step> next(Set<Step> tried) {
    var steps = new ArrayList<Step>();
    replicas.all().stream()
        .filter(each -> each.phase() instanceof Deleted deleted && deleted.hasLeftFiles())
        .forEach(each -> steps.add(new Step(Action.DELETE_FILES, each.id())));
    // No data replica is started or removed before all engines are open. After version 0.5.0 has
    // run, only its engine knows that a replica still copies keys from another one.
    Optional<Long> closed =
        placed.keySet().stream().filter(id -> replicas.phase(id) instanceof Recovered).findFirst();
    closed
        .filter(id -> !tried.contains(new Step(Action.START, id))) // damage has just closed it
        .ifPresent(id -> steps.add(new Step(Action.OPEN_ENGINE, id)));
    placed.forEach(
        (id, shard) -> {
          if (replicas.phase(id).awaitsStart() && (closed.isEmpty() || shard.isMeta())) {
            steps.add(new Step(Action.START, id));
          }
        });
    return Stream.concat(steps.stream(), closed.isEmpty() ? forDropped(tried) : Stream.empty())
        .filter(step -> !tried.contains(step))
        .findFirst();
  }

  /** Whether each replica has its state, so that no file that was set aside is a last copy. */
  boolean hasAllStates() {
    return replicas.all().stream()
        .allMatch(
            each ->
                !each.phase().startsFromLog() && each.damage().map(Damaged::hasState).orElse(true));
  }

  /**
   * Covers the ids that the map has assigned, except for the replicas that are here or are to come.
   * It also covers the replicas of other nodes, as a replica never changes its node.
   */
  RangeTombstone rangeTombstone() {
    Set<Long> spared = new HashSet<>(placed.keySet());
    spared.addAll(survivors);
    replicas.all().forEach(each -> spared.add(each.id()));
    return new RangeTombstone(map.next().replica(), spared);
  }

  /** For a shard that was merged away, only while a replica here depends on this one. */
  Optional<ShardDescriptor> shardOf(long replica) {
    if (placed.containsKey(replica)) {
      return Optional.of(placed.get(replica));
    }
    long shard = replicas.get(replica).shard();
    Optional<Keyspace> former = lineage.keyspaceOfDependent(replica).flatMap(map::keyspace);
    return map.shard(shard)
        .or(() -> former.map(found -> ShardDescriptor.retired(shard, found.name())));
  }

  private Stream<Step> forDropped(Set<Step> tried) {
    Stream<Step> children =
        lineage.pendingChildIds().stream()
            .filter(this::isDropped)
            .map(id -> new Step(Action.FORGET_CHILD, id));
    Stream<Step> running =
        dropped(Running.class::isInstance).map(id -> unlessNeeded(Action.REMOVE, id, tried));
    Stream<Step> unstarted =
        dropped(phase -> phase instanceof Recovered || phase instanceof Prepared)
            .map(id -> unlessNeeded(Action.DELETE, id, tried));
    // Otherwise, if a parent is moved away while this node is down, its child never starts again.
    Stream<Step> needed =
        dropped(ReplicaPhase::startsFromLog)
            .filter(id -> shardOf(id).isPresent())
            .map(id -> new Step(Action.START, id));
    return Stream.of(children, running, unstarted, needed).reduce(Stream.empty(), Stream::concat);
  }

  private Stream<Long> dropped(Predicate<ReplicaPhase> phases) {
    return replicas.all().stream()
        .filter(each -> phases.test(each.phase()))
        .map(HostedReplica::id)
        .filter(this::isDropped);
  }

  private Step unlessNeeded(Action action, long replica, Set<Step> tried) {
    var keep = new Step(Action.KEEP, replica);
    boolean isSalvaged = scope == HostingScope.DISK && action == Action.REMOVE;
    return isSalvaged || tried.contains(keep) || lineage.isNeeded(replica)
        ? keep
        : new Step(action, replica);
  }

  private boolean isDropped(long replica) {
    return !isGivenUp
        && replica < map.next().replica()
        && !placed.containsKey(replica)
        && !survivors.contains(replica);
  }
}
