package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups and restores leave room for the clients of a cluster, and hurry if it has none. */
@Timeout(60)
class IdleClusterTest {

  private static final int MIB = 1 << 20;
  private static final String IDLE = overview(0.5, 4);
  private static final String BUSY = overview(20, 4);
  private static final byte[] PAGE =
      new RowPage(List.of(row(0, MIB)), RowChecksum.ZERO, true).encode();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final BackupClient admin;
  private final AtomicInteger overviews = new AtomicInteger();
  private final List<List<BackupRow>> loads = new CopyOnWriteArrayList<>();
  private volatile String overview = IDLE;
  private volatile String lastPageQuery = "";

  IdleClusterTest() throws IOException {
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
    var port = Endpoint.parse("127.0.0.1:" + server.getAddress().getPort());
    admin =
        new BackupClient(
            new Endpoints(List.of(port), Duration.ofSeconds(10)),
            new CommandEnvironment(
                InputStream.nullInputStream(), FixedCut.SILENT, FixedCut.SILENT, Map.of()));
  }

  @AfterEach
  void stop() {
    admin.close();
    server.stop(0);
    threads.close();
  }

  @Test
  void aBackupOfAnIdleClusterHasNoLimitUntilClientsCome() {
    try (var cut = ClusterCut.make(admin, List.of(), Optional.empty(), FixedCut.SILENT)) {
      while (millisToRead(5, cut) >= 80) { // the last four take that long at 50 MiB a second
        assertFalse(Thread.interrupted(), "the time is over");
      }
      overview = BUSY;
      readUntil(cut, () -> !cut.mayHurry());
      assertAtMost(50, cut);
    }
  }

  @Test
  void aBackupAsksForLargePagesOnlyWhileTheClusterIsIdle() throws IOException {
    overview = BUSY;
    try (var cut = ClusterCut.make(admin, List.of(), Optional.empty(), FixedCut.SILENT)) {
      assertEquals(256 << 10, bytesOfNextPages(cut));
      overview = IDLE;
      readUntil(cut, cut::mayHurry);
      assertEquals(RowPage.BYTES_MAX, bytesOfNextPages(cut));
    }
  }

  private int bytesOfNextPages(ClusterCut cut) throws IOException {
    try (var rows = new MergedRows(cut, cut.cut().keyspaces().getFirst())) {
      assertTrue(rows.hasNext());
    }
    return Integer.parseInt(lastPageQuery.replaceAll(".*bytes=(\\d+).*", "$1"));
  }

  @ParameterizedTest
  @MethodSource
  void inDoubtAClusterIsBusy(String answer) {
    overview = answer;
    try (var cut = ClusterCut.make(admin, List.of(), Optional.empty(), FixedCut.SILENT)) {
      readUntil(cut, () -> overviews.get() > 0);
      assertAtMost(50, cut);
    }
  }

  static List<String> inDoubtAClusterIsBusy() {
    return List.of("", "<html>", IDLE.replace("\"requests\"", "\"other\""), overview(0, 3));
  }

  @Test
  void aGivenBandwidthHoldsForAnIdleClusterToo() {
    try (var cut = ClusterCut.make(admin, List.of(), Optional.of(30L * MIB), FixedCut.SILENT)) {
      assertAtMost(30, cut);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4})
  void eachRequestOfARestoreHasRowsOfOneShard(int shards) throws IOException {
    overview = BUSY;
    List<BackupRow> rows = IntStream.range(0, 2_000).mapToObj(i -> row(i, 10_000)).toList();
    try (var sender = new RowSender(admin, "1", shards, _ -> new ByteProgress(0, 0))) {
      sender.add(rows);
      assertEquals(RowChecksum.of(rows), sender.finish());
    }

    assertEquals(
        RowChecksum.of(rows), RowChecksum.of(loads.stream().flatMap(List::stream).toList()));
    for (List<BackupRow> load : loads) {
      assertTrue(HashRange.even(shards).stream().anyMatch(range -> hasAll(range, load)));
    }
  }

  @Test
  void aRestoreSendsLargeRequestsOnlyWhileTheClusterIsIdle() throws IOException {
    overview = BUSY;
    try (var sender = new RowSender(admin, "1", 4, _ -> new ByteProgress(0, 0))) {
      sendUntilARequestHas(2, sender);
      overview = IDLE;
      sendUntilARequestHas(10, sender);
      overview = BUSY;
      sendUntilARequestHas(2, sender);
    }
  }

  private void sendUntilARequestHas(int rows, RowSender sender) throws IOException {
    for (int i = 0; loads.isEmpty() || loads.removeFirst().size() != rows; i++) {
      assertFalse(Thread.interrupted(), "the time is over");
      sender.add(List.of(row(i, 100_000)));
    }
    var _ = sender.finish();
    loads.clear();
  }

  private static boolean hasAll(HashRange range, List<BackupRow> rows) {
    return rows.stream().allMatch(row -> range.contains(PartitionKey.hash(row.key())));
  }

  /** Reads for a second. */
  private static void assertAtMost(int mebibytesPerSecond, ClusterCut cut) {
    assertTrue(millisToRead(mebibytesPerSecond + 1, cut) >= 1_000);
    assertFalse(cut.mayHurry());
  }

  private static long millisToRead(int pages, ClusterCut cut) {
    long begun = System.nanoTime();
    var left = new AtomicInteger(pages);
    readUntil(cut, () -> left.getAndDecrement() == 0);
    return Duration.ofNanos(System.nanoTime() - begun).toMillis();
  }

  private static void readUntil(ClusterCut cut, BooleanSupplier isOver) {
    while (!isOver.getAsBoolean()) {
      assertFalse(Thread.interrupted(), "the time is over");
      cut.page(cut.cut().keyspaces().getFirst().shards().getFirst(), 0, MIB);
    }
  }

  private static BackupRow row(int number, int valueBytes) {
    return new BackupRow(
        ("k" + number).getBytes(UTF_8), new byte[valueBytes], 1, StoredValue.NEVER);
  }

  /** The console's golden file has four nodes. */
  private static String overview(double requests, int answeringNodes) {
    File golden = new File("../http/src/test/resources/http/overview.json");
    JsonNode overview = assertDoesNotThrow(() -> Manifest.JSON.readTree(golden));
    ArrayNode points = (ArrayNode) overview.path("samples").path("points");
    ObjectNode last = points.get(0).deepCopy();
    assertTrue(last.has("requests") && last.has("nodes"), last.toString());
    points.add(last.put("requests", requests).put("nodes", answeringNodes));
    return overview.toString();
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/admin/overview")) {
      ModelAdminPort.answer(exchange, overview.isEmpty() ? 404 : 200, overview.getBytes(UTF_8));
      overviews.incrementAndGet();
    } else if (path.equals("/admin/cuts")) {
      ModelAdminPort.answer(
          exchange, 201, Manifest.JSON.writeValueAsBytes(FixedCut.of(List.of()).cut()));
    } else if (path.equals("/admin/cuts/0/rows")) {
      lastPageQuery = exchange.getRequestURI().getQuery();
      exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
      ModelAdminPort.answer(exchange, 200, PAGE);
    } else {
      if (path.equals("/admin/restores/1/rows")) {
        loads.add(RowPage.decodeRows(exchange.getRequestBody().readAllBytes()));
      }
      ModelAdminPort.answer(exchange, 204, new byte[0]);
    }
  }
}
