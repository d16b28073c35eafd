package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of backups and restores, and their refusals. */
class BackupsOverHttpTest {

  private static final String ROWS = "GET /admin/cuts/5f0c2a9be1d47c01/rows?shard=1&node=7";
  private static final String LEADERLESS_ROWS = "GET /admin/cuts/leaderless/3/rows";
  private static final String BEGIN =
      "{\"name\":\"%s\",\"replace\":%s,\"atMillis\":%d,\"highestVersion\":17,\"settings\":{}}";

  private final HttpOptions options = HttpOptions.onAnyPort();
  @AutoClose private final TestServers servers = new TestServers(options);

  @BeforeEach
  void observeLeaders() {
    var led = new ObservedCluster.ShardSummary(FakeCluster.FIRST, Map.of());
    servers.cluster.observed =
        Optional.of(
            new ObservedCluster(
                List.of(),
                Map.of(),
                Map.of(1L, led, 2L, led, 3L, led),
                Map.of(),
                List.of(),
                List.of(),
                List.of()));
  }

  @Test
  void aCutIsThisText() throws IOException {
    assertAnswer(
        201,
        """
        {"id":"5f0c2a9be1d47c01","cluster":"00000000-0000-0001-0000-000000000002","atMillis":1700000000000,"pauseMicros":1500,\
        "keyspaces":[{"name":"default","id":"0","mode":"raft","engine":"rocksdb","replicationFactor":3,"shardsWanted":1,"defaultTtlMillis":0,\
        "historyMillis":0,"historyKeeps":"keys","quotaBytes":0,"shards":[{"id":"1","node":"7","from":0,"to":4294967296,"term":2,"index":30,"version":17,\
        "stampMillis":1700000000000,"wallAheadMillis":0}]}],"leftOut":[{"name":"carts","reason":"leaderless"}],"keyspaceIds":{}}
        """,
        "POST /admin/cuts",
        "");
  }

  @Test
  void aCutListsLeaderlessKeyspacesIfItIsAskedTo() throws IOException {
    assertAnswer(201, "\"mode\":\"leaderless\"", "POST /admin/cuts", "{\"leaderless\":true}");
    assertAnswer(201, "\"reason\":\"leaderless\"", "POST /admin/cuts", "{\"leaderless\":false}");
    assertAnswer(400, "bad-body", "POST /admin/cuts", "{\"leaderless\":\"yes\"}");
  }

  @Test
  void anIncrementIsReadAfterACursorOrGetsAReason() throws IOException {
    assertAnswer(201, "\"reason\":\"no-renewals\"", "POST /admin/cuts", "{\"incremental\":true}");
    assertAnswer(400, "bad-body", "POST /admin/cuts", "{\"incremental\":1}");
    List<WatchPosition> positions = List.of(new WatchPosition(HashRange.ALL, 9, 9));
    String changes = ROWS + "&page=0&after=" + new WatchCursor(0, positions).text();

    assertAnswer(200, "", changes, "");
    assertEquals(positions, servers.cluster.backups.pageRequests.getFirst().query().after());
    assertAnswer(400, "after takes the cursor", changes + "x", "");
    String foreign = ROWS + "&page=0&after=" + new WatchCursor(5, positions).text();
    assertAnswer(400, "another keyspace", foreign, "");
    servers.cluster.backups.page = new CutReply.HistoryGone();
    assertAnswer(410, "history-gone", changes, "");
  }

  @Test
  void aLeaderlessPageBeginsAtItsKeyOrGetsAReason() throws IOException {
    assertAnswer(200, "", LEADERLESS_ROWS + "?from64=YQA&bytes=100&sum-only=true", "");
    LeaderlessPage.Request asked = servers.cluster.backups.leaderlessRequests.getFirst();
    assertArrayEquals(new byte[] {'a', 0}, asked.from());
    assertEquals(new LeaderlessPage.Request(3, asked.from(), 100, true), asked);
    assertAnswer(400, "from64 takes base64url", LEADERLESS_ROWS + "?from64=*", "");
    servers.cluster.backups.page = new CutReply.Failed("no majority");
    assertAnswer(503, "no majority", LEADERLESS_ROWS, "");
    servers.cluster.backups.page = new CutReply.Gone();
    assertAnswer(410, "dropped or replaced", LEADERLESS_ROWS, "");
  }

