package dev.kvorum.operator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The chaos job with its manifest's settings, and with kills of chosen nodes at chosen times. */
@OnKubernetes
@Tag("chaos")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChaosJobTest {

  /** The lines of the report that go into the run's output. */
  private static final Pattern TOLD =
      Pattern.compile(
          "(verdict|kills|operations|answered|failed|unknown|longest|came back)[^:]*: ");

  /** The seed of the short form; the long one uses a random seed and prints it. */
  private static final String SEED = "20251122";

  /** Low enough for machines on which nodes take minutes to come back. */
  private static final int SUCCESSES_MIN = 200;

  private static final Duration COMEBACK = Duration.ofMinutes(10);

  private static final int PROVED_NOTHING = 3;

  private static final int BROKEN = 5;

  @Test
  @Order(1)
  void nothingIsLostUnderAKillEveryTenSeconds(TestCluster cluster) throws IOException {
    cluster.apply("{}");
    cluster.awaitSettled();
    Duration duration =
        cluster.settings().isLong() ? Duration.ofMinutes(10) : Duration.ofSeconds(75);
    var job = ChaosJob.begin(cluster, "demo-chaos", settings(cluster, duration, Map.of()));
    Ended ended = ended(cluster, job, duration, "a kill every 10 s");
    passed(job, ended);
    ended
        .report()
        .lines()
        .filter(line -> TOLD.matcher(line).lookingAt())
        .forEach(line -> cluster.figure("%s", line));
    Duration whole = cluster.awaitSettled();
    cluster.figure("whole %d s after the last kill's load ended", whole.toSeconds());
  }

  @Test
  void nothingIsLostInAClosedCluster(TestCluster cluster) throws IOException {
    cluster.apply(
        "{'tls': {'nodes': 'Required', 'clients': 'Required'}, 'access': {'mode': 'Enforced'}}");
    cluster.awaitSettled();
    Duration duration = Duration.ofSeconds(cluster.settings().isLong() ? 300 : 75);
    var tokenless = ChaosJob.begin(cluster, "tokenless", settings(cluster, duration, Map.of()));
    assertEquals(BROKEN, tokenless.awaitEnd(Duration.ZERO));
    assertTrue(tokenless.report().contains("The job has no token"), tokenless.report());
    var job = ChaosJob.beginClosed(cluster, "closed", settings(cluster, duration, Map.of()));
    passed(job, ended(cluster, job, duration, "a closed cluster"));
    cluster.awaitSettled();
  }

  /**
   * A job that kills chosen nodes, in chosen phases of an operation.
   *
   * @param before the change of the spec before the job
   * @param meanwhile the change of the spec once the first kill is due, so that a kill is always
   *     waiting for its phase
   * @param phases the phases in which kills are allowed; none: at any time
   */
  private record Aimed(
      String kills, boolean byPermit, String before, String meanwhile, List<String> phases) {

    /** Phases are short. Without phases, nodes need time to come back between kills. */
    Duration interval() {
      return Duration.ofSeconds(phases.isEmpty() ? 12 : 4);
    }

    String words() {
      return kills
          + (phases.isEmpty() ? "" : " during " + String.join(" or ", phases))
          + (byPermit ? ", by permit" : "");
    }
  }

  /** The cluster splits its shards before it drains a node. */
  private static final Aimed COMBINED =
      new Aimed(
          "leader:1",
          true,
          "{'replicas': 4}",
          "{'replicas': 3, 'shards': 8}",
          List.of("reshard", "draining"));

  private static final List<Aimed> EACH =
      List.of(
          new Aimed("leader:1", false, "{}", "{}", List.of()),
          new Aimed("all", false, "{}", "{}", List.of()),
          new Aimed("random,leader", true, "{}", "{}", List.of()),
          new Aimed("random", false, "{'replicas': 4}", "{'replicas': 3}", List.of("draining")),
          new Aimed("random", false, "{}", "{'replicas': 4}", List.of("joining", "move")),
          new Aimed("leader", false, "{}", "{'shards': 32}", List.of("reshard")),
          COMBINED);

  private static final String AS_APPLIED = "{'replicas': 3, 'shards': 4}";
  private static final Duration AIMED_FOR = Duration.ofSeconds(40);

  /** On a slow machine a phase may be over before the job has found a node to kill. */
  private static final int TRIES_MAX = 3;

  @Test
  @Order(2)
  void killsFindThoseTheyAreAimedAt(TestCluster cluster) throws IOException {
    cluster.apply("{}");
    cluster.awaitSettled();
    int number = 0;
    for (Aimed aimed : cluster.settings().isLong() ? EACH : List.of(COMBINED)) {
      number++;
      killsAsAimed(cluster, aimed, "demo-chaos-aimed-" + number);
    }
    cluster.awaitSettled();
  }

  private static void killsAsAimed(TestCluster cluster, Aimed aimed, String name)
      throws IOException {
    for (int tries = 1; !killsIn(cluster, aimed, name + "-" + tries, tries == TRIES_MAX); tries++) {
      cluster.figure("%s: nothing was killed in try %d", aimed.words(), tries);
    }
  }

  /** Returns whether something was killed; on the last try it must be. */
  private static boolean killsIn(TestCluster cluster, Aimed aimed, String name, boolean isLast)
      throws IOException {
    cluster.change(aimed.before());
    cluster.awaitSettled();
    Map<String, String> more =
        Map.of(
            "KILLS", aimed.kills(),
            "ASK_PERMIT", String.valueOf(aimed.byPermit()),
            "DURING", String.join(",", aimed.phases()),
            "INTERVAL", aimed.interval().toSeconds() + "s");
    var job = ChaosJob.begin(cluster, name, settings(cluster, AIMED_FOR, more));
    job.awaitLoad();
    Time.pass(aimed.interval().multipliedBy(5).dividedBy(4)); // the first kill is due by then
    cluster.change(aimed.meanwhile());
    Ended ended = ended(cluster, job, AIMED_FOR, aimed.words());
    if (ended.killedNothing() && !isLast) {
      cluster.change(AS_APPLIED);
      cluster.awaitSettled();
      return false;
    }
    passed(job, ended);
    cluster.figure("%s: %s", aimed.words(), found(ended.report(), "kills: .*"));
    List<String> kills = ended.report().lines().filter(line -> line.contains(": killed ")).toList();
    kills.forEach(line -> cluster.figure("%s", line.strip()));
    // An exit code of 0 implies that there was a kill.
    if (!aimed.phases().isEmpty()) {
      assertTrue(
          kills.stream()
              .allMatch(
                  line -> aimed.phases().stream().anyMatch(line.split("during")[1]::contains)),
          kills::toString);
    }
    cluster.change(AS_APPLIED);
    return true;
  }

  /** These settings and those of the short or long form. */
  static Map<String, String> settings(
      TestCluster cluster, Duration duration, Map<String, String> more) {
    var settings = new TreeMap<>(more);
    settings.put("DURATION", duration.toSeconds() + "s");
    settings.put("COMEBACK", COMEBACK.toMinutes() + "m");
    if (!cluster.settings().isLong()) {
      settings.put("SEED", SEED);
      settings.put("MIN_SUCCESSES", String.valueOf(SUCCESSES_MIN));
      // Half of the usual load, since nodes have to start meanwhile, also on a small machine.
      settings.put("CLIENTS", "32");
      settings.put("RATE", "160");
    }
    return settings;
  }

  private record Ended(int exit, String report) {

    /** Whether the only problem is that nothing was killed under load. */
    boolean killedNothing() {
      return exit == PROVED_NOTHING
          && report
              .lines()
              .anyMatch(
                  line -> line.matches("because: (nothing was killed|the clients met no kill.*)"));
    }
  }

  private static Ended ended(TestCluster cluster, ChaosJob job, Duration duration, String what) {
    // The job may wait for the cluster both before and after its load.
    int exit = job.awaitEnd(duration.plus(COMEBACK.multipliedBy(2)));
    String report = job.report();
    cluster.figure(
        "%d s, %s, %s: exit code %d (must be 0)",
        duration.toSeconds(), what, found(report, "seed \\d+"), exit);
    return new Ended(exit, report);
  }

  private static void passed(ChaosJob job, Ended ended) {
    assertEquals(0, ended.exit(), ended.report());
    assertTrue(ended.report().contains("seed"), ended.report());
    job.assertAnnounced();
  }

  private static String found(String text, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    return matcher.find() ? matcher.group() : "no " + pattern;
  }
}
