package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.outcome.StrikeResult;
import dev.kvorum.chaos.outcome.StrikeResult.Killed;
import dev.kvorum.chaos.outcome.StrikeResult.Unmet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The load's end. A kill counts only if the clients ran on for a while after its nodes had ended: a
 * pod that is told to end serves for some seconds more, and a kill may come late.
 */
final class Aftermath {

  /** Covers an election, and requests after it. */
  private static final Duration EXPOSURE_MAX = Duration.ofSeconds(5);

  /** A pod's grace period. */
  private static final Duration OVERTIME_MAX = Duration.ofSeconds(60);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Target target;
  private final AdminApi admin;
  private final Timer timer;
  private final long durationNanos;
  private final long exposureNanos;
  private final long longestNanos;

  Aftermath(Target target, AdminApi admin, Settings settings, Timer timer) {
    this.target = target;
    this.admin = admin;
    this.timer = timer;
    durationNanos = settings.plan().duration().toNanos();
    exposureNanos = Math.min(EXPOSURE_MAX.toNanos(), durationNanos / 4);
    long judgeableNanos =
        Duration.ofSeconds(Load.OPERATIONS_MAX).dividedBy(settings.load().perSecond()).toNanos();
    longestNanos = Math.min(durationNanos + OVERTIME_MAX.toNanos(), judgeableNanos);
  }

  /**
   * Returns when the load may stop: at its planned end, or later if the clients have yet to meet a
   * kill.
   *
   * @return the strikes, in which each kill that the clients didn't meet is {@link Unmet}
   */
  List<StrikeResult> await(List<StrikeResult> strikes, long begunAtNanos)
      throws InterruptedException {
    long endNanos = begunAtNanos + durationNanos;
    long lastChanceNanos = begunAtNanos + Math.max(durationNanos, longestNanos) - exposureNanos;
    Set<String> running = new TreeSet<>();
    for (StrikeResult strike : strikes) {
      if (strike.result() instanceof Killed kill && strike.atNanos() - lastChanceNanos <= 0) {
        running.addAll(kill.nodes());
      }
    }
    if (!running.isEmpty()) {
      running = awaitEnds(running, lastChanceNanos);
      timer.sleep(exposureNanos);
    }
    timer.sleep(endNanos - timer.nanos());
    return judge(strikes, running, lastChanceNanos);
  }

  /** Returns the nodes that weren't seen to end. */
  private Set<String> awaitEnds(Set<String> killed, long untilNanos) throws InterruptedException {
    var running = new TreeSet<>(killed);
    while (true) {
      try {
        running.retainAll(target.ending(admin));
      } catch (IOException e) {
        // nothing was seen, so it is asked again
      }
      if (running.isEmpty() || timer.nanos() - untilNanos >= 0) {
        return running;
      }
      timer.sleep(POLL_INTERVAL.toNanos());
    }
  }

  /** A node that still runs spoils only its last kill: it was back before it was killed again. */
  private static List<StrikeResult> judge(
      List<StrikeResult> strikes, Set<String> running, long lastChanceNanos) {
    var unexplained = new TreeSet<>(running);
    var judged = new ArrayList<StrikeResult>();
    for (StrikeResult strike : strikes.reversed()) {
      StrikeResult.Result result = strike.result();
      if (result instanceof Killed kill) {
        List<String> survivors = kill.nodes().stream().filter(unexplained::contains).toList();
        survivors.forEach(unexplained::remove);
        if (strike.atNanos() - lastChanceNanos > 0) {
          result = new Unmet(kill, "it came when the load had to end");
        } else if (!survivors.isEmpty()) {
          result =
              new Unmet(kill, String.join(", ", survivors) + " was not seen to end under load");
        }
      }
      judged.addFirst(new StrikeResult(strike.strike(), strike.atNanos(), result));
    }
    return judged;
  }
}
