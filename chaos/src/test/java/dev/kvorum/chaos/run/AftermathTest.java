package dev.kvorum.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.admin.ClusterCredentials;
import dev.kvorum.chaos.outcome.StrikeResult;
import dev.kvorum.chaos.schedule.GracePeriod;
import dev.kvorum.chaos.schedule.KillKind;
import dev.kvorum.chaos.schedule.Plan;
import dev.kvorum.chaos.schedule.Strike;
import dev.kvorum.chaos.schedule.Targeting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The end of a run of 20 s, whose kills all aim at the node a. */
class AftermathTest {

  private static final String KILLED = "killed a";
  private static final String LATE = "missed: told a to end, but it came when the load had to end";
  private static final String UNSEEN =
      "missed: told a to end, but a was not seen to end under load";

  private final FakeTimer timer = new FakeTimer();
  private int perSecond = 320;
  private int endsAtSecond;
  private int answersFromSecond;

  @Test
  void aRunWhoseKillWasMetEndsOnTime() throws InterruptedException {
    endsAtSecond = 12;

    assertEquals(List.of(KILLED), afterKillsAt(10));
    assertEquals(20, timer.seconds());
  }

  @Test
  void aRunWithoutKillsEndsOnTime() throws InterruptedException {
    endsAtSecond = Integer.MAX_VALUE;

    assertEquals(List.of(), afterKillsAt());
    assertEquals(20, timer.seconds());
  }

  @Test
  void theLoadGoesOnUntilTheClientsHaveMetALateKill() throws InterruptedException {
    endsAtSecond = 34;

    assertEquals(List.of(KILLED), afterKillsAt(28));
    assertEquals(39, timer.seconds());
  }

  @Test
  void aNodeThatOutlivesTheLoadSpoilsOnlyItsLastKill() throws InterruptedException {
    endsAtSecond = 76;

    assertEquals(List.of(KILLED, UNSEEN), afterKillsAt(5, 15));
    assertEquals(80, timer.seconds());
  }

  @Test
  void aKillAfterTheOvertimeIsMissed() throws InterruptedException {
    assertEquals(List.of(LATE), afterKillsAt(78));
    assertEquals(78, timer.seconds());
  }

  @Test
  void theHistoryStaysSmallEnoughToBeJudged() throws InterruptedException {
    perSecond = 20_000;

    assertEquals(List.of(KILLED, LATE), afterKillsAt(5, 16));
    assertEquals(21, timer.seconds());
  }

  @Test
  void aTargetThatDoesNotAnswerIsAskedAgain() throws InterruptedException {
    answersFromSecond = 30;

    assertEquals(List.of(KILLED), afterKillsAt(10));
    assertEquals(35, timer.seconds());
  }

  @Test
  void anEndThatNobodySawDoesNotCount() throws InterruptedException {
    answersFromSecond = Integer.MAX_VALUE;

    assertEquals(List.of(UNSEEN), afterKillsAt(10));
  }

  private List<String> afterKillsAt(int... seconds) throws InterruptedException {
    var kind = new KillKind.AnyNode();
    var grace = new GracePeriod.Own();
    var plan =
        new Plan(1, Duration.ofSeconds(20), Duration.ofSeconds(10), List.of(kind), List.of(grace));
    var strikes = new ArrayList<StrikeResult>();
    for (int second : seconds) {
      timer.sleep(Duration.ofSeconds(second).toNanos() - timer.nanos());
      strikes.add(
          new StrikeResult(
              new Strike(strikes.size() + 1, plan.interval(), kind, grace, 0),
              timer.nanos(),
              new StrikeResult.Killed(List.of("a"), List.of())));
    }
    var settings =
        new Settings(
            plan,
            new Targeting(Set.of()),
            Loads.with(ClusterCredentials.NONE, perSecond),
            Workload.REGISTERS,
            false,
            false,
            0,
            Duration.ZERO,
            Path.of("unused"));
    try (var admin = new AdminApi(ClusterCredentials.NONE)) {
      return new Aftermath(new EndingNode(), admin, settings, timer)
          .await(strikes, 0).stream().map(StrikeResult::description).toList();
    }
  }

  private final class EndingNode extends IdleTarget {

    @Override
    public Set<String> ending(AdminApi admin) throws IOException {
      if (timer.seconds() < answersFromSecond) {
        throw new IOException("no answer");
      }
      return timer.seconds() < endsAtSecond ? Set.of("a") : Set.of();
    }
  }
}
