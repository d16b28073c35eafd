package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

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

  void judge(SimNode node, Load load) {
    long waitsBefore = heavyWaits();
    List<LightClient> clients =
        List.of(users.lightClient(node, load), users.lightClient(node, users.someLoad()));
    Flood flood = users.flood(node, load);
    flood.begin(nodes, () -> clients.forEach(LightClient::afterWave));
    await(
        "the light user gets answers",
        () -> clients.stream().allMatch(each -> each.answers().size() >= ProgressChecker.ANSWERS));
    flood.end();
    for (LightClient client : clients) {
      ProgressChecker.check(
          "%s beside %s at node %d".formatted(client.load(), load, node.ordinal()),
          client.answers());
    }
    await("the heavy user gets answers", () -> !flood.hasRequestsUnderWay());
    String judged = "floods of " + load;
    context.totals().count(judged + " judged");
    if (heavyWaits() > waitsBefore) {
      context.totals().count(judged + " that waited");
    }
    if (flood.hasUnservedRequests()) {
      context.totals().count(judged + " that were refused");
    }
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
