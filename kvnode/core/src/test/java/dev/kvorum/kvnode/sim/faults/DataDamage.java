package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.Exclusion;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.EngineDamage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Damages the data of nodes. Damage that passes may strike anywhere. Lasting damage strikes only
 * while all shards can do without that node's data, and until it is repaired no node is lost.
 */
final class DataDamage {
  private final SimContext context;
  private final List<SimNode> nodes;
  private final NodeLosses losses;
  private final SplittableRandom random;

  /** The node with lasting damage, until it is repaired. */
  private Optional<SimNode> lasting = Optional.empty();

  private boolean hasStruck;

  DataDamage(SimContext context, List<SimNode> nodes, NodeLosses losses, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.losses = losses;
    this.random = random;
  }

  /** Whether a replica may have been given up, with writes that only it had. */
  boolean hasStruck() {
    return hasStruck;
  }

  /** Whether a node has damage that only the others can repair. */
  boolean isLasting() {
    lasting = lasting.filter(node -> trouble(node).isPresent());
    return lasting.isPresent();
  }

  /**
   * @param later mends damage that passes
   */
  boolean damageEngine(SimNode victim, Consumer<Runnable> later) {
    List<RaftReplica> replicas =
        victim.replicas().stream()
            .filter(replica -> replica.shard() != ShardDescriptor.META && !replica.isStateMissing())
            .toList();
    if (replicas.isEmpty() || lasting.equals(Optional.of(victim))) {
      return false;
    }
    RaftReplica chosen = replicas.get(random.nextInt(replicas.size()));
    if (isLeaderless(chosen.shard()) && isLasting()) {
      return false;
    }
    long replica = chosen.id();
    EngineDamage.Kind[] kinds = EngineDamage.Kind.values();
    if (random.nextBoolean() || !tryLasting(victim)) {
      later.accept(() -> victim.engines().damage().mend(replica));
    }
    addDamage(victim, replica, kinds[random.nextInt(kinds.length)]);
    return true;
  }

  /**
   * Lets an error that passes strike a node and most others.
   *
   * @param later mends the damage
   */
  boolean shareErrors(SimNode victim, Consumer<Runnable> later) {
    List<Long> shards =
        victim.replicas().stream()
            .map(RaftReplica::shard)
            .filter(shard -> shard != ShardDescriptor.META && !isLeaderless(shard))
            .filter(_ -> random.nextBoolean())
            .toList();
    EngineDamage.Kind[] kinds = EngineDamage.Kind.values();
    EngineDamage.Kind kind = kinds[random.nextInt(kinds.length)];
    List<Runnable> mends = new ArrayList<>();
    for (SimNode node : nodes) {
      if ((node == victim || random.nextInt(4) > 0) && !lasting.equals(Optional.of(node))) {
        for (RaftReplica replica : node.replicas()) {
          if (shards.contains(replica.shard())) {
            addDamage(node, replica.id(), kind);
            mends.add(() -> node.engines().damage().mend(replica.id()));
          }
        }
      }
    }
    later.accept(() -> mends.forEach(Runnable::run));
    return !mends.isEmpty();
  }

  private void addDamage(SimNode victim, long replica, EngineDamage.Kind kind) {

    victim.engines().damage().add(replica, kind);
    hasStruck = true;
  }

  /**
   * @param kill ends the process, and starts it later
   */
  boolean loseState(SimNode victim, Runnable kill) {
    if (victim.state() != SimNode.State.UP || !tryLasting(victim)) {
      return false;
    }
    kill.run();
    List<String> snapshots =
        victim.disk().list("snapshots").stream().filter(name -> name.endsWith(".snap")).toList();
    if (victim.engines().kind() != EngineKind.MEMORY && random.nextBoolean()) {
      victim.engines().wipe();
    } else if (!snapshots.isEmpty()) {
      String path = "snapshots/" + snapshots.get(random.nextInt(snapshots.size()));
      victim.disk().flipBit(path, random.nextLong(8L * victim.disk().bytes(path).length));
    }
    hasStruck = true;
    return true;
  }

