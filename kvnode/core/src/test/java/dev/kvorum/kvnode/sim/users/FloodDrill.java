package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ProgressChecker;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Floods the healed cluster, where no fault can excuse a refusal of the light user. That user has
 * two clients: one sends what the heavy user sends, and the other sends any kind of request. A
 * flood lasts until both clients have enough answers for the {@link ProgressChecker}.
 */
record FloodDrill(SimContext context, List<SimNode> nodes, TwoUsers users) {

  private static final long TIMEOUT_NANOS = 60 * SECOND;

  /**
   * Until the next report, a node assumes that the others have grown as it has, even if it has just
   * received the records of a whole replica. It may refuse any user's records meanwhile.
   */
  private static final long REPORT_NANOS_MAX = SECOND;

  void judge(SimNode node, Load load) {
    if (load == Load.RECORDED_WRITES) {
      context.events().runUntil(context.now() + REPORT_NANOS_MAX);
    }
    await("the leaders have rested from the snapshots of earlier floods", this::takesSnapshots);
    long waitsBefore = heavyWaits();
    List<LightClient> clients =
        List.of(users.lightClient(node, load), users.lightClient(node, users.someLoad()));
    SimFlood flood = users.flood(node, load);
    flood.begin(nodes, () -> clients.forEach(LightClient::afterWave));
    await(
        "the light user gets answers",
        () -> clients.stream().allMatch(each -> each.answers().size() >= ProgressChecker.ANSWERS));
    flood.end();
    clients.forEach(client -> check(client, load, node));
    await("the heavy user gets answers", () -> !flood.hasRequestsUnderWay());
    String floods = "floods of " + load;
    context.totals().count(floods + " judged");
    context.totals().add(floods + " with waits", Long.signum(heavyWaits() - waitsBefore));
    context.totals().add(floods + " with refusals", flood.hasRefusals() ? 1 : 0);
  }

  private static void check(LightClient client, Load flooded, SimNode node) {
    var progress =
        new ProgressChecker(
            "%s beside %s at node %d".formatted(client.load(), flooded, node.ordinal()),
            client.answers());
    if (mayBeRefused(client.load(), flooded, node)) {
      progress.checkSomeServed();
    } else {
      progress.checkAllServed();
    }
  }

  /**
   * Two limits may refuse the light user. The pauses of snapshots may take only 3 % of the time,
   * and with slow logs that user's own snapshots can use up this time. And a node that lacks a
   * shard doesn't see the records that the heavy user has made there through other nodes.
   */
  private static boolean mayBeRefused(Load sent, Load flooded, SimNode node) {
    boolean hasAllShards =
        node.map().orElseThrow().shardsOf(TwoUsers.KEYSPACE).stream()
            .allMatch(shard -> shard.placeOn(node.id()).isPresent());
    return (sent == Load.SNAPSHOTS && flooded.logMillis > 0)
        || (sent == Load.RECORDED_WRITES && flooded == sent && !hasAllShards);
  }

  private boolean takesSnapshots() {
    return SimNode.thoseUp(nodes).stream()
        .flatMap(node -> node.replicas().stream())
        .noneMatch(RaftReplica::refusesSnapshots);
  }

  private long heavyWaits() {
    return context.totals().counted(SimClock.WAITS_OF + TwoUsers.HEAVY);
  }

  private void await(String claim, BooleanSupplier holds) {
    long deadline = context.now() + TIMEOUT_NANOS;
    while (!holds.getAsBoolean()) {
      SimFailure.check(context.now() < deadline, claim);
      context.events().runUntil(context.now() + 10 * MILLI);
    }
  }
}
