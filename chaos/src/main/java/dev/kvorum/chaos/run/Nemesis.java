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
import java.util.function.Consumer;

/**
 * Carries out a schedule's strikes at their times. Each is tried until it has killed a node or the
 * next is due; then it is missed, so that late strikes never come in a burst.
 */
final class Nemesis {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final StrikeResult.Result OVERDUE = new StrikeResult.Missed("it is overdue");

  private final Target target;
  private final AdminApi admin;
  private final Settings settings;
  private final Timer timer;
  private List<Target.Node> killedLast = List.of();

  Nemesis(Target target, AdminApi admin, Settings settings, Timer timer) {
    this.target = target;
    this.admin = admin;
    this.settings = settings;
    this.timer = timer;
  }

  /**
   * @param listener gets the result of each strike at once
   */
  List<StrikeResult> carryOut(Schedule schedule, long begunAtNanos, Consumer<StrikeResult> listener)
      throws InterruptedException {
    var deeds = new ArrayList<StrikeResult>();
    for (Strike strike : schedule.strikes()) {
      long untilNanos = begunAtNanos + schedule.until(strike).toNanos();
      StrikeResult.Result result = OVERDUE;
      if (!isPast(untilNanos)) {
        timer.sleep(begunAtNanos + strike.after().toNanos() - timer.nanos());
        result = strike(strike, untilNanos);
      }
      var strikeResult = new StrikeResult(strike, timer.nanos(), result);
      deeds.add(strikeResult);
      listener.accept(strikeResult);
    }
    return deeds;
  }

  private StrikeResult.Result strike(Strike strike, long untilNanos) throws InterruptedException {
    while (true) {
      StrikeResult.Result result = tryOnce(strike, untilNanos);
      if (result instanceof StrikeResult.Killed || isPast(untilNanos - POLL_INTERVAL.toNanos())) {
        return result;
      }
      timer.sleep(POLL_INTERVAL.toNanos());
    }
  }

  private StrikeResult.Result tryOnce(Strike strike, long untilNanos) {
    try {
      for (Target.Node killed : killedLast) {
        if (!settings.overlaps() && !target.isBack(killed, admin) && !warmsUp(killed)) {
          return new StrikeResult.Missed(killed.name() + " is not back yet");
        }
      }
      List<Target.Node> nodes = target.nodes();
      return switch (settings.targeting().find(strike, observe(nodes))) {
        case Targeting.NotNow(String why) -> new StrikeResult.Missed(why);
        // Looking takes seconds if nodes don't answer. A first kill is no burst, however late.
        case Targeting.Hit _ when isPast(untilNanos) && !killedLast.isEmpty() -> OVERDUE;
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

  /** A warm-up takes longer than the time between two kills, and the node is a member meanwhile. */
  private boolean warmsUp(Target.Node killed) throws IOException {
    return target.nodes().stream()
        .anyMatch(node -> node.name().equals(killed.name()) && admin.isWarmingUp(node.admin()));
  }

  private StrikeResult.Result kill(Strike strike, List<Target.Node> nodes, List<String> during)
      throws IOException {
    if (settings.asksPermit()) {
      for (Target.Node node : nodes) {
        AdminApi.Permission permission = admin.permit(node.admin());
        if (!permission.granted()) {
          return new StrikeResult.Missed(node.name() + " may not stop: " + permission.words());
        }
      }
    }
    killedLast = nodes; // a kill that fails may have ended them all the same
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

  private boolean isPast(long nanos) {
    return timer.nanos() - nanos >= 0;
  }
}
