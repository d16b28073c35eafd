package dev.kvorum.kvnode.shard.hosting;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.transfer.TransferringEngine;
import dev.kvorum.kvnode.log.Dependency;
import dev.kvorum.kvnode.log.LogBase;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.StartOptions;
import dev.kvorum.kvnode.shard.hosting.OriginPlanner.Source;
import dev.kvorum.kvnode.shard.hosting.ReplicaOpener.Origin;
import dev.kvorum.kvnode.shard.machine.ChildOrigin;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replicas of one node as splits and merges connect them: which child is made from which
 * parent, and which replica may open or has to stop with another one. It tells {@link Dependencies}
 * what splits, logs and engines show. It never waits for I/O, and is thread-safe; replicas are
 * opened by one task at a time.
 */
final class LocalLineage implements HostingPlanner.Lineage {

  private final long self;
  private final LongPredicate hasTombstone;
  private final LongPredicate isSurvivor;
  private final Dependencies dependencies;
  private final Map<Long, LocalReplica> byReplica = new ConcurrentHashMap<>();
  private final Map<Long, Ancestry> ancestries = new ConcurrentHashMap<>();

  LocalLineage(
      long self, LongPredicate hasTombstone, LongPredicate isSurvivor, Dependencies dependencies) {
    this.self = self;
    this.hasTombstone = hasTombstone;
    this.isSurvivor = isSurvivor;
    this.dependencies = dependencies;
  }

  /** A replica is in the log, and yet to be opened. */
  void recovered(RecoveredReplica log) {
    change(log.replica(), known -> known.recoveredAt(log.base()));
    dependencies.write(log.replica());
  }

  Ancestry ancestry(long replica) {
    return ancestries.getOrDefault(replica, Ancestry.NONE);
  }

  private void change(long replica, UnaryOperator<Ancestry> step) {
    ancestries.compute(replica, (_, known) -> step.apply(known == null ? Ancestry.NONE : known));
    ancestries.remove(replica, Ancestry.NONE);
  }

  /** The engine of a replica is closed. Forgets what a start of the node wouldn't know of it. */
  void closed(long replica) {
    byReplica.remove(replica);
    for (long child : pendingChildIds()) {
      if (ancestry(child)
          .split()
          .filter(split -> split.parent().replica() == replica)
          .isPresent()) {
        forgetSplit(child);
      }
    }
  }

  private void forgetSplit(long child) {
    change(child, Ancestry::withoutSplit);
    dependencies.withdraw(child);
  }

  /**
   * The replicas that have to stop with one that has stopped. If others may read its engine, or
   * begin to at any moment as it is frozen, these are all of its keyspace.
   */
  List<Long> stoppingWith(long replica) {
    return find(replica)
        .filter(stopped -> !stopped.isWithoutState())
        .filter(
            stopped ->
                isNeeded(replica)
                    || stopped.state().filter(state -> state.frozen().isEmpty()).isEmpty())
        .stream()
        .flatMap(this::neighbours)
        .map(LocalReplica::replica)
        .sorted()
        .toList();
  }

  private Stream<LocalReplica> neighbours(LocalReplica of) {
    return byReplica.values().stream().filter(other -> other.keyspace() == of.keyspace());
  }

  Collection<LocalReplica> replicas() {
    return byReplica.values();
  }

  Optional<LocalReplica> find(long replica) {
    return Optional.ofNullable(byReplica.get(replica));
  }

  /**
   * Adds a replica that is to be opened, with its own engine. Version 0.5.0 records no dependency,
   * so after it has run, only the engine may know of one.
   */
  LocalReplica add(ClusterState map, ShardDescriptor shard, long replica, Engine own) {
    var engine = new TransferringEngine(own);
    boolean hasFiles = !(own instanceof RebuiltEngine);
    var localReplica =
        new LocalReplica(
            shard.id(), keyspaceOf(map, shard), replica, engine, hasFiles, Optional.empty());
    localReplica.dependencyOfEngine().ifPresent(found -> dependencies.noteLatest(replica, found));
    byReplica.put(replica, localReplica);
    return localReplica;
  }

