package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.admin.ClusterResponse;
import dev.kvorum.chaos.outcome.StrikeResult;
import dev.kvorum.chaos.schedule.ClusterSnapshot;
import dev.kvorum.chaos.schedule.Schedule;
import dev.kvorum.chaos.schedule.Strike;
import dev.kvorum.chaos.schedule.Targeting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Carries out a schedule's strikes at their times. Each is tried until it has killed a node or the
 * next is due.
 */
final class Nemesis {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Target target;
  private final AdminApi admin;
  private final Targeting targeting;
  private final boolean asksPermit;
  private final Consumer<StrikeResult> listener;

  /**
   * @param asksPermit whether nodes are asked first if they may stop, and killed only then
   * @param told gets the result of each strike at once
   */
  Nemesis(
      Target target,
      AdminApi admin,
      Targeting targeting,
      boolean asksPermit,
      Consumer<StrikeResult> told) {
    this.target = target;
    this.admin = admin;
    this.targeting = targeting;
    this.asksPermit = asksPermit;
    this.listener = told;
  }

  List<StrikeResult> carryOut(Schedule schedule, long begunAtNanos) throws InterruptedException {
    var deeds = new ArrayList<StrikeResult>();
    for (Strike strike : schedule.strikes()) {
      await(begunAtNanos + strike.after().toNanos());
      StrikeResult.Result result = strike(strike, begunAtNanos + schedule.until(strike).toNanos());
      var strikeResult = new StrikeResult(strike, System.nanoTime(), result);
      deeds.add(strikeResult);
      listener.accept(strikeResult);
    }
    return deeds;
  }

  private StrikeResult.Result strike(Strike strike, long untilNanos) throws InterruptedException {
    while (true) {
      StrikeResult.Result result = tryOnce(strike);
      if (result instanceof StrikeResult.Killed
          || System.nanoTime() + POLL_INTERVAL.toNanos() - untilNanos >= 0) {
        return result;
      }
      TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
    }
  }

  private StrikeResult.Result tryOnce(Strike strike) {
    try {
      List<Target.Node> nodes = target.nodes();
      return switch (targeting.find(strike, observe(nodes))) {
        case Targeting.NotNow(String why) -> new StrikeResult.Missed(why);
        case Targeting.Hit(List<String> names, List<String> during) ->
            kill(
                strike,
                nodes.stream().filter(node -> names.contains(node.name())).toList(),
                during);
      };
    } catch (IOException e) {
      return new StrikeResult.Missed(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  private StrikeResult.Result kill(Strike strike, List<Target.Node> nodes, List<String> during)
      throws IOException {
    if (asksPermit) {
      for (Target.Node node : nodes) {
        AdminApi.Permission permission = admin.permit(node.admin());
        if (!permission.granted()) {
          return new StrikeResult.Missed(node.name() + " may not stop: " + permission.words());
        }
      }
    }
    target.kill(nodes, strike.gracePeriod());
    return new StrikeResult.Killed(nodes.stream().map(Target.Node::name).toList(), during);
  }

  /**
   * The ids of nodes that don't answer stay unknown; the first node that answers describes the
   * cluster.
   */
  private ClusterSnapshot observe(List<Target.Node> nodes) throws IOException {
    Map<String, String> names = new HashMap<>();
    ClusterResponse answer = ClusterResponse.NOTHING;
    for (Target.Node node : nodes) {
      try {
        names.put(admin.nodeId(node.admin()), node.name());
        if (answer.leaders().isEmpty()) {
          answer = admin.cluster(node.admin());
        }
      } catch (IOException e) {
        // it starts, or has just died
      }
    }
    var signs = new TreeSet<>(answer.activities());
    signs.addAll(target.activities());
    return new ClusterSnapshot(
        nodes.stream().map(Target.Node::name).toList(), answer.leadersByName(names), signs);
  }

  private static void await(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
  }
}
