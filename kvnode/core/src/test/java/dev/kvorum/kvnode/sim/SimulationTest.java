package dev.kvorum.kvnode.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.sim.checkers.JournalHistory;
import dev.kvorum.kvnode.sim.clients.LeaderlessClient;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whole clusters under faults, checked by invariants and for linearizability.
 *
 * <p>{@code -Dsim.seed=7} runs one seed and writes a trace, {@code -Dsim.seeds=1000} runs more,
 * from {@code -Dsim.from=5000} on, and {@code -Dsim.seconds=30} sets the simulated time of each.
 * {@code docs/internals/simulation.md} has the details.
 */
class SimulationTest {

  /** The simulated time of each new seed. */
  private static final int SECONDS = Integer.getInteger("sim.seconds", 30);

  /** The first new seed: random, unless it is set. */
  private static final long FROM =
      Long.getLong("sim.from", RandomGenerator.getDefault().nextLong(1L << 20, 1L << 40));

  /**
   * Runs seeds that follow the {@link KnownSeeds}. A seed takes seconds, so without options only
   * one seed of three cheap kinds runs. {@link #keepsItsPromisesForKnownSeeds} covers every kind.
   */
  @Test
  void keepsItsPromisesUnderFaults() {
    Long seed = Long.getLong("sim.seed");
    int seconds = Integer.getInteger("sim.seconds", 10);
    boolean hasOptions =
        Stream.of("sim.kind", "sim.seed", "sim.seeds")
            .anyMatch(System.getProperties()::containsKey);
    List<Scenario.Kind> cheapKinds =
        List.of(Scenario.Kind.STEADY, Scenario.Kind.RESHAPED, Scenario.Kind.DECEIVED);
    for (Scenario.Kind kind : hasOptions ? kinds() : cheapKinds) {
      if (seed != null) {
        SeedRunner.replay(Scenario.of(kind, seed, seconds));
      } else {
        runs(
            kind,
            seeds(Long.getLong("sim.from", KnownSeeds.COUNT + 1), hasOptions ? 2 : 1),
            seconds);
      }
    }
  }

  /** Its receiver checks a snapshot of one chunk for seconds. */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void aSlowCheckCostsNoSecondSnapshot() {
    runs(Scenario.Kind.RESHAPED, List.of(89_100_210L), KnownSeeds.SECONDS);
  }

  /** A new leader gets a rejection from before the peer's snapshot, and then compacts its log. */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void aLateRejectionCostsNoSecondSnapshot() {
    runs(Scenario.Kind.TRANSACTED, List.of(9_400_269L), 10);
  }

  /** Only the leader applies a split. Its engine is damaged before it has opened the child. */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void rebuildsOfAParentLeaveACopyOfItsChild() {
    runs(Scenario.Kind.RECOVERED, List.of(9_500_215L), 10);
  }

  /** A node loses its replica between two attempts of a write, and the leader is cut off. */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void aWriteWhoseReplicaHasLeftDoesNotWaitForASilentLeader() {
    runs(Scenario.Kind.ZONED, List.of(110L), KnownSeeds.SECONDS);
  }

  /**
   * {@code -Dsim.seeds=} runs only the first ones. They run in a JVM with both compilers, which
   * pays off for so much work.
   */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void keepsItsPromisesForKnownSeeds() throws Exception {
    String count = Integer.getInteger("sim.seeds", KnownSeeds.COUNT).toString();
    Process seeds =
        JavaProcess.of(
                List.of("-Xmx2g", "-Dsim.kind=" + System.getProperty("sim.kind", "")),
                KnownSeeds.class.getName(),
                List.of(count))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String said = new String(seeds.getInputStream().readAllBytes(), UTF_8);
    System.out.print(said);
    assertEquals(0, seeds.waitFor(), said);
  }