  /**
   * Whether a replica that isn't in the log may still be made by a split, of a replica here that
   * has not applied the split yet. Otherwise it begins empty, and is sent keys over the network
   * that this node already has.
   */
  boolean mayComeFromSplit(ClusterState map, ShardDescriptor shard, long replica) {
    return ancestry(replica).recovered().isEmpty()
        && ancestry(replica).split().isEmpty()
        && byReplica.values().stream()
            .filter(
                localReplica ->
                    localReplica.keyspace() == keyspaceOf(map, shard)
                        && localReplica.shard() != shard.id())
            .filter(localReplica -> !isAbsorbed(map, localReplica.shard()))
            .anyMatch(localReplica -> mayHold(localReplica, shard.range()));
  }

  private static long keyspaceOf(ClusterState map, ShardDescriptor shard) {
    return map.keyspace(shard.keyspace()).map(Keyspace::id).orElseThrow();
  }

  /**
   * An absorbed shard never splits again, and its replicas stay until every replica of the shard
   * that has absorbed it is there. Otherwise a new replica of the latter waits here for a split of
   * the absorbed shard, whose replicas in turn wait for the new one.
   */
  private static boolean isAbsorbed(ClusterState map, long shard) {
    return map.shard(shard).filter(found -> found.phase() == ShardPhase.ABSORBED).isPresent();
  }

  private static boolean mayHold(LocalReplica localReplica, HashRange range) {
    return !localReplica.isBlank()
        && localReplica.raftReplica().filter(RaftReplica::isComplete).isEmpty()
        && localReplica.state().map(state -> overlap(state.range(), range)).orElse(true);
  }

  private static boolean overlap(HashRange one, HashRange other) {
    return one.from() < other.to() && other.from() < one.to();
  }

  /**
   * A replica has lost the keys that it gave away at an index if it is gone or without state, if a
   * snapshot has replaced it, or if it has begun to sweep them.
   */
  Source source(long replica, long index) {
    Optional<LocalReplica> found = find(replica);
    if (hasTombstone.test(replica) || found.filter(LocalReplica::isWithoutState).isPresent()) {
      return Source.LOST;
    }
    return found
        .filter(other -> other.opened().isPresent() && other.engine().appliedIndex() >= index)
        .flatMap(other -> other.hasKeysOf(index))
        .map(hasKeys -> hasKeys ? Source.READY : Source.LOST)
        .orElse(Source.BEHIND);
  }

  /**
   * A child campaigns at once on the node where its parent leads; its other replicas wait for it.
   */
  StartOptions.FirstCampaign urgency(Origin origin) {
    boolean parentLeads =
        origin instanceof Origin.SplitChild(LogBase.Parent parent, Membership _)
            && find(parent.replica())
                .flatMap(LocalReplica::raftReplica)
                .filter(RaftReplica::leads)
                .isPresent();
    return parentLeads
        ? StartOptions.FirstCampaign.IMMEDIATE
        : StartOptions.FirstCampaign.AFTER_TIMEOUT;
  }

  void opened(LocalReplica opened) {
    byReplica.put(opened.replica(), opened);
    change(opened.replica(), Ancestry::withoutSplit);
  }

  /**
   * Only an engine that has applied the split itself still has the child's keys. One that was
   * replaced by a later snapshot doesn't, even if it has split again since.
   */
  void expectChildren(LocalReplica parent) {
    parent.state().stream()
        .flatMap(state -> state.children().stream())
        .filter(childOrigin -> parent.engine().sweeper().hasOrphanedPairsOf(childOrigin.index()))
        .forEach(childOrigin -> expect(childOrigin, parent));
  }

  /** A replica has left this node, or is about to be removed. */
  void gone(long replica) {
    byReplica.remove(replica);
    forgetSplit(replica);
  }

  @Override
  public boolean isNeeded(long replica) {
    return dependencies.isNeeded(replica);
  }

  /** Whether a replica's own files or snapshots may lack keys that another replica has. */
  boolean dependsOnAnother(LocalReplica localReplica) {
    return dependencies.of(localReplica.replica()).isPresent();
  }

