package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.status.ReplicationProgress;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.format.RowKind;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that all running replicas of a group have the same content. */
public final class ConvergenceChecker {

  private final SimContext context;
  private final List<SimNode> nodes;

  public ConvergenceChecker(SimContext context, List<SimNode> nodes) {
    this.context = context;
    this.nodes = nodes;
  }

  public static ClusterState newestMap(List<SimNode> nodes) {
    return newest(nodes).orElseThrow();
  }

  /** The newest map of any running node; empty if none has one. */
  public static Optional<ClusterState> newest(List<SimNode> nodes) {
    return nodes.stream()
        .flatMap(node -> node.map().stream())
        .max(Comparator.comparingLong(ClusterState::version));
  }

  /** Why a group has not converged yet; empty if it has. */
  public Optional<String> missing(ShardDescriptor shard) {
    return newestMap(nodes).isLeaderless(shard) ? different(shard) : missing(shard.id());
  }

  /**
   * Replicas of a leaderless shard have logs of their own, and become equal by sweeps. Then they
   * forget their deletions, unless one is away for good.
   */
  private Optional<String> different(ShardDescriptor shard) {
    List<RaftReplica> replicas =
        nodes.stream()
            .flatMap(node -> node.local().stream())
            .flatMap(local -> local.leaderlessReplica(shard.id()).stream())
            .toList();
    if (replicas.size() == shard.replicas().size()
        && replicas.stream().anyMatch(ConvergenceChecker::hasDeletions)) {
      return Optional.of(
          "%s still has deletions: %s"
              .formatted(
                  shard,
                  replicas.stream()
                      .map(replica -> RegisterMachine.of(replica.machine()).registerState())
                      .toList()));
    }
    return replicas.stream()
        .filter(replica -> !values(replica).equals(values(replicas.getFirst())))
        .findFirst()
        .map(
            replica ->
                "replica %d of %s differs from %d: %s"
                    .formatted(
                        replica.id(),
                        shard,
                        replicas.getFirst().id(),
                        differences(replica, replicas.getFirst())));
  }

  public Optional<String> missing(long shard) {
    List<RaftReplica> replicas = replicas(shard);
    List<RaftReplica> leaders = replicas.stream().filter(RaftReplica::leads).toList();
    if (leaders.size() != 1) {
      return Optional.of(
          "shard %d has %d leaders: %s"
              .formatted(
                  shard, leaders.size(), replicas.stream().map(RaftReplica::status).toList()));
    }
    RaftStatus leader = leaders.getFirst().status();
    if (leader.commit() < leader.last()) {
      return Optional.of("shard " + shard + " has not committed all: " + leader);
    }
    return replicas.stream()
        .filter(replica -> replica.machine().engine().appliedIndex() != leader.last())
        .findFirst()
        .map(
            replica ->
                "a replica of shard " + shard + " lags: " + replica.status() + " behind " + leader);
  }

  /**
   * The open work of a cluster with all its nodes. Operations and new shards may wait for ever if
   * so many nodes are drained that the others can't take a shard's replicas.
   */
  public static Optional<String> unfinished(ClusterState map) {
    return map.shards().stream()
        .filter(shard -> shard.phase() != ShardPhase.FOUNDING || hasRoom(map))
        .filter(
            shard ->
                !shard.isSettled()
                    || shard.replicas().stream()
                        .anyMatch(place -> place.standing() == IntendedRole.LEAVING))
        .map(shard -> "unsettled is " + shard)
        .findFirst()
        .or(
            () ->
                map.keyspaces().stream()
                    .filter(
                        keyspace ->
                            keyspace.settings().closed()
                                && !keyspace.isDropped()
                                && !keyspace.isRetired())
                    .map(keyspace -> "still being dropped is " + keyspace)
                    .findFirst())
        .or(
            () ->
                map.operations().stream()
                    .filter(_ -> hasRoom(map))
                    .map(running -> "there runs " + running)
                    .findFirst())
        .or(
            () ->
                map.keyspaces().stream()
                    .filter(
                        keyspace ->
                            hasRoom(map) && ReplicationProgress.pendingShards(map, keyspace) > 0)
                    .map(keyspace -> "other numbers of replicas has " + keyspace)
                    .findFirst());
  }

  /** A new shard that was placed on lost nodes has no keys, and may wait for other nodes. */
  public static Stream<ShardDescriptor> shardsThatCanServe(ClusterState map) {
    return map.shards().stream()
        .filter(
            shard ->
                shard.phase() != ShardPhase.FOUNDING
                    || hasRoom(map)
                    || 2 * shard.nodes().stream().filter(map::isDead).count()
                        < shard.nodes().size());
  }

