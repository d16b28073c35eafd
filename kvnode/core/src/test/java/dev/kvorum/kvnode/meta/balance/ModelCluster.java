package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.NodeSeen;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.ShardSeen;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.ShardChange;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A cluster without logs, disks or messages, which carries out the balancer's steps some time after
 * they were given, and checks what must hold after each.
 */
final class ModelCluster {

  static final BalancerLimits RULES =
      new BalancerLimits(3_000, 1_000, 1, 4, 2, 1_500, 2_000, 1_000, 2_000);
  private static final long TICK_MILLIS = 100;

  /** The most steps at one moment: the balancer has to run out of them. */
  private static final int BURST_MAX = 5_000;

  final SplittableRandom random;
  final Set<Long> up = new TreeSet<>();
  final Map<Long, ModelGroup> groups = new TreeMap<>();
  final List<MetaCommand.StateChange> committed = new ArrayList<>();
  private final Map<Long, Long> downSince = new HashMap<>();
  private final Map<Long, Long> transfers = new TreeMap<>();
  private ClusterState state;
  private long now = 1_000_000;
  private int steps;

  ModelCluster(ClusterState formed, SplittableRandom random) {
    state = formed;
    this.random = random;
    formed.nodes().forEach(node -> up.add(node.id()));
    formed.shards().forEach(shard -> groups.put(shard.id(), ModelGroup.founded(shard)));
    groups.values().forEach(group -> group.elect(up, random));
  }

  ClusterState state() {
    return state;
  }

  long now() {
    return now;
  }

  int steps() {
    return steps;
  }

  void stop(long node) {
    up.remove(node);
    downSince.putIfAbsent(node, now);
  }

  void start(long node) {
    up.add(node);
    downSince.remove(node);
  }

  /** Whether meta has a leader with a majority: otherwise no step is decided. */
  boolean decides() {
    ModelGroup meta = groups.get(ShardDescriptor.META);
    return meta.leaderNode().isPresent() && meta.bears(up, RULES);
  }

  void commit(MetaCommand.StateChange command) {
    ClusterState before = state;
    state = command.next(before);
    committed.add(command);
    StateRules.check(before, state);
    retireGroups(before);
    state.shards().stream()
        .filter(shard -> shard.phase() == ShardPhase.FOUNDING)
        .forEach(shard -> groups.computeIfAbsent(shard.id(), _ -> ModelGroup.founded(shard)));
  }

  /** Commits a command as the replay of an old log does. */
  void replay(MetaCommand.StateChange command) {
    int level = state.level();
    state = FormedCluster.atLevel(state, FeatureLevel.FIRST);
    commit(command);
    state = FormedCluster.atLevel(state, level);
  }

  BalancerPlan plan() {
    return Balancer.plan(state, observe(), RULES);
  }

  /** Lets a moment pass, and begins what the balancer wants then. */
  void tick() {
    now += TICK_MILLIS;
    groups.values().forEach(group -> group.run(up, random));
    for (ShardDescriptor shard : state.shards()) {
      carryOut(shard);
    }
    transfers.entrySet().removeIf(this::transferred);
    if (decides()) {
      decide();
    }
  }

  private boolean transferred(Map.Entry<Long, Long> transfer) {
    if (random.nextInt(2) == 0) {
      return false;
    }
    ModelGroup group = groups.get(transfer.getKey());
    if (group != null && group.leaderNode().isPresent()) {
      group.leadFrom(transfer.getValue(), up, RULES);
    }
    return true;
  }

  /** Plans all steps of one moment from one observation, up to a transfer of leadership. */
  private void decide() {
    ClusterObservation seen = observe();
    for (int i = 0; i < BURST_MAX; i++) {
      Optional<BalancerStep> next = Balancer.plan(state, seen, RULES).next();
      if (next.isEmpty()) {
        return;
      }
      steps++;
      take(next.get());
      if (next.get() instanceof BalancerStep.TransferLeader) {
        seen = observe();
      }
    }
    throw new AssertionError("the balancer never ends: " + plan().next());
  }

  private void take(BalancerStep balancerStep) {
    switch (balancerStep) {
      case BalancerStep.TransferLeader(long shard, long toNode, String _) -> {
        assertTrue(!transfers.containsKey(shard), "one transfer at a time");
        transfers.put(shard, toNode);
      }
      case BalancerStep.Commit(MetaCommand.StateChange command, String because) -> {
        ClusterState before = state;
        boolean bore = bears(command, before);
        if (command instanceof MemberCommand.AddLearner learner) {
          checkSource(state.shard(learner.shard()).orElseThrow());
        }
        commit(command);
        assertNotEquals(before, state, () -> command + " changes something: " + because);
        assertTrue(!bore || bears(command, state), () -> command + " leaves a caught-up majority");
      }
    }
  }

  private void checkSource(ShardDescriptor shard) {
    assertTrue(
        !isLedBySuspect(shard)
            || shard.votingNodes().stream().filter(up::contains).allMatch(shard::isSuspect),
        () -> "a new replica copies a sound leader: " + shard);
  }