  @Test
  void badRequestsForCutsGetAReason() throws IOException {
    assertAnswer(400, "bad-body", "POST /admin/cuts", "{\"keyspaces\":\"default\"}");
    assertAnswer(400, "page takes a number", ROWS, "");
    servers.cluster.backups.page = new CutReply.Gone();
    assertAnswer(410, "cut-gone", ROWS + "&page=0", "");
    servers.cluster.backups.refusal =
        Optional.of(new CutRefusedException(CutRefusedException.Reason.IN_USE, "it is read"));
    assertAnswer(409, "cut-in-use", "POST /admin/cuts", "");
  }

  @Test
  void rowsGoToNoKeyspaceButOneThatIsBeingRestored() throws IOException {
    assertAnswer(409, "is not being restored", "POST /admin/restores/0/rows", rows("k", 1));
    assertAnswer(409, "is not being restored", "DELETE /admin/restores/0", "");
    assertAnswer(
        409,
        "a keyspace default already",
        "POST /admin/restores",
        BEGIN.formatted("default", false, 0));
    assertAnswer(
        201, "\"name\":\"default+1\"", "POST /admin/restores", BEGIN.formatted("default", true, 0));
    assertAnswer(400, "bad-body", "POST /admin/restores/1/rows", "junk");
    assertAnswer(400, "bad-body", "POST /admin/restores/1/rows", rows("", 1));
    assertAnswer(400, "bad-body", "POST /admin/restores/1/rows", rows("k", Long.MAX_VALUE));
    assertEquals(List.of(), servers.cluster.backups.loaded);
    assertAnswer(204, "", "POST /admin/restores/1/rows", rows("k", 17));
    assertAnswer(200, "\"name\":\"default\"", "POST /admin/restores/1/finish", "");
    assertAnswer(200, "\"phase\":\"active\"", "POST /admin/restores/1/finish", "");
    assertAnswer(409, "is not being restored", "DELETE /admin/restores/1", "");
    assertAnswer(
        200,
        "\"id\":\"0\",\"phase\":\"active\"",
        "POST /admin/keyspaces/0/undrop?replace=true",
        "");
  }

  @Test
  void aRestoreTellsItsProgressInAHeader() throws IOException {
    assertAnswer(201, "", "POST /admin/restores", BEGIN.formatted("orders", false, 0));
    String load = "POST /admin/restores/1/rows\r\nKvorum-Progress: ";
    for (String bad : List.of("5", "5/", "-5/20", "5/20/1", "5/" + "9".repeat(19))) {
      assertAnswer(400, "as 5/20", load + bad, rows("k", 1));
    }
    assertEquals(List.of(), servers.cluster.backups.loaded);
    assertAnswer(204, "", load + "5/20", rows("k", 1));
    assertEquals(Optional.of(new ByteProgress(5, 20)), servers.cluster.backups.progress);
  }

  @Test
  void pagesHoldMemoryForRequestsWhileTheyAreReadOrLoaded() throws IOException {
    HeapAccount requests = options.heap().account(HeapShare.REQUESTS);
    var held = new AtomicLong();
    servers.cluster.backups.duringPage = () -> held.set(requests.usedBytes());
    servers.cluster.backups.page = new CutReply.Page(new byte[1]);
    assertAnswer(200, "", ROWS + "&page=0", "");
    assertTrue(held.getAndSet(0) >= RowPage.BYTES_MAX);

    assertAnswer(201, "", "POST /admin/restores", BEGIN.formatted("orders", false, 0));
    assertAnswer(400, "bad-body", "POST /admin/restores/1/rows", "junk".repeat(5_000));
    byte[] body =
        RowPage.encodeRows(
            List.of(new BackupRow(new byte[1], new byte[20_000], 1, StoredValue.NEVER)));
    assertAnswer(
        204, "", "POST /admin/restores/1/rows", new String(body, StandardCharsets.ISO_8859_1));
    assertTrue(held.get() >= body.length);
    assertEquals(0, requests.usedBytes());
  }

