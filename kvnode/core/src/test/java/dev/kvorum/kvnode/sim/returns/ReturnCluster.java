package dev.kvorum.kvnode.sim.returns;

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
import dev.kvorum.kvnode.sim.faults.Nemesis;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNetwork;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The machines of a {@link ReturnedRun}, with their usual faults, and the passing of time. */
final class ReturnCluster implements AutoCloseable {

  /**
   * A running node takes skipped time for a pause of its process. A skip is shorter than the minute
   * after which its peers count it as silent.
   */
  private static final long SKIP_NANOS_MAX = 45 * SECOND;

  /** Between two skips the nodes exchange pings and heartbeats, and commit entries. */
  private static final long BETWEEN_SKIPS_MILLIS = 60;

  /** A leaderless replica waits for up to 64 s before it repeats a sweep that has failed. */
  private static final long WAIT_NANOS_MAX = 120 * SECOND;

  final SimContext context;
  final SplittableRandom random;
  final SimNetwork network;
  final Nemesis nemesis;

  /** All machines but clones. */
  final List<SimNode> nodes = new ArrayList<>();

  private final List<SimNode> machines = new ArrayList<>();
  private final BootstrapRecord record;
  private int nextOrdinal;

  ReturnCluster(SimContext context) {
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

  private SimNode addMachine() {
    machines.add(new SimNode(context, network, nextOrdinal++, random.split()));
    return machines.getLast();
  }

  SimNode bootClone(DiskImage image) {
    SimNode clone = addMachine();
    clone.restore(image);
    clone.boot(record);
    return clone;
  }

  void removeClone(SimNode clone) {
    SimFailure.check(
        map().nodes().stream().noneMatch(node -> node.address().equals(clone.address().toString())),
        "a clone never takes the place of its original");
    clone.wipe();
    disconnect(clone);
    machines.remove(clone);
  }

  /** Switches a machine off, and starts it from an image of its disk. */
  void putBack(SimNode node, DiskImage image) {
    node.restore(image);
    disconnect(node);
    nemesis.start(node);
  }

  /** Gives a machine an empty disk, with which it joins as a new node. */
  void replaceDisk(SimNode node) {
    long former = node.id();
    node.wipe();
    disconnect(node);
    nemesis.letJoin(node, SECOND);
    await("a new disk takes the place of the old one", () -> context.history().hasRemoved(former));
  }

  void disconnect(SimNode node) {
    others(List.of(node)).forEach(other -> network.disconnect(node, other));
  }

  /** Cuts these nodes off from the others, and returns what mends that. */
  Runnable cutOff(List<SimNode> side) {
    List<SimNode> rest = others(side);
    side.forEach(one -> rest.forEach(other -> network.cutBothWays(one, other)));
    return () -> side.forEach(one -> rest.forEach(other -> network.mendBothWays(one, other)));
  }

  List<SimNode> others(List<SimNode> than) {
    return nodes.stream().filter(node -> !than.contains(node)).toList();
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> order = new ArrayList<>(items);
    Collections.shuffle(order, random);
    return order;
  }

  /** At least one node, unless the cluster has only one. */
  List<SimNode> minority() {
    int most = (nodes.size() - 1) / 2;
    return shuffled(nodes).subList(0, most == 0 ? 0 : random.nextInt(1, most + 1));
  }

  ClusterState map() {
    return context.history().newestMap().orElseThrow();
  }

  /** Repeats a command of meta until it has had its effect. */
  void change(String claim, Supplier<MetaCommand> command, BooleanSupplier hasEffect) {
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

  void propose(MetaCommand command) {
    SimNode node = MetaClient.someNode(nodes, random);
    node.after(0, () -> MetaClient.propose(node, command));
  }

  void pass(long millis) {
    context.events().runUntil(context.now() + millis * MILLI);
    for (SimNode node : nodes) {
      SimFailure.check(
          !node.isSuspended() || node.isOldCopy() || context.history().hasRemoved(node.id()),
          "a node with a sound disk is never suspended",
          node.ordinal());
    }
  }

  /** Lets a long time pass cheaply, while the running nodes go on with their work. */
  void skipUntil(long time) {
    while (context.now() < time) {
      context.events().skip(Math.min(SKIP_NANOS_MAX, time - context.now()));
      pass(BETWEEN_SKIPS_MILLIS);
    }
  }

  void await(String claim, BooleanSupplier holds) {
    awaitNone(
        claim, () -> Optional.of(map().operations().toString()).filter(_ -> !holds.getAsBoolean()));
  }

  /** Waits until all nodes are members, all operations have ended, and all replicas are equal. */
  void awaitHealed() {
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
  void note(String what, List<SimNode> affected) {
    List<Integer> ordinals = affected.stream().map(SimNode::ordinal).toList();
    context.totals().count(what);
    context.trace().note("return", what.hashCode(), ordinals.hashCode(), () -> what + ordinals);
  }

  @Override
  public void close() {
    machines.forEach(SimNode::wipe);
  }
}
