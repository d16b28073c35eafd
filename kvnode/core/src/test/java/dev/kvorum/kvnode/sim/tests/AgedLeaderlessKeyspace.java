package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.clients.LeaderlessClients.NAME;

import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The leaderless keyspace of an {@link AgedRun}, and its checks. It has one shard. */
record AgedLeaderlessKeyspace(
    DirectedCluster cluster, AgedMachines machines, AgedAdministrator administrator) {

  /** The manual allows a node that has just restarted to be three seconds ahead. */
  private static final long BETWEEN_WRITES_MILLIS = 3_100;

  void create() {
    Scenario.Shape shape = cluster.context().scenario().shape();
    List<Long> places =
        machines.shuffled().stream().limit(shape.replicationFactor()).map(SimNode::id).toList();
    administrator.await(
        "a new keyspace serves",
        () -> {
          if (cluster.map().keyspace(NAME).isEmpty()) {
            cluster.createKeyspace(NAME, shape.engine(), List.of(places), KeyspaceMode.LEADERLESS);
          }
          return cluster.isServing(NAME);
        });
  }

  /** Lets a node give a version by whatever date it has. The node may refuse. */
  void useDateOf(SimNode node) {
    cluster.begin(
        node, (store, deadline) -> store.writeToOne(NAME, Commands.put("dated", "v"), deadline));
  }

  void write(Command.Write command) {
    write(
        SimNode.thoseUp(machines.shuffled()).getFirst(),
        (store, deadline) -> store.write(NAME, command, deadline));
  }

  private void write(SimNode node, BiFunction<KeyValueStore, Long, Outcome.OfWrite> request) {
    administrator.await(
        "a leaderless write succeeds",
        () -> {
          Outcome.OfWrite outcome = cluster.ask(node, request);
          return outcome instanceof Outcome.Replaced || outcome instanceof Outcome.Deleted;
        });
  }

  /** Writes keys at replicas that are cut off from each other. All dates must be right. */
  void checkThatLaterWritesWin() {
    List<SimNode> holders =
        machines.shuffled().stream()
            .filter(node -> shard().votingNodes().contains(node.id()))
            .toList();
    String prefix = "race" + cluster.now() + "-";
    holders.forEach(cluster::isolate);
    // Each node writes one key first, and the key of its neighbour later.
    for (int i = 0; i < holders.size(); i++) {
      writeToOne(holders.get(i), prefix + i, "earlier");
    }
    cluster.pass(BETWEEN_WRITES_MILLIS);
    for (int i = 0; i < holders.size(); i++) {
      writeToOne(holders.get((i + 1) % holders.size()), prefix + i, "later");
    }
    holders.forEach(cluster::rejoin);
    awaitEqualReplicas();
    for (int i = 0; i < holders.size(); i++) {
      Optional<String> value = read(holders.get(i), prefix + i);
      SimFailure.check(
          value.equals(Optional.of("later")),
          "the later write wins",
          holders.get(i).ordinal(),
          value);
      cluster.totals().count("later writes that won");
    }
  }

  private void writeToOne(SimNode node, String key, String value) {
    write(node, (store, deadline) -> store.writeToOne(NAME, Commands.put(key, value), deadline));
  }

  void checkDeleted(SimNode node, String key) {
    awaitEqualReplicas();
    SimFailure.check(read(node, key).isEmpty(), "no deleted value returns", node.ordinal(), key);
  }

  private void awaitEqualReplicas() {
    var convergence = new ConvergenceChecker(cluster.context(), cluster.nodes());
    administrator.await(
        "leaderless replicas become equal", () -> convergence.missing(shard()).isEmpty());
  }

  private Optional<String> read(SimNode node, String key) {
    List<Outcome.OfRead> outcomes = new ArrayList<>();
    administrator.await(
        "a leaderless read succeeds",
        () -> {
          outcomes.add(
              cluster.ask(
                  node,
                  (store, deadline) ->
                      store.read(NAME, SimClient.bytes(key), Consistency.LINEARIZABLE, deadline)));
          return !(outcomes.getLast() instanceof Outcome.Refusal);
        });
    return outcomes.getLast() instanceof Outcome.Found found
        ? Optional.of(new String(found.value(), StandardCharsets.UTF_8))
        : Optional.empty();
  }

  private ShardDescriptor shard() {
    return cluster.map().shardsOf(NAME).getFirst();
  }
}