  @Override
  public Optional<Long> keyspaceOfDependent(long replica) {
    return byReplica.values().stream()
        .filter(
            other ->
                dependencies.of(other.replica()).filter(on -> on.source() == replica).isPresent())
        .map(LocalReplica::keyspace)
        .findFirst();
  }

  /** Stops waiting for a child that will never be opened here. */
  void forgetPendingChild(long replica) {
    if (!byReplica.containsKey(replica)) {
      forgetSplit(replica);
    }
  }

  @Override
  public Collection<Long> pendingChildIds() {
    return ancestries.keySet().stream().filter(id -> ancestry(id).split().isPresent()).toList();
  }

  @Override
  public List<HostingPlanner.Child> children() {
    List<HostingPlanner.Child> children = new ArrayList<>();
    for (LocalReplica parent : byReplica.values()) {
      for (ChildOrigin origin : parent.state().map(ShardState::children).orElse(List.of())) {
        origin
            .child()
            .replicaOn(self)
            .ifPresent(
                id ->
                    children.add(
                        new HostingPlanner.Child(id, origin.child().id(), parent.keyspace())));
      }
    }
    return children;
  }

  /**
   * The replicas that depend on another one, are needed, or still hold keys that they gave away.
   */
  Set<Long> dependentReplicas() {
    Set<Long> needed = dependencies.sources();
    return byReplica.values().stream()
        .filter(
            localReplica ->
                dependsOnAnother(localReplica)
                    || !localReplica.engine().mayBegin()
                    || needed.contains(localReplica.replica()))
        .map(LocalReplica::replica)
        .collect(Collectors.toSet());
  }

  boolean canSplit(ShardState parent) {
    if (parent.children().size() < ShardState.CHILDREN_MAX) {
      return true;
    }
    OptionalLong oldest = parent.children().getFirst().child().replicaOn(self);
    return oldest.isEmpty()
        || dependencies.of(oldest.getAsLong()).filter(Dependency::isOnParent).isEmpty();
  }

  /** Whether the split is applied again after a crash. */
  boolean wasMadeBefore(ChildOrigin childOrigin) {
    OptionalLong replica = childOrigin.child().replicaOn(self);
    return replica.isPresent()
        && (ancestry(replica.getAsLong()).recovered().isPresent() || hasLived(replica.getAsLong()));
  }

  Optional<LocalReplica> withEngine(Engine engine) {
    return byReplica.values().stream()
        .filter(localReplica -> localReplica.engine() == engine)
        .findFirst();
  }

  /**
   * The child is to be made here, unless it ever was. A child whose files can't be read may need
   * its parent without a record, if version 0.5.0 has made it. But a child that its parent has
   * merged again had all its keys by then.
   */
  void expect(ChildOrigin childOrigin, LocalReplica parent) {
    OptionalLong replica = childOrigin.child().replicaOn(self);
    if (replica.isEmpty() || isUnfitParent(parent, replica.getAsLong())) {
      return;
    }
    long child = replica.getAsLong();
    var split = new Ancestry.Split(childOrigin, parent);
    if (!hasLived(child)) {
      dependencies.note(child, split.dependency());
      change(child, known -> known.awaiting(split));
    } else if (find(child).filter(LocalReplica::isWithoutState).isPresent()
        && dependencies.of(parent.replica()).filter(on -> on.source() == child).isEmpty()) {
      dependencies.note(child, split.dependency());
      dependencies.write(child);
    }
  }

  /**
   * A survivor also applies entries that were never committed, so its split may not be the one from
   * which the other replicas of a child were made. A child that serves needs their very keys.
   */
  private boolean isUnfitParent(LocalReplica parent, long child) {
    return isSurvivor.test(parent.replica())
        && !isSurvivor.test(child)
        && ancestry(child).recovered().isEmpty();
  }

  private boolean hasLived(long replica) {
    return ancestry(replica).hasOwnLog()
        || find(replica).flatMap(LocalReplica::raftReplica).isPresent()
        || hasTombstone.test(replica);
  }

  Optional<LocalReplica> ofShard(long shard) {
    return byReplica.values().stream()
        .filter(localReplica -> localReplica.shard() == shard)
        .max(Comparator.comparingLong(LocalReplica::replica));
  }
}
