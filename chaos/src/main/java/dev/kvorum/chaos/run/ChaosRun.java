package dev.kvorum.chaos.run;

import dev.kvorum.chaos.admin.AdminApi;
import dev.kvorum.chaos.checker.LinearizabilityChecker;
import dev.kvorum.chaos.checker.SerializabilityChecker;
import dev.kvorum.chaos.checker.SerializabilityChecker.Violation;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.Recorder;
import dev.kvorum.chaos.outcome.Conclusion;
import dev.kvorum.chaos.outcome.Exit;
import dev.kvorum.chaos.outcome.RunRecord;
import dev.kvorum.chaos.outcome.StrikeResult;
import dev.kvorum.chaos.report.RunReport;
import dev.kvorum.chaos.schedule.Schedule;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One run from its schedule to its report. */
public final class ChaosRun {

  /** The checker's steps for a whole run: a core does about a million a second. */
  private static final long STEPS_MAX = 100_000_000;

  private final Settings settings;
  private final Target target;
  private final PrintStream out;
  private final ReportFolder folder;

  /**
   * @param out gets the schedule, each strike at its time, and the report
   */
  public ChaosRun(Settings settings, Target target, PrintStream out) {
    this.settings = settings;
    this.target = target;
    this.out = out;
    this.folder = new ReportFolder(settings.folder());
  }

  public Exit run() throws InterruptedException {
    try (var admin = new AdminApi(settings.load().credentials())) {
      return carryOut(admin);
    } catch (IOException e) {
      return broken("could not go on: " + e.getMessage());
    }
  }

  /**
   * @throws IOException if the report can't be written
   */
  private Exit carryOut(AdminApi admin) throws IOException, InterruptedException {
    Schedule schedule = Schedule.of(settings.plan());
    String named = target.description() + ", clients through " + settings.load().endpoints();
    out.println("target: " + named);
    out.print(schedule.print());
    folder.schedule(schedule);
    var recorder = new Recorder();
    var traffic =
        new Traffic(settings.load(), settings.plan().seed(), recorder, settings.workload());
    long until = System.nanoTime() + settings.comeback().toNanos();
    Optional<String> refusal = refusal(traffic, admin, until);
    if (refusal.isPresent()) {
      return broken(refusal.get());
    }
    if (traffic.readAll(left(until)).isEmpty() || !traffic.learnMode(settings.comeback())) {
      return broken("the store does not answer, nothing was done: " + traffic.errorCounts());
    }
    refusal = traffic.workloadRefusal(settings.comeback());
    if (refusal.isPresent()) {
      return broken(refusal.get());
    }
    long begun = System.nanoTime();
    traffic.start();
    out.println("the store answers, its clients begin");
    List<StrikeResult> deeds = carryOutStrikes(schedule, admin, begun);
    deeds = new Aftermath(target, admin, settings, Timer.SYSTEM).await(deeds, begun);
    long ended = System.nanoTime();
    traffic.stop();
    Optional<Duration> comeback = traffic.readAll(settings.comeback());
    var run =
        new RunRecord(
            named,
            schedule,
            recorder.history(),
            traffic.transactions(),
            deeds,
            traffic.errorCounts(),
            begun,
            ended,
            comeback);
    return conclude(run);
  }

  /**
   * How many steps the checker may take for each of so many keys, so that it ends in two minutes.
   */
  public static long stepsMax(int keys) {
    return STEPS_MAX / keys;
  }

  private Optional<String> refusal(Traffic traffic, AdminApi admin, long untilNanos)
      throws InterruptedException {
    var check = new AccessCheck(settings.load(), Timer.SYSTEM);
    String onKeys = "read and write on chaos/ in the keyspace " + settings.load().keyspace();
    for (AccessCheck.Probe probe : traffic.probes()) {
      Optional<String> refusal = check.refusal(probe, onKeys, left(untilNanos));
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return settings.needsAdmin()
        ? check.refusal(() -> admin.probe(anyNode().admin()), "the admin level view", Duration.ZERO)
        : Optional.empty();
  }

  private Target.Node anyNode() throws IOException {
    return target.nodes().stream().findFirst().orElseThrow(() -> new IOException("no node runs"));
  }

  private static Duration left(long untilNanos) {
    return Duration.ofNanos(untilNanos - System.nanoTime());
  }

  private List<StrikeResult> carryOutStrikes(Schedule schedule, AdminApi admin, long begun)
      throws InterruptedException {
    return new Nemesis(target, admin, settings, Timer.SYSTEM)
        .carryOut(
            schedule,
            begun,
            strikeResult ->
                out.printf(
                    "%7.1f s  kill %d: %s%n",
                    (strikeResult.atNanos() - begun) / 1e9,
                    strikeResult.strike().number(),
                    strikeResult.description()));
  }

  /** The history is saved before it is checked, so that it is still there if the check fails. */
  private Exit conclude(RunRecord run) throws IOException {
    History history = run.history();
    folder.history(history);
    if (run.transactions().isPresent()) {
      folder.transactions(run.transactions().get());
    }
    out.printf("judging %d operations%n", history.operations().size());
    long since = System.nanoTime();
    Optional<Violation> violation = run.transactions().flatMap(SerializabilityChecker::check);
    Verdict verdict = new LinearizabilityChecker(stepsMax(settings.load().keys())).check(history);
    Duration judging = Duration.ofNanos(System.nanoTime() - since);
    Conclusion conclusion =
        violation
            .map(Conclusion::of)
            .orElseGet(() -> Conclusion.of(run, verdict, settings.successesMin()));
    var report = new RunReport(run, conclusion, judging, violation);
    folder.report(report);
    out.print(report.text());
    if (violation.isPresent()) {
      folder.violation(violation.get());
    } else if (verdict instanceof Verdict.Violated violated) {
      out.print(folder.violation(violated));
    }
    out.println("the report is in " + settings.folder().toAbsolutePath());
    announce(conclusion, report.summary());
    out.println(report.summary());
    return conclusion.exit();
  }

  private Exit broken(String why) {
    out.println(why);
    announce(new Conclusion(Exit.BROKEN, why), why);
    return Exit.BROKEN;
  }

  /** A failed announcement doesn't change the run's conclusion. */
  private void announce(Conclusion conclusion, String summary) {
    try {
      target.announce(conclusion, summary);
    } catch (IOException e) {
      out.println("not announced: " + e.getMessage());
    }
  }
}