  /** The node is down. Where it could cost a shard its majority, its repair is turned off. */
  boolean damageLog(SimNode victim) {
    Scenario scenario = context.scenario();
    boolean mayRepair =
        !isLasting()
            && Exclusion.allowsLostNode(scenario.faults())
            && (!scenario.mayLoseNodes() || losses.tryLose(victim));
    hasStruck |= mayRepair;
    return victim.logDamage.add(victim.disk(), random, mayRepair);
  }

  /** Reads all engines with damage, as the daily comparison would; says what is not repaired. */
  Optional<String> unrepaired() {
    for (SimNode node : nodes) {
      node.replicas().stream()
          .filter(replica -> node.engines().damage().replicas().contains(replica.id()))
          .forEach(DataDamage::readAll);
    }
    return nodes.stream().filter(SimNode::runs).flatMap(node -> trouble(node).stream()).findFirst();
  }

  private static void readAll(RaftReplica replica) {
    try {
      ConvergenceChecker.forEach(replica, _ -> true, _ -> {});
    } catch (EngineException e) {
      SimFailure.check(e.isDamage() || replica.hasEnded(), "an engine fails only by damage", e);
    }
  }

  private Optional<String> trouble(SimNode node) {
    if (node.local().isEmpty() || context.now() - node.startedAt() < SECOND) {
      return lasting
          .filter(node::equals)
          .map(_ -> "node " + node.ordinal() + " has yet to find its damage");
    }
    NodeHealth health = node.local().get().health().own();
    List<Long> injected =
        node.engines().damage().replicas().stream().filter(this::isPlaced).toList();
    return health.damaged().isEmpty()
            && injected.isEmpty()
            && node.replicas().stream().noneMatch(RaftReplica::isStateMissing)
        ? Optional.empty()
        : Optional.of(
            "node %d has damage: %s %s".formatted(node.ordinal(), injected, health.damaged()));
  }

  private boolean isPlaced(long replica) {
    return context.history().newestMap().orElseThrow().shards().stream()
        .anyMatch(shard -> shard.place(replica).isPresent());
  }

  /** Keyspaces may be lowered to one replica where zones are tried. */
  private boolean tryLasting(SimNode victim) {
    boolean may =
        !isLasting()
            && losses.isEmpty()
            && nodes.stream().noneMatch(this::hasDamagedLeaderlessReplica)
            && !context.scenario().has(Feature.ZONES)
            && nodes.stream().noneMatch(node -> node.logDamage.isPresent() || node.wasRemoved())
            && victim.replicas().stream().allMatch(replica -> hasOtherCopy(replica, victim))
            && context.history().newestMap().filter(DataDamage::sparesAnyNode).isPresent();
    if (may) {
      lasting = Optional.of(victim);
    }
    return may;
  }

  /** Two damaged replicas of a leaderless shard wait for an operator: see sick-nodes.md. */
  private boolean hasDamagedLeaderlessReplica(SimNode node) {
    ClusterState map = context.history().newestMap().orElseThrow();
    return map.shards().stream()
        .filter(map::isLeaderless)
        .flatMap(shard -> shard.placeOn(node.id()).stream())
        .map(Placement::replica)
        .anyMatch(
            replica ->
                node.engines().damage().replicas().contains(replica)
                    || node.local()
                        .flatMap(local -> local.health().own().damageOf(replica))
                        .isPresent());
  }

  private boolean isLeaderless(long shard) {
    ClusterState map = context.history().newestMap().orElseThrow();
    return map.shard(shard).filter(map::isLeaderless).isPresent();
  }

  /** The child of a split has a single copy while the other replicas of its parent are rebuilt. */
  private boolean hasOtherCopy(RaftReplica replica, SimNode victim) {
    return replica.status().members().voters().size() == 1
        || nodes.stream()
            .filter(node -> node != victim)
            .flatMap(node -> node.replica(replica.shard()).stream())
            .anyMatch(other -> !other.isStateMissing() && other.status().applied() > 0);
  }

  private static boolean sparesAnyNode(ClusterState map) {
    return map.nodes().stream().noneMatch(NodeInfo::givenUp)
        && map.shards().stream().allMatch(shard -> shard.voters().size() > 2);
  }
}