  /** On a slow machine it runs fewer seeds, so that a kind takes less than half an hour. */
  @ParameterizedTest
  @MethodSource("kinds")
  @Tag("slow")
  void keepsItsPromisesForManyNewSeeds(Scenario.Kind kind) {
    runs(kind, seeds(FROM, 1_000), SECONDS, Duration.ofMinutes(25));
  }

  /** {@code -Dsim.minutes=} sets the duration; {@code .ci/soak} runs it beside other work. */
  @Test
  @Tag("soak")
  void keepsItsPromisesForAsManyNewSeedsAsThereIsTimeFor() {
    Scenario.Kind[] kinds = Scenario.Kind.values();
    System.out.printf("soak: seeds from %d on%n", FROM);
    SeedRunner.run(
        FROM,
        Long.MAX_VALUE,
        Duration.ofMinutes(Integer.getInteger("sim.minutes", 60)),
        seed ->
            Scenario.of(kinds[new SplittableRandom(seed).nextInt(kinds.length)], seed, SECONDS));
  }

  @Test
  @Tag("gate")
  @Tag("simulation")
  void doesTheSameForTheSameSeed() {
    for (long seed = 1; seed <= 6; seed++) {
      Scenario scenario = Scenario.of(seed, 10);
      long first = Simulation.run(scenario, Trace.SILENT).digest();
      long second = Simulation.run(scenario, new StringBuilder()).digest();
      assertEquals(first, second, "the digests of seed " + seed);
    }
  }

  /** Sets and maps without a defined order have another one in each process. */
  @Test
  @Tag("gate")
  @Tag("simulation")
  void doesTheSameInAnotherProcess() throws Exception {
    Process other =
        JavaProcess.of(List.of("-Xmx1g"), Digests.class.getName(), List.of())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String here = Digests.all();
    assertEquals(here, new String(other.getInputStream().readAllBytes(), UTF_8).strip());
  }

  /** Prints the digests of some seeds. */
  static final class Digests {
    private static final int SEEDS = 6;

    private Digests() {}

    public static void main(String[] args) {
      System.out.println(all());
    }

    static String all() {
      return Stream.of(Scenario.Kind.values())
          .flatMap(
              kind -> LongStream.rangeClosed(1, SEEDS).mapToObj(seed -> Scenario.of(kind, seed, 5)))
          .map(
              scenario ->
                  "%s %d: %x"
                      .formatted(
                          scenario.streams().kind(),
                          scenario.streams().seed(),
                          Simulation.run(scenario, Trace.SILENT).digest()))
          .collect(Collectors.joining("\n"));
    }
  }

  private static final Map<Scenario.Kind, List<String>> CHANGES =
      Map.of(
          Scenario.Kind.RESHAPED,
          List.of("shards made", "merge done", "move done", "permits to stop"),
          Scenario.Kind.LEADERLESS,
          List.of(
              LeaderlessClient.GROUPED_READS,
              LeaderlessClient.GROUPED_WRITES,
              "leaderless backups checked",
              JournalHistory.FETCHES,
              JournalHistory.GAPS_CLOSED),
          Scenario.Kind.BACKED_UP,
          List.of(
              "cuts checked",
              "restores checked",
              "restores that replaced a keyspace",
              "fills checked: RAFT"),
          Scenario.Kind.COUNTED,
          List.of(
              "shards made", "merge done", "late copies superseded", "writes of writers: RESULT"),
          Scenario.Kind.COMPARED,
          List.of("shards compared", "replacement done", "suspects replaced"),
          Scenario.Kind.ZONED,
          List.of("zones lost", "forwarded writes that left a lost leader"),
          Scenario.Kind.RECOVERED,
          List.of("shards fenced"),
          Scenario.Kind.AGED,
          List.of(
              "merge done",
              "outages during an operation",
              "reads of expired keys",
              "remaining lives checked",
              "later writes that won"),
          Scenario.Kind.INTERRUPTED,
          List.of("shards made", "merge done", "replicas rebuilt in place"),
          Scenario.Kind.RECORDED,
          List.of(
              "changes in sequence",
              "repeated changes dropped",
              "increments checked",
              "increments across a split or merge"));