  boolean isLedBySuspect(ShardDescriptor shard) {
    return Optional.ofNullable(groups.get(shard.id()))
        .flatMap(ModelGroup::leaderNode)
        .filter(shard::isSuspect)
        .isPresent();
  }

  /** Whether the shard of a membership step has a majority, by what is intended. */
  private boolean bears(MetaCommand.StateChange command, ClusterState intended) {
    if (!(command instanceof MemberCommand step)) {
      return true;
    }
    ShardDescriptor shard = intended.shard(step.shard()).orElseThrow();
    Set<Long> voters = new TreeSet<>(shard.membership().voters());
    return groups.get(shard.id()).bears(voters, up, RULES);
  }

  private ClusterObservation observe() {
    Map<Long, NodeSeen> nodes = new HashMap<>();
    for (NodeInfo node : state.nodes()) {
      boolean reachable = up.contains(node.id());
      long silent = reachable ? 0 : now - downSince.getOrDefault(node.id(), now);
      nodes.put(node.id(), new NodeSeen(reachable, silent));
    }
    Map<Long, ShardSeen> shards = new HashMap<>();
    groups.forEach((id, group) -> group.seen(up).ifPresent(seen -> shards.put(id, seen)));
    return new ClusterObservation(
        now,
        nodes,
        Set.of(),
        Set.of(),
        shards,
        transfers.keySet(),
        Map.of(),
        Set.of(),
        new RoundTripMatrix(Map.of()),
        Map.of());
  }

  /** The shard's leader carries out the step of its epoch, when it gets to it. */
  private void carryOut(ShardDescriptor shard) {
    ModelGroup group = groups.get(shard.id());
    boolean can =
        group != null
            && shard.phase() != ShardPhase.PLANNED
            && (shard.phase() != ShardPhase.FOUNDING || up.containsAll(shard.nodes()))
            && group.reached < shard.epoch()
            && group.leaderNode().isPresent()
            && group.bears(up, RULES);
    if (!can || random.nextInt(3) > 0) {
      return;
    }
    switch (shard.change()) {
      case ShardChange.None _ -> throw new AssertionError("an epoch asks for something: " + shard);
      case ShardChange.Learn _, ShardChange.Promote _, ShardChange.Leave _ ->
          group.become(shard, up, RULES);
      case ShardChange.Split(long at, long child) -> {
        groups.put(child, group.split(state.shard(child).orElseThrow()));
        group.range = new HashRange(group.range.from(), at);
        group.reached = shard.epoch();
      }
      case ShardChange.Freeze _ -> {
        group.freeze();
        group.reached = shard.epoch();
      }
      case ShardChange.Unfreeze _ -> {
        group.frozen = OptionalLong.empty();
        group.reached = shard.epoch();
      }
      case ShardChange.Absorb absorb -> {
        group.absorb(groups.get(absorb.donor()));
        group.reached = shard.epoch();
      }
      case ShardChange.Configure _ -> group.reached = shard.epoch();
    }
  }

  /** Checks that no replica needs a donor any more that meta has deleted. */
  private void retireGroups(ClusterState before) {
    for (ShardDescriptor gone : before.shards()) {
      if (state.shard(gone.id()).isEmpty()) {
        groups.remove(gone.id());
        if (gone.phase() == ShardPhase.FOUNDING || state.keyspace(gone.keyspace()).isEmpty()) {
          continue; // nobody has its data, or wants it
        }
        ModelGroup receiver =
            groups.values().stream()
                .filter(group -> isIn(gone.keyspace(), group.shard))
                .filter(group -> group.range.contains((int) gone.range().from()))
                .findFirst()
                .orElseThrow();
        for (ModelGroup.Replica replica : receiver.replicas.values()) {
          assertTrue(
              !replica.adopting && replica.range.contains((int) gone.range().from()),
              "a donor stays while a replica needs it");
        }
      }
    }
  }

  private boolean isIn(String keyspace, long shard) {
    return state.shard(shard).filter(found -> found.keyspace().equals(keyspace)).isPresent();
  }

  /** Whether nothing is under way, and nothing is to be done. */
  boolean isQuiet() {
    return decides()
        && transfers.isEmpty()
        && state.permit().isEmpty()
        && (state.operations().isEmpty() || !canHaveAllReplicas())
        && state.shards().stream().allMatch(this::isSettled)
        && plan().next().isEmpty();
  }

  private boolean isSettled(ShardDescriptor shard) {
    return shard.isSettled() || shard.phase() == ShardPhase.FOUNDING && !canHaveAllReplicas();
  }

  /** Otherwise moves, merges and new keyspaces may wait for a node that never comes. */
  private boolean canHaveAllReplicas() {
    long usable = state.nodes().stream().filter(node -> node.state().isUsable()).count();
    return state.keyspaces().stream().allMatch(known -> known.replicationFactor() <= usable);
  }
}
