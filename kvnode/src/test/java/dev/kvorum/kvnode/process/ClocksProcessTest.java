package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that were off for weeks, or have a wrong date. */
@Tag("process")
@Tag("slow")
@Timeout(1800)
class ClocksProcessTest {
  /** One keyspace for each engine; {@code default} has RocksDB. */
  private static final List<String> KEYSPACES = List.of("default", "lmdb", "leveldb", "memory");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @AutoClose private SickCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new SickCluster(folder);
    for (String engine : KEYSPACES.subList(1, KEYSPACES.size())) {
      cluster.kv(0, "keyspaces create %s --engine %s --shards 1".formatted(engine, engine));
    }
    put("session", "1h");
    put("licence", "100d");
  }

  @Test
  void thirtyDaysCountByThemselvesUnlessTheLimitIsLower() throws Exception {
    restartAtDay(30);
    assertGone("session");
    assertDaysLeft(70, "licence");
    awaitNoOutage();
    assertNoDateWasDoubted();

    cluster.setFlags("--outage-limit=6h");
    restartAtDay(33);
    awaitOutage("3 days");
    assertDaysLeft(70, "licence");
  }

  @Test
  void sixtyDaysCountOnRequestAndOnlyForOlderKeys() throws Exception {
    restartAtDay(60);
    awaitOutage("60 days");
    assertDaysLeft(0, "session");
    put("later", "2d");
    ProcessCluster.await(
        "the log has the outage", () -> logs().contains("outage undecided shard="));
    ProcessCluster.await("a node may stop", this::isSafeToStop);

    cluster.kv(1, "outage count --yes");
    awaitNoOutage();
    assertGone("session");
    assertDaysLeft(40, "licence");
    assertDaysLeft(2, "later");
  }

  @Test
  void aDismissedOutageNeverCountsAndADroppedKeyspaceKeepsItsOwn() throws Exception {
    restartAtDay(60);
    awaitOutage("60 days");
    String id = cluster.nodes.admin(2, "GET", "/admin/keyspaces/lmdb").path("id").asText();
    cluster.kv(2, "keyspaces drop lmdb --yes");
    cluster.kv(2, "outage dismiss --yes");
    awaitNoOutage();
    cluster.kv(2, "keyspaces undrop " + id);
    cluster.awaitWarning(2, "has not counted against the TTLs in keyspace lmdb.");
    cluster.kv(2, "outage dismiss --yes");

    restartAtDay(60);
    assertDaysLeft(0, "session");
    assertDaysLeft(100, "licence");
    awaitNoOutage();
  }

  @Test
  void theOutageOfASharedWrongDateEndsWithItsCorrection() throws Exception {
    restartAtDay(3650);
    awaitOutage("3650 days");
    cluster.shiftAllDates(Duration.ZERO);
    awaitNoOutage();
    assertDaysLeft(0, "session");
    assertDaysLeft(100, "licence");
  }

  @Test
  void anEarlierDateCostsNoTtlIfItIsCorrectedWhileTheNodesRun() throws Exception {
    restartAtDay(-7);
    put("session", "1h");
    long corrected = System.currentTimeMillis();
    cluster.shiftAllDates(Duration.ZERO);
    ProcessCluster.await(
        "all nodes use the right date",
        () ->
            IntStream.range(0, cluster.nodes.size())
                .mapToObj(node -> cluster.nodes.admin(node, "GET", "/admin/overview"))
                .allMatch(overview -> overview.path("nowMillis").asLong() >= corrected));
    Thread.sleep(Duration.ofSeconds(3)); // a step forward stops writes for two seconds
    put("session", "1h"); // its shards have stored the right date when this returns

    restartAtDay(0);
    assertDaysLeft(0, "session");
  }

  @Test
  void aNodeWithAWrongDateIsNamedByAllAndDoesNoHarm() throws Exception {
    cluster.kv(0, "shards compare");
    cluster.nodes.kill(2);
    cluster.shiftDate(2, Duration.ofDays(400));
    cluster.nodes.revive(2);
    for (int node = 0; node < cluster.nodes.size(); node++) {
      cluster.awaitWarning(node, "KvorumClockWrong: The clock of node2 is 400 days ahead of");
    }
    assertFalse(cluster.warnings(2).contains("KvorumComparisonOverdue"));
    assertTrue(cluster.log(2).contains("wrong date millis="));
    cluster.kv(2, "users add ann");
    JsonNode token =
        cluster.nodes.admin(2, "POST", "/admin/users/ann/tokens", "{\"expiresInSeconds\":60}");
    assertEquals(
        0,
        Duration.between(Instant.now(), Instant.parse(token.path("expiresAt").asText())).toDays());

    cluster.shiftDate(1, Duration.ofDays(-20_000));
    cluster.awaitWarning(1, "KvorumNoAgreedDate");
    cluster.shiftDate(2, Duration.ZERO);
    cluster.awaitWarning(1, "KvorumClockWrong: The clock of node1 is 20000 days behind");
    cluster.shiftDate(1, Duration.ZERO);
    awaitNoWarning("KvorumClockWrong");
    awaitNoWarning("KvorumNoAgreedDate");
    assertDaysLeft(0, "session");
    assertDaysLeft(100, "licence");
  }

  private void restartAtDay(int day) throws Exception {
    cluster.nodes.killAll();
    cluster.shiftAllDates(Duration.ofDays(day));
    cluster.nodes.startAll();
    cluster.nodes.awaitReady();
  }

  private boolean isSafeToStop() {
    return RawHttp.once(cluster.nodes.adminPort(0), "GET", "/admin/safe-to-stop", "").status()
        == 200;
  }

  private void awaitOutage(String length) {
    cluster.awaitWarning(0, "the TTLs in keyspaces default, leveldb, lmdb and memory.");
    cluster.awaitWarning(0, "KvorumOutageUndecided: An outage of " + length);
  }

  private void awaitNoOutage() {
    ProcessCluster.await(
        "no shard has an outage",
        () -> {
          JsonNode list = cluster.nodes.admin(0, "GET", "/admin/outages");
          return list.path("outages").isEmpty() && list.path("unknownShards").isEmpty();
        });
    awaitNoWarning("KvorumOutageUndecided");
  }

  private void awaitNoWarning(String name) {
    ProcessCluster.await("the end of " + name, () -> !cluster.warnings(0).contains(name));
  }

  private void assertNoDateWasDoubted() {
    assertFalse(logs().contains("wrong date") || logs().contains("no agreed date"), this::logs);
  }

  private String logs() {
    return cluster.log(0) + cluster.log(1) + cluster.log(2);
  }

  private void put(String key, String ttl) {
    KEYSPACES.forEach(
        keyspace ->
            cluster.succeed(0, "PUT", "/kv/%s/%s?ttl=%s".formatted(keyspace, key, ttl), "secret"));
  }

  private void assertGone(String key) {
    KEYSPACES.forEach(keyspace -> assertEquals(404, get(keyspace, key).status(), keyspace));
  }

  /** The key exists, and its TTL rounds to so many days. */
  private void assertDaysLeft(long days, String key) {
    for (String keyspace : KEYSPACES) {
      RawHttp.Answer answer = get(keyspace, key);
      assertEquals(200, answer.status(), keyspace);
      Duration left = Duration.ofMillis(Long.parseLong(answer.headers().get("kvorum-ttl-ms")));
      assertEquals(days, left.plusHours(12).toDays(), keyspace);
    }
  }

  private RawHttp.Answer get(String keyspace, String key) {
    RawHttp.Answer answer = cluster.send(0, "GET", "/kv/" + keyspace + "/" + key, "");
    if (answer.status() == 503) {
      throw new OutOfTime(answer.toString());
    }
    return answer;
  }
}