  /** Only some seeds have these, so a few seeds may have none. */
  private static final Map<Scenario.Kind, List<String>> RARE_CHANGES =
      Map.of(
          Scenario.Kind.STEADY,
          List.of(
              "upgrades finished",
              "nodes that went back",
              "clusters that began below the floor",
              "snapshot chunks sent ahead"),
          Scenario.Kind.COMPARED,
          List.of("comparisons failed"),
          Scenario.Kind.AGED,
          List.of("decisions to COUNT", "decisions to DISMISS", "episodes: upgrade", "move done"),
          Scenario.Kind.RECOVERED,
          List.of("nodes back after a fence", "acknowledged writes that were only saved"),
          Scenario.Kind.RETURNED,
          List.of(
              "returns: PAUSE",
              "returns: SLEEP",
              "returns: MACHINE_PAUSE",
              "returns: PAUSE of all nodes",
              "returns: SLEEP of all nodes",
              "returns: MACHINE_PAUSE of all nodes",
              "returns: given-up pair",
              "returns: old disk",
              "returns: recent disk",
              "returns: old clone",
              "returns: recent clone",
              "returns: date step",
              "returns: missed date step",
              "absences in which writers were forgotten",
              "recent disks that were proved old",
              "later writes that won"),
          Scenario.Kind.MIRRORED,
          List.of(
              "promotions: SWITCHED",
              "promotions: SWITCHED in one cluster",
              "promotions: FORCED",
              "writes lost by forced promotions",
              "days without both clusters",
              "steps: Prepare ReadOnly"),
          Scenario.Kind.SHARED,
          List.of(
              "floods of PUTS with waits",
              "floods of PUTS with refusals",
              "floods of GROUPS with waits",
              "floods of LARGE_PUTS with waits",
              "floods of RECORDED_WRITES with refusals",
              "floods of TRANSACTIONS with waits",
              "floods of SCANS with waits",
              "floods of SNAPSHOTS with refusals",
              "floods of WATCHES with refusals"),
          Scenario.Kind.ZONED,
          List.of("shards with fewer replicas", "shards with more replicas"));

  /** All kinds, or those that {@code -Dsim.kind=} names, with commas between them. */
  static List<Scenario.Kind> kinds() {
    String only = System.getProperty("sim.kind", "");
    return only.isEmpty()
        ? List.of(Scenario.Kind.values())
        : Stream.of(only.split(",")).map(Scenario.Kind::valueOf).toList();
  }

  private static List<Long> seeds(long from, int defaultCount) {
    int count = Integer.getInteger("sim.seeds", defaultCount);
    return LongStream.range(from, from + count).boxed().toList();
  }

  static void runs(Scenario.Kind kind, List<Long> seeds, int seconds) {
    runs(kind, seeds, seconds, ChronoUnit.FOREVER.getDuration());
  }

  private static void runs(Scenario.Kind kind, List<Long> seeds, int seconds, Duration time) {
    System.out.printf("%s: %d seeds from %d on%n", kind, seeds.size(), seeds.getFirst());
    RunTotals runTotals =
        SeedRunner.run(0, seeds.size(), time, i -> Scenario.of(kind, seeds.get((int) i), seconds));
    if (runTotals.seeds() >= 10) {
      assertHappened(CHANGES.getOrDefault(kind, List.of()), runTotals);
    }
    if (runTotals.seeds() >= 200) {
      assertHappened(RARE_CHANGES.getOrDefault(kind, List.of()), runTotals);
    }
  }

  private static void assertHappened(List<String> changes, RunTotals runTotals) {
    for (String change : changes) {
      assertTrue(
          runTotals.counted(change) > 0, change + ": none, so the runs prove nothing about them");
    }
  }
}