  private static boolean hasRoom(ClusterState map) {
    long usable = map.nodes().stream().filter(node -> node.state().isUsable()).count();
    return map.keyspaces().stream().allMatch(space -> space.replicationFactor() <= usable);
  }

  /** A node that still refuses writes although its disk has space again. */
  public Optional<String> full() {
    return nodes.stream()
        .filter(node -> !node.hasRoom())
        .findFirst()
        .map(node -> "node " + node.ordinal() + " has not noticed that there is room again");
  }

  /** A replica that serves and still has locks or decisions, long after the last transaction. */
  public Optional<String> locked() {
    return members()
        .flatMap(node -> node.replicas().stream())
        .filter(replica -> replica.machine().shardState().filter(ShardState::isServing).isPresent())
        .filter(
            replica ->
                replica
                    .machine()
                    .keyValues()
                    .map(KeyValueMachine::transactions)
                    .filter(tables -> !tables.isEmpty())
                    .isPresent())
        .findFirst()
        .map(replica -> "replica " + replica.id() + " has locks or decisions");
  }

  /**
   * A leader that still has keys with a TTL, or old changes, long after the last write. A follower
   * may remember the deadline of a deleted key; {@link #check} compares its rows.
   */
  public Optional<String> expired() {
    return members()
        .flatMap(node -> node.replicas().stream())
        .filter(
            replica ->
                replica.leads()
                    && replica
                        .machine()
                        .keyValues()
                        .filter(keys -> keys.removals().nextRemovalMillis() != StoredValue.NEVER)
                        .isPresent())
        .findFirst()
        .map(replica -> "replica " + replica.id() + " has keys that are to expire, or old changes");
  }

  /**
   * All nodes but one that was removed while it was away, if only one other is left: a single
   * refusal doesn't end a node that holds replicas, so it stays suspended until somebody decides.
   */
  private Stream<SimNode> members() {
    return nodes.stream()
        .filter(
            node ->
                !node.isSuspended()
                    || !context.history().hasRemoved(node.id())
                    || newestMap(nodes).nodes().size() > 1);
  }

  /** A node that is still suspended, as another has refused it. */
  public Optional<String> refused() {
    return members()
        .filter(SimNode::isSuspended)
        .findFirst()
        .map(node -> "node " + node.ordinal() + " is not let in again");
  }

  /**
   * Checks a group that has converged: all replicas have the same content, with everything that was
   * ever committed.
   */
  public void check(long shard) {
    List<RaftReplica> replicas = replicas(shard);
    long committed = context.history().group(shard).committed();
    for (RaftReplica replica : replicas) {
      long applied = replica.machine().engine().appliedIndex();
      SimFailure.check(
          applied >= committed, "committed entries are applied", shard, applied, committed);
      SimFailure.check(
          content(replica) == content(replicas.getFirst()),
          "all replicas hold the same",
          shard,
          replica.id());
    }
  }

  public boolean isEqual(long shard) {
    return replicas(shard).stream().map(ConvergenceChecker::content).distinct().count() == 1;
  }

  private List<RaftReplica> replicas(long shard) {
    return nodes.stream().flatMap(node -> node.replica(shard).stream()).toList();
  }

  private static long content(RaftReplica replica) {
    var digest = new long[1];
    forEach(
        replica,
        pair -> RouteTestAccess.isOwn(replica, pair),
        pair ->
            digest[0] =
                digest[0] * 31 + Arrays.hashCode(pair.key()) * 17L + Arrays.hashCode(pair.value()));
    return digest[0];
  }

  /** By key, without what the replica notes for itself. */
  private static Map<String, Integer> values(RaftReplica replica) {
    var values = new TreeMap<String, Integer>();
    forEach(
        replica,
        pair -> RowKind.isCopiedInBackground(HashRange.ALL, pair.key()),
        pair ->
            values.put(
                new String(pair.key(), 1, pair.key().length - 1, StandardCharsets.UTF_8),
                Arrays.hashCode(pair.value())));
    return values;
  }

  /** The keys that only one of two replicas has, or that have another value there. */
  private static Set<String> differences(RaftReplica one, RaftReplica other) {
    Map<String, Integer> values = values(one);
    Map<String, Integer> others = values(other);
    return Stream.of(values, others)
        .flatMap(side -> side.keySet().stream())
        .filter(key -> !Objects.equals(values.get(key), others.get(key)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean hasDeletions(RaftReplica replica) {
    return RegisterMachine.of(replica.machine()).registerState().deletions() > 0;
  }

  public static void forEach(
      RaftReplica replica, Predicate<KeyValue> isCounted, Consumer<KeyValue> each) {
    try (View view = replica.machine().engine().view();
        Cursor pairs = view.scan(KeyRange.ALL, Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        if (isCounted.test(pair)) {
          each.accept(pair);
        }
      }
    }
  }
}
