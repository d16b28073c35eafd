package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.Input;
import dev.kvorum.chaos.history.Output;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.checkers.SingleReplicaHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * A leaderless keyspace and its clients. Some of its keys are only used with majorities: their
 * history has to be linearizable. To the others a single replica may write: after all faults the
 * newest acknowledged write, or a newer one, has to be there.
 */
public final class LeaderlessClients {

  public static final String NAME = "leaderless";
  private static final int CLIENTS = 4;
  private static final int CLIENTS_ALONE = 8;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;
  private final Recorder recorder;
  private final SingleReplicaHistory singleReplicaHistory;
  private final LeaderlessKeys keys;
  private final Map<Long, Long> highestVersionByNode = new HashMap<>();
  private int lastClient;
  private int lastStoppedClient;

  public LeaderlessClients(SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.random = random;
    recorder = new Recorder(context::now);
    singleReplicaHistory = new SingleReplicaHistory(context.totals());
    keys = new LeaderlessKeys(context, random.split());
  }

  public void begin() {
    createLater();
    int clients = context.scenario().isMostlyLeaderless() ? CLIENTS_ALONE : CLIENTS;
    for (int i = 1; i <= clients; i++) {
      addClient();
    }
    if (context.scenario().has(Feature.LEADERLESS_BACKUPS)) {
      new LeaderlessBackupClient(this, random.split()).goOn();
    }
  }

  /** Begins one more client, also after {@link #stop}. */
  public void addClient() {
    new LeaderlessClient(this, ++lastClient, random.split()).goOn();
  }

  public void stop() {
    lastStoppedClient = lastClient;
  }

  boolean isStopped(int client) {
    return client <= lastStoppedClient;
  }

  boolean isStopped() {
    return isStopped(lastClient);
  }

  SimContext context() {
    return context;
  }

  List<SimNode> nodes() {
    return nodes;
  }

  Recorder recorder() {
    return recorder;
  }

  SingleReplicaHistory singleReplicaHistory() {
    return singleReplicaHistory;
  }

  LeaderlessKeys keys() {
    return keys;
  }

  /** Checks that a write gets a higher version than all that its node has given (rule L4). */
  Outcome.OfWrite checkRising(SimNode node, Supplier<Outcome.OfWrite> write) {
    long before = highestVersionByNode.getOrDefault(node.id(), 0L);
    Outcome.OfWrite outcome = write.get();
    if (outcome instanceof Outcome.Replaced(long version)) {
      SimFailure.check(
          version > before, "the versions of a node rise", node.ordinal(), version, before);
      highestVersionByNode.merge(node.id(), version, Math::max);
    }
    return outcome;
  }

  /** Asks for the keyspace until it exists. */
  public void createLater() {
    context
        .events()
        .after(
            random.nextLong(100 * MILLI),
            () -> {
              SimNode node = MetaClient.someNode(nodes, random);
              node.after(
                  node.shortly(),
                  () -> MetaClient.createKeyspace(node, NAME, KeyspaceMode.LEADERLESS, 2));
              if (!exists()) {
                createLater();
              }
            });
  }

  boolean exists() {
    return ConvergenceChecker.newest(nodes).flatMap(map -> map.keyspace(NAME)).isPresent();
  }

  /** Reads all keys of a healed cluster, and checks what clients have seen. */
  public void check(boolean hasLostNoNode) {
    List<SimNode> serving = SimNode.thoseUp(nodes);
    for (String key : keys.withMajorities()) {
      for (SimNode node : serving) {
        Recorder.Call call = recorder.invoke(0, key, Input.get());
        call.complete(output(readHealed(node, key)));
      }
    }
    switch (new LinearizabilityChecker().check(recorder.history())) {
      case Verdict.Linearizable _ -> context.totals().count("leaderless histories linearizable");
      case Verdict.Violated(var key, var smallest, var unexplained) ->
          throw new SimFailure(
              "a leaderless keyspace isn't linearizable: key %s, unexplained %s%n%s"
                  .formatted(key, unexplained, smallest.print()));
      case Verdict.Undecided(var key, var why) ->
          throw new SimFailure("undecided: leaderless key " + key + ", " + why);
    }
    if (hasLostNoNode) { // a write may have been on a lost disk only
      for (String key : keys.withOne()) {
        serving.forEach(node -> singleReplicaHistory.checkKept(key, readHealed(node, key)));
      }
    }
  }

  private Outcome.OfRead readHealed(SimNode node, String key) {
    long end = context.now() + 20 * SECOND;
    while (true) {
      var outcomes = new ArrayList<Outcome.OfRead>();
      node.serve(
          store ->
              outcomes.add(
                  store.read(
                      NAME,
                      SimClient.bytes(key),
                      Consistency.LINEARIZABLE,
                      node.clock().nanos() + SimClient.DEADLINE_NANOS)));
      while (outcomes.isEmpty()) {
        SimFailure.check(context.now() < end, "a healed node answers", node.ordinal(), key);
        context.events().runUntil(context.now() + MILLI);
      }
      if (!(outcomes.getFirst() instanceof Outcome.Refusal)) {
        return outcomes.getFirst();
      }
      SimFailure.check(
          context.now() < end,
          "a healed cluster serves its leaderless keyspace",
          node.ordinal(),
          key,
          outcomes);
    }
  }

  public static Optional<ShardDescriptor> shardOf(ClusterState map, String key) {
    int hash = PartitionKey.hash(SimClient.bytes(key));
    return map.allShardsOf(NAME).filter(shard -> shard.range().contains(hash)).findFirst();
  }

  static Output output(Outcome.OfRead outcome) {
    return switch (outcome) {
      case Outcome.Found found ->
          Output.found(new String(found.value(), StandardCharsets.UTF_8), found.version());
      case Outcome.Missing _ -> Output.NOT_FOUND;
      case Outcome.Refusal _ -> Output.FAILED;
    };
  }
}
