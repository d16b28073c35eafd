package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.MetaClient;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The machines of a seed that plans its own events, with the usual faults and the passing of time.
 */
public class ClusterAmongFaults implements AutoCloseable {

  /**
   * A running node takes skipped time for a pause of its process. A skip is shorter than the minute
   * after which its peers count it as silent.
   */
  private static final long SKIP_NANOS_MAX = 45 * SECOND;

  /** Between two skips the nodes exchange pings and heartbeats, and commit entries. */
  private static final long BETWEEN_SKIPS_MILLIS = 60;

  /** A leaderless replica waits for up to 64 s before it repeats a sweep that has failed. */
  private static final long WAIT_NANOS_MAX = 120 * SECOND;

  public final SimContext context;
  public final SplittableRandom random;
  public final SimNetwork network;
  public final Nemesis nemesis;

  /** All machines but clones. */
  public final List<SimNode> nodes = new ArrayList<>();

  protected final List<SimNode> machines = new ArrayList<>();
  protected final BootstrapRecord record;
  private int nextOrdinal;

  public ClusterAmongFaults(SimContext context) {
    this.context = context;
    Scenario scenario = context.scenario();
    random = scenario.random("returns");
    network = new SimNetwork(context, scenario.random("world"), machines);
    while (nodes.size() < scenario.shape().nodes()) {
      nodes.add(addMachine());
    }
    record = scenario.shape().formedBy(nodes, new UUID(random.nextLong(), random.nextLong()));
    nemesis = new Nemesis(context, network, nodes, record, scenario.random("nemesis"));
  }

  protected final SimNode addMachine() {
    machines.add(new SimNode(context, network, nextOrdinal++, random.split()));
    return machines.getLast();
  }

  public <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  public ClusterState map() {
    return context.history().newestMap().orElseThrow();
  }

  /** Repeats a command of meta until it has had its effect. */
  public void change(String claim, Supplier<MetaCommand> command, BooleanSupplier hasEffect) {
    await(
        claim,
        () -> {
          if (hasEffect.getAsBoolean()) {
            return true;
          }
          propose(command.get());
          return false;
        });
  }

  public void propose(MetaCommand command) {
    SimNode node = MetaClient.someNode(nodes, random);
    node.after(0, () -> MetaClient.propose(node, command));
  }

  public void pass(long millis) {
    context.events().runUntil(context.now() + millis * MILLI);
    for (SimNode node : nodes) {
      SimFailure.check(
          !node.isSuspended() || node.isOldCopy() || context.history().hasRemoved(node.id()),
          "a node with a sound disk is never suspended",
          node.ordinal());
    }
  }

  /** Lets a long time pass cheaply, while the running nodes go on with their work. */
  public void skipUntil(long time) {
    while (context.now() < time) {
      context.events().skip(Math.min(SKIP_NANOS_MAX, time - context.now()));
      pass(BETWEEN_SKIPS_MILLIS);
    }
  }

  public void await(String claim, BooleanSupplier holds) {
    awaitNone(
        claim, () -> Optional.of(map().operations().toString()).filter(_ -> !holds.getAsBoolean()));
  }

  /** Waits until all nodes are members, all operations have ended, and all replicas are equal. */
  public void awaitHealed() {
    var convergence = new ConvergenceChecker(context, nodes);
    awaitNone(
        "a healed cluster becomes whole again",
        () ->
            nodes.stream()
                .filter(node -> node.state() != SimNode.State.UP || node.paused())
                .map(node -> "node " + node.ordinal() + " takes no part")
                .findFirst()
                .or(this::shardOnLostNode)
                .or(() -> ConvergenceChecker.unfinished(map()))
                .or(
                    () ->
                        map().shards().stream()
                            .flatMap(shard -> convergence.missing(shard).stream())
                            .findFirst()));
  }

  /** The repair of such a shard may not have begun yet. */
  private Optional<String> shardOnLostNode() {
    List<Long> ids = nodes.stream().map(SimNode::id).toList();
    return map().shards().stream()
        .filter(shard -> !ids.containsAll(shard.nodes()))
        .findFirst()
        .map(shard -> "a lost node has a replica of " + shard);
  }

  private void awaitNone(String claim, Supplier<Optional<String>> obstacle) {
    long deadline = context.now() + WAIT_NANOS_MAX;
    for (var left = obstacle.get(); left.isPresent(); left = obstacle.get()) {
      SimFailure.check(context.now() < deadline, claim + " within two minutes", left.get());
      pass(100);
    }
  }

  /** Counts a fault or an effect for the summary, and shows it in the trace. */
  public void note(String what, List<SimNode> affected) {
    List<Integer> ordinals = affected.stream().map(SimNode::ordinal).toList();
    context.totals().count(what);
    context.trace().note("return", what.hashCode(), ordinals.hashCode(), () -> what + ordinals);
  }

  @Override
  public void close() {
    machines.forEach(SimNode::wipe);
  }
}
