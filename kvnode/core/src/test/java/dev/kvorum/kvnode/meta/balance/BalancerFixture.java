package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.StepCompleted;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.Awaited;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.OwnReport;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ReplicaSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.BootstrapRecord.Member;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster whose observation is set by hand; all nodes and replicas are fine unless a test changes
 * that.
 */
final class BalancerFixture {

  static final BalancerLimits RULES = BalancerLimits.DEFAULT;
  private static final long FROZEN_AT = 500;

  ClusterState state;
  long now = 1_000_000;
  final Set<Long> silent = new HashSet<>();
  final Set<Long> warmingUp = new HashSet<>();
  final Map<Long, NodeHealth> health = new HashMap<>();
  final Set<Long> flapping = new HashSet<>();
  final Set<Long> behind = new HashSet<>();
  final Set<Long> adopting = new HashSet<>();

  /** Replicas that have not applied their shard's last step. */
  final Set<Long> staleEpoch = new HashSet<>();

  /** Of each replica. */
  long bytes;

  /** Replicas whose size is not {@link #bytes}. */
  final Map<Long, Long> bytesByReplica = new HashMap<>();

  LongFunction<NodeCapacity> capacity = _ -> NodeCapacity.UNKNOWN;

  /** Dropped keyspaces whose current hour is over. */
  final Set<Long> hourOver = new HashSet<>();

  /** Replicas that their leader hears, while their own nodes have not reported them yet. */
  final Set<Long> untold = new HashSet<>();

  final Set<Long> transferring = new HashSet<>();

  /** Shards that have still to freeze, though they show where an earlier merge has frozen them. */
  final Set<Long> thawed = new HashSet<>();

  final Map<Long, Long> leaders = new HashMap<>();
  final Set<Long> withoutLeader = new HashSet<>();

  /** In microseconds, from node to node. */
  final Map<Long, Map<Long, Long>> roundTrips = new HashMap<>();

  /** The reports of leaderless replicas. */
  final Map<Long, LeaderlessReport> leaderless = new HashMap<>();

  /** Replicas that know of a write. */
  final Set<Long> written = new HashSet<>();

  /** What replicas that know of no write say, by replica. */
  final Map<Long, UnwrittenShard> unwritten = new HashMap<>();

  BalancerFixture(int nodes, int replicationFactor, int shards) {
    state =
        ClusterMap.initialState(
            new BootstrapRecord(
                BootstrapRecord.FORMAT,
                new UUID(1, 2),
                IntStream.range(0, nodes).mapToObj(i -> new Member(i, 100 + i, "h:1")).toList(),
                shards,
                replicationFactor,
                EngineKind.MEMORY));
    state.shards().forEach(shard -> leaders.put(shard.id(), shard.nodes().getFirst()));
  }

  BalancerFixture does(MetaCommand.StateChange command) {
    ClusterState after = command.next(state);
    assertNotEquals(state, after, () -> command + " changes something");
    state = after;
    return this;
  }

  /** The shard carries out its epoch, and meta notes it. */
  BalancerFixture reaches(long shard) {
    return does(new StepCompleted(shard, shard(shard).epoch(), now));
  }

  ShardDescriptor shard(long id) {
    return state.shard(id).orElseThrow();
  }

  BalancerPlan plan() {
    return Balancer.plan(state, observation(), RULES);
  }

  Optional<BalancerStep> next() {
    return plan().next();
  }

  /** The next step is this command; takes it. */
  BalancerFixture next(MetaCommand.StateChange command) {
    assertEquals(command, committed());
    return does(command);
  }

  /** The next step is a command of this kind; takes it. */
  <T extends MetaCommand.StateChange> T next(Class<T> kind) {
    T command = assertInstanceOf(kind, committed());
    does(command);
    return command;
  }

  private MetaCommand.StateChange committed() {
    return assertInstanceOf(BalancerStep.Commit.class, next().orElseThrow()).command();
  }

  void assertNoStep() {
    assertEquals(Optional.empty(), next());
  }

  void assertBlocked(String why) {
    List<BlockedOperation> waiting = plan().waiting();
    assertTrue(waiting.stream().anyMatch(one -> one.why().contains(why)), waiting::toString);
  }

  ClusterObservation observation() {
    Map<Long, NodeSeen> nodes = new HashMap<>();
    for (NodeInfo node : state.nodes()) {
      boolean heard = !silent.contains(node.id());
      nodes.put(
          node.id(),
          new NodeSeen(heard, heard ? 0 : RULES.deadAfterMillis(), capacity.apply(node.id())));
    }
    Map<Long, ShardSeen> shards = new HashMap<>();
    for (ShardDescriptor shard : state.shards()) {
      shards.put(shard.id(), seen(shard));
    }
    shards.keySet().removeAll(withoutLeader);
    return new ClusterObservation(
        now,
        nodes,
        warmingUp,
        flapping,
        shards,
        transferring,
        Map.of(),
        hourOver,
        new RoundTripMatrix(roundTrips),
        health);
  }

  /** Steps are reached when the test says so, but for a freeze: meta doesn't note that. */
  private ShardSeen seen(ShardDescriptor shard) {
    Map<Long, ReplicaSeen> replicas = new HashMap<>();
    for (Placement place : shard.replicas()) {
      boolean heard = !silent.contains(place.node());
      boolean lags = behind.contains(place.replica());
      replicas.put(
          place.replica(),
          new ReplicaSeen(
              heard,
              lags ? 0 : FROZEN_AT,
              lags ? RULES.caughtUpEntries() + 1 : 0,
              Awaited.NOTHING,
              Optional.of(
                      new OwnReport(
                          staleEpoch.contains(place.replica()) ? 0 : shard.epoch(),
                          adopting.contains(place.replica()),
                          bytesByReplica.getOrDefault(place.replica(), bytes),
                          Optional.ofNullable(leaderless.get(place.replica())),
                          written.contains(place.replica()),
                          Stream.ofNullable(unwritten.get(place.replica())).toList()))
                  .filter(_ -> !untold.contains(place.replica()))));
    }
    long leader = leaders.getOrDefault(shard.id(), shard.nodes().getFirst());
    boolean freezes = shard.change() instanceof ShardChange.Freeze && !thawed.contains(shard.id());
    long reached = shard.isSettled() || freezes ? shard.epoch() : shard.epoch() - 1;
    return new ShardSeen(leader, reached, replicas, OptionalLong.of(FROZEN_AT));
  }
}
