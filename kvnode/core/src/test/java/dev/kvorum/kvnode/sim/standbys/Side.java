package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.UncheckedDateException;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.node.NodeComponents;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.faults.ClusterAmongFaults;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One of two clusters, and the network between it and the processes outside. */
final class Side extends ClusterAmongFaults {
  static final String NAME = ClusterState.DEFAULT_KEYSPACE;

  private static final int ANSWER_MILLIS_MAX = 12_000;

  /** Of the dates of all its machines. */
  private long aheadMillis;

  /** Whether requests and answers get lost, and requests arrive late. */
  private boolean hasFaults;

  Side(SimContext context) {
    super(context);
  }

  /** Forms the cluster, without faults. */
  void start() {
    nemesis.begin();
    endFaults();
    await("the cluster has the newest level", () -> map().level() == FeatureLevel.NEWEST);
  }

  void moveDate(long millis) {
    aheadMillis += millis;
    nodes.forEach(node -> node.clock().jump(millis));
  }

  /** The true time at which this cluster had a date. */
  long timeOf(long dateMillis) {
    return (dateMillis - aheadMillis - SimClock.DATE_MILLIS) * MILLI;
  }

  long dateMillis() {
    return SimClock.DATE_MILLIS + aheadMillis + context.now() / MILLI;
  }

  void beginFaults() {
    hasFaults = true;
    nemesis.resume();
  }

  void endFaults() {
    hasFaults = false;
    nemesis.rest();
  }

  /** All nodes lose power, and stay off until {@link #switchOn}. */
  void switchOff() {
    for (SimNode node : nodes) {
      nemesis.keepOff(node);
      node.die(node.disk()::crash);
      nodes.stream()
          .filter(other -> other != node)
          .forEach(other -> network.disconnect(node, other));
    }
  }

  void switchOn() {
    nodes.forEach(nemesis::letStart);
  }

  /** The keyspace that has the name, by the newest map. */
  Keyspace holder() {
    return map().keyspace(NAME).orElseThrow();
  }

  /**
   * Sends a request to any node. The result is empty if the connection fails, and never comes if
   * the answer is lost.
   */
  <T> CompletableFuture<Optional<T>> send(Function<NodeComponents, T> request) {
    var answer = new CompletableFuture<Optional<T>>();
    boolean isLate = hasFaults && random.nextInt(60) == 0;
    boolean losesAnswer = hasFaults && random.nextInt(60) == 0;
    context
        .events()
        .after(
            random.nextLong(isLate ? 40 * SECOND : 3 * MILLI),
            () -> {
              List<SimNode> running = SimNode.thoseUp(nodes);
              if (running.isEmpty()) {
                answer.complete(Optional.empty());
                return;
              }
              SimNode node = anyOf(running);
              node.onDeath(() -> answer.complete(Optional.empty()));
              node.serveAdmin(
                  core -> {
                    Optional<T> result = answerOf(request, core);
                    if (!losesAnswer) {
                      context
                          .events()
                          .after(random.nextLong(3 * MILLI), () -> answer.complete(result));
                    }
                  });
            });
    return answer;
  }

  /** A node answers these two exceptions with 503. */
  private static <T> Optional<T> answerOf(
      Function<NodeComponents, T> request, NodeComponents core) {
    try {
      return Optional.of(request.apply(core));
    } catch (UncheckedDateException | CutRefusedException _) {
      return Optional.empty();
    }
  }

  <T> CompletableFuture<Optional<T>> sendToAdmin(Function<ClusterControl, T> request) {
    return send(
        core ->
            request.apply(
                core.clusterControl(
                    (_, _) -> {
                      throw new SimFailure("nobody asks whether a node may stop");
                    },
                    new Deployment.Kubernetes("kvorum", "demo"),
                    Optional.empty())));
  }

  /** Waits for the answer to a request of an administrator, in a cluster without faults. */
  AdminRequestOutcome ask(Function<ClusterControl, AdminRequestOutcome> request) {
    return awaitAnswer(sendToAdmin(request)).orElseThrow();
  }

  Outcome.OfWrite write(Command command) {
    return call((store, deadline) -> store.write(NAME, command, deadline));
  }

  Outcome.OfRead read(String key) {
    return call(
        (store, deadline) ->
            store.read(NAME, ScriptedLog.bytes(key), Consistency.LINEARIZABLE, deadline));
  }

  /** Waits for the answer to a request of a client, in a cluster without faults. */
  <T> T call(BiFunction<KeyValueStore, Long, T> request) {
    return tryCall(request).orElseThrow();
  }

  <T> Optional<T> tryCall(BiFunction<KeyValueStore, Long, T> request) {
    return awaitAnswer(
        send(core -> request.apply(core.store(), core.context().clock().nanos() + SECOND)));
  }

  private <T> Optional<T> awaitAnswer(CompletableFuture<Optional<T>> answer) {
    for (int millis = 0; millis < ANSWER_MILLIS_MAX && !answer.isDone(); millis++) {
      pass(1);
    }
    return answer.getNow(Optional.empty());
  }

  /** An administrator repeats a request until it has had its effect. */
  void insist(
      String claim,
      Function<ClusterControl, AdminRequestOutcome> request,
      BooleanSupplier hasEffect) {
    long[] repeatAt = {context.now()};
    await(
        claim,
        () -> {
          if (hasEffect.getAsBoolean()) {
            return true;
          }
          if (context.now() >= repeatAt[0]) {
            repeatAt[0] = context.now() + SECOND;
            var _ = sendToAdmin(request);
          }
          return false;
        });
  }
}
