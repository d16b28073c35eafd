package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.delete;
import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.log.ChecksummedJson.ChecksumStatus;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.map.MetaFile;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimClock;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leaderless versions under wrong dates, and after their correction. */
class VersionDatesTest {
  private static final String CARTS = "carts";
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long YEAR = 365 * DAY;

  private final DirectedCluster cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY);
  private final SimNode wrong = cluster.node(2);

  /** The file as 0.5.0 reads and writes it. */
  record ReleasedLimit(long below) {}

  @AfterEach
  void close() {
    cluster.close();
  }

  /** How far a date is from the true one: 1970, 2300, and random distances of all sizes. */
  static LongStream errors() {
    var random = new SplittableRandom(1);
    return LongStream.concat(
        LongStream.of(-SimClock.DATE_MILLIS, 273 * YEAR, 170 * YEAR),
        LongStream.of(-DAY, -6 * YEAR, DAY, 40 * YEAR)
            .map(size -> (long) (size * random.nextDouble(0.1, 1))));
  }

  @ParameterizedTest
  @MethodSource("errors")
  void theDateOfAMinorityGetsIntoNoVersion(long error) {
    begin();
    wrong.clock().jump(error);
    cluster.pass(error > 0 ? 2_500 : 1_000); // a step forward stops writes for two seconds
    assertAhead(0, writeToOne(wrong, "after the jump"));
    restart(wrong);
    assertAhead(0, writeToOne(wrong, "at the start"));

    cluster.isolate(wrong);
    restart(wrong);
    cluster.pass(5_000);
    cluster.rejoin(wrong);
    assertAhead(0, write(wrong, put("k", "after the partition")));

    wrong.clock().set();
    restart(wrong);
    cluster.nodes().forEach(node -> assertAhead(0, writeToOne(node, "corrected")));
  }

  /** Two of five nodes are a minority, but most of the three that run. */
  @Test
  void theDateOfAMinorityGetsIntoNoVersionWhileOtherNodesAreDown() {
    var shape = new Scenario.Shape(5, 1, 5, EngineKind.MEMORY);
    try (var five = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      five.raiseLevel();
      five.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
      five.until("it serves", () -> five.isServing(CARTS));
      five.pass(2_000);
      five.nodes().forEach(five::kill);
      five.nodes().subList(0, 2).forEach(node -> node.clock().jump(10 * YEAR));
      five.nodes().subList(0, 3).forEach(five::boot);
      five.pass(5_000);
      for (SimNode node : five.nodes().subList(0, 3)) {
        Outcome.OfWrite outcome =
            five.ask(node, (store, until) -> store.writeToOne(CARTS, put("k", "v"), until));
        long version = assertInstanceOf(Outcome.Replaced.class, outcome).version();
        assertTrue(
            Version.millisOf(version) < SimClock.DATE_MILLIS + DAY, "node " + node.ordinal());
      }
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("errors")
  void theLaterWriteWinsAfterANodeThatWasCutOffHasWrittenUnderAWrongDate(long error) {
    begin();
    long acknowledged = writeCutOff(error);
    cluster.rejoin(wrong);
    cluster.pass(7_000);

    cluster.nodes().forEach(cluster::isolate);
    for (int ordinal : List.of(0, 2, 1, 0)) {
      cluster.pass(1_000);
      long next = writeToOne(cluster.node(ordinal), "v");
      assertTrue(next > acknowledged, "the write of node " + ordinal + " loses");
      acknowledged = next;
    }
  }

  @Test
  void aDateThatIsCorrectedInAPartitionCountsAtOnce() {
    begin();
    writeCutOff(-DAY);
    cluster.pass(2_500); // a step forward stops writes for two seconds
    assertAhead(0, writeToOne(wrong, "v"));
  }

  @Test
  void whereVersionsAreAheadANodeThatWasDownHasTheTimeOfTheOthersWithoutThem() throws IOException {
    begin();
    restartWithStoredTime(cluster.node(0), YEAR);
    cluster.pass(3_000);
    cluster.kill(wrong);
    cluster.pass(30_000);
    long earlier = write(cluster.node(0), put("k", "earlier"));
    assertTrue(Version.millisOf(earlier) > trueMillis() + YEAR - DAY);

    cluster.isolate(wrong);
    cluster.boot(wrong);
    long later = writeToOne(wrong, "later");
    cluster.pass(3_000);

    assertTrue(earlier < later);
    assertTrue(later < write(cluster.node(0), put("k", "last")));
  }

  @Test
  void aStoredTimeBeyondTheRangeIsResetAndNoKeyGoesBack() throws IOException {
    begin();
    restartWithStoredTime(wrong, YEAR);
    long acknowledged = write(wrong, put("k", "v"));
    cluster.nodes().forEach(cluster::kill);
    for (SimNode node : cluster.nodes()) {
      storeTime(node, (223 + 25L * node.ordinal()) * YEAR);
    }
    cluster.nodes().forEach(cluster::boot);

    assertAhead(0, write(wrong, put("other", "v")));
    assertTrue(write(wrong, put("k", "later")) > acknowledged);
  }

  @Test
  void nodesThatNeverAgreeOnADateWriteInOrder() {
    begin();
    cluster.nodes().forEach(node -> node.clock().jump(5_000L * (node.ordinal() - 1)));
    cluster.nodes().forEach(cluster::kill);
    cluster.pass(60_000);
    cluster.nodes().forEach(cluster::boot);
    long last = 0;
    for (SimNode node : cluster.nodes().reversed()) {
      long next = writeToOne(node, "v");
      assertAhead(0, next);
      assertTrue(next > last);
      last = next;
      cluster.pass(1_000);
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("errors")
  void rulesL9AndL10_aPurgeUnderWrongDatesKeepsWritesAndBringsNoValueBack(long error) {
    begin();
    write(wrong, put("deleted", "v"));
    writeCutOff(error);
    cluster.others(wrong).forEach(node -> node.clock().jump(error / 2));
    cluster.pass(5_000);
    long deletion = write(cluster.node(0), delete("deleted"));
    cluster.pass(Scenario.DIRECTED_SWEEP_INTERVAL.toMillis() + 30_000);
    assertEquals(0, forgotten());

    cluster.nodes().forEach(node -> node.clock().set());
    cluster.rejoin(wrong);
    cluster.until("the deletion is forgotten", () -> forgotten() >= deletion);

    for (SimNode node : cluster.nodes()) {
      assertInstanceOf(Outcome.Missing.class, read(node, "deleted"));
      assertInstanceOf(Outcome.Found.class, read(node, "k"));
      assertTrue(writeToOne(node, "new") > forgotten());
    }
  }

  private void begin() {
    cluster.raiseLevel();
    cluster.createKeyspace(CARTS, 1, KeyspaceMode.LEADERLESS, _ -> true);
    cluster.until("it serves", () -> cluster.isServing(CARTS));
    cluster.pass(2_000);
  }

  /** The node starts alone with a wrong date and takes a write. Then its date is corrected. */
  private long writeCutOff(long error) {
    cluster.isolate(wrong);
    wrong.clock().jump(error);
    restart(wrong);
    long version = writeToOne(wrong, "cut off");
    wrong.clock().set();
    return version;
  }

  private void restart(SimNode node) {
    cluster.kill(node);
    cluster.boot(node);
  }

  private void restartWithStoredTime(SimNode node, long aheadMillis) throws IOException {
    cluster.kill(node);
    storeTime(node, aheadMillis);
    cluster.boot(node);
  }

  private void storeTime(SimNode node, long aheadMillis) throws IOException {
    limitFile(node).write(new ReleasedLimit(Version.timeAt(trueMillis() + aheadMillis)));
  }

  private static MetaFile<ReleasedLimit> limitFile(SimNode node) {
    return new MetaFile<>(
        node.disk(), "versions.json", ReleasedLimit.class, Set.of(ChecksumStatus.WHOLE));
  }

  private long write(SimNode at, Command.Write command) {
    return versionOf(() -> cluster.ask(at, (store, until) -> store.write(CARTS, command, until)));
  }

  private long writeToOne(SimNode at, String value) {
    return versionOf(
        () -> cluster.ask(at, (store, until) -> store.writeToOne(CARTS, put("k", value), until)));
  }

  /** Repeats a write that is refused, as its node may have just started. */
  private long versionOf(Supplier<Outcome.OfWrite> write) {
    Outcome.OfWrite outcome = write.get();
    for (int i = 0; i < 10 && outcome instanceof Outcome.Refusal; i++) {
      cluster.pass(10);
      outcome = write.get();
    }
    return outcome instanceof Outcome.Deleted(long version)
        ? version
        : assertInstanceOf(Outcome.Replaced.class, outcome).version();
  }

  private Outcome.OfRead read(SimNode at, String key) {
    return cluster.ask(
        at,
        (store, until) -> store.read(CARTS, SimClient.bytes(key), Consistency.LINEARIZABLE, until));
  }

  private long forgotten() {
    return cluster.map().shardsOf(CARTS).getFirst().deletions().forgotten();
  }

  private long trueMillis() {
    return SimClock.DATE_MILLIS + TimeUnit.NANOSECONDS.toMillis(cluster.now());
  }

  private void assertAhead(long millis, long version) {
    long ahead = Version.millisOf(version) - trueMillis();
    assertTrue(Math.abs(ahead - millis) < 5_000, "the version is " + ahead + " ms ahead");
  }
}