  @Test
  void aBackupFromTheFutureIsRefused() throws IOException {
    assertAnswer(
        409,
        "correct the clock. If the backup's date is the wrong one, use 'kv backup restore --wrong-date'",
        "POST /admin/restores",
        BEGIN.formatted("orders", false, FakeCluster.NOW_MILLIS + 1));
  }

  @ParameterizedTest
  @ValueSource(longs = {3_209_064_456_650_753L, (1L << 53) + 1, 1L << 58})
  void aRestoreGoesOnAboveAllThatAClusterFarAheadHasWrittenSinceItsBackup(long version)
      throws IOException {
    long ageMillis = Duration.ofDays(30).toMillis();
    assertAnswer(
        201,
        "orders",
        "POST /admin/restores",
        BEGIN
            .formatted("orders", false, FakeCluster.NOW_MILLIS - ageMillis)
            .replace(":17,", ":" + version + ","));
    long first =
        servers.cluster.state().keyspace("orders").orElseThrow().settings().versionsAbove();
    assertTrue(first > version + 100 * ageMillis);
  }

  @Test
  void aDateThatIsNotCheckedGetsIntoNoCommand() throws IOException {
    ClusterState before = servers.cluster.state();
    servers.cluster.isDateChecked = false;
    servers.cluster.clockSpeed = 1_000;
    assertAnswer(503, "no-leader", "POST /admin/restores", BEGIN.formatted("orders", false, 0));
    assertAnswer(503, "no-leader", "PUT /admin/keyspaces/orders", "{}");
    assertAnswer(503, "no-leader", "POST /admin/nodes/0/permit", "");
    assertEquals(before, servers.cluster.state());
  }

  @ParameterizedTest
  @ValueSource(longs = {-1_000, 1_000})
  void amongConflictingDatesARestoreIsRefusedAndACreateLeavesNoTrace(long days) throws IOException {
    assertAnswer(201, "", "PUT /admin/keyspaces/first", "{}");
    long right = FakeCluster.NOW_MILLIS + 1_000;
    long wrong = right + Duration.ofDays(days).toMillis();
    servers.cluster.conflictingDates = List.of(Math.min(right, wrong), Math.max(right, wrong));

    assertAnswer(
        409,
        "the clocks of the nodes",
        "POST /admin/restores",
        BEGIN.formatted("orders", false, 0));
    assertAnswer(201, "", "PUT /admin/keyspaces/second", "{}");

    assertEquals(right, servers.cluster.state().next().openedAtMillis());
  }

  @Test
  void aVersionThatNoClusterHasReachedRaisesNone() throws IOException {
    long before = servers.cluster.state().next().version();
    assertAnswer(
        409,
        "The backup's highest version, 9223372036854775807, is too high",
        "POST /admin/restores",
        BEGIN.formatted("orders", false, 0).replace("17", "9223372036854775807"));
    assertEquals(before, servers.cluster.state().next().version());
  }

  @Test
  void aLeaderlessKeyspaceIsRefusedBeforeAnyRowIsLoaded() throws IOException {
    assertAnswer(201, "leaderless", "PUT /admin/keyspaces/carts", "{\"mode\":\"leaderless\"}");
    assertAnswer(
        409, "drop carts first", "POST /admin/restores", BEGIN.formatted("carts", true, 0));
  }

  @Test
  void aKeyspaceWithAShardWithoutALeaderIsNotClosed() throws IOException {
    servers.cluster.observed = Optional.empty();
    assertAnswer(201, "restoring", "POST /admin/restores", BEGIN.formatted("default", true, 0));
    assertAnswer(503, "no leader of shard 1", "POST /admin/restores/1/finish", "");
    assertFalse(servers.cluster.state().isClosed("default"));
  }

  private static String rows(String key, long version) {
    byte[] body =
        RowPage.encodeRows(
            List.of(new BackupRow(key.getBytes(), new byte[0], version, StoredValue.NEVER)));
    return new String(body, StandardCharsets.ISO_8859_1);
  }

  private void assertAnswer(int status, String words, String request, String body)
      throws IOException {
    servers.admin(request, body).assertSays(status, words);
  }
}
