package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.watch.WatchCursor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An admin port that makes cuts of keyspaces in memory, and remembers what each cut has seen. */
final class ModelAdminPort implements AutoCloseable {
  /**
   * @param rows with the deletions; a row's value tells it from all others
   */
  record Space(
      int id,
      boolean hasHistory,
      long historyFrom,
      Map<String, BackupRow> rows,
      Map<String, Long> changedAt) {
    Set<String> values() {
      return rows.values().stream()
          .filter(row -> !row.isDeletion())
          .map(row -> new String(row.value(), UTF_8))
          .collect(Collectors.toSet());
    }
  }

  final String id;
  final Map<String, Space> keyspaces = new TreeMap<>();

  /** All keyspaces at the moment of each cut. */
  final Map<Long, Map<String, Space>> moments = new ConcurrentHashMap<>();

  /** Runs once, between the next cut and its answer. */
  final AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final LongSupplier clock;
  private int nextId;
  private long version = 1;

  ModelAdminPort(int number, LongSupplier clock) throws IOException {
    id = new UUID(1, number).toString();
    this.clock = clock;
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  String admin() {
    return "--admin=127.0.0.1:" + server.getAddress().getPort();
  }

  /** Takes the name from a keyspace that has it. */
  void create(String name, boolean hasHistory, Map<String, BackupRow> rows) {
    keyspaces.put(name, new Space(nextId++, hasHistory, ++version, rows, Map.of()));
    write(name, "own", false);
  }

  void setHistory(String name, boolean hasHistory) {
    keyspaces.computeIfPresent(
        name, (_, old) -> new Space(old.id, hasHistory, ++version, old.rows, Map.of()));
  }

  void write(String name, String key, boolean deletes) {
    keyspaces.computeIfPresent(
        name,
        (_, old) -> {
          var next =
              new Space(
                  old.id,
                  old.hasHistory,
                  old.historyFrom,
                  new TreeMap<>(old.rows),
                  new HashMap<>(old.changedAt));
          byte[] value = (key + "=" + ++version + id.substring(35)).getBytes(UTF_8);
          next.rows.put(
              key,
              deletes
                  ? BackupRow.deletion(key.getBytes(UTF_8))
                  : new BackupRow(key.getBytes(UTF_8), value, version, StoredValue.NEVER));
          next.changedAt.put(key, version);
          return next;
        });
  }

  /** A cut of all keyspaces that kv would refuse, unless its own clock were wrong too. */
  CutSource cutAt(long atMillis) {
    Cut cut =
        Manifest.JSON.convertValue(cut(Manifest.JSON.createObjectNode(), atMillis), Cut.class);
    return new CutSource() {
      @Override
      public Cut cut() {
        return cut;
      }

      @Override
      public boolean isOfAllKeyspaces() {
        return true;
      }

      @Override
      public RowPage page(CutShard shard, int number, int bytesMax) {
        return rows(space(cut.id(), shard.id()), 0);
      }

      @Override
      public void close() {}
    };
  }

  private ObjectNode cut(JsonNode scope, long atMillis) {
    List<String> named = scope.path("keyspaces").valueStream().map(JsonNode::asText).toList();
    var cut =
        new Cut(Long.toString(atMillis), id, atMillis, 0, new ArrayList<>(), new ArrayList<>());
    ObjectNode ids = Manifest.JSON.createObjectNode();
    moments.put(atMillis, Map.copyOf(keyspaces));
    keyspaces.forEach(
        (name, space) -> {
          String number = Integer.toString(space.id);
          ids.put(name, number);
          if (named.isEmpty() && scope.path("incremental").asBoolean() && !space.hasHistory) {
            cut.leftOut().add(new Cut.LeftOut(name, "no-renewals"));
          } else if (named.isEmpty() || named.contains(name)) {
            var shard =
                new CutShard(number, "7", 0, HashRange.END, 1, version, version, atMillis, 0);
            cut.keyspaces()
                .add(
                    new CutKeyspace(
                        name,
                        number,
                        "raft",
                        "memory",
                        1,
                        1,
                        0,
                        60_000,
                        space.hasHistory ? "renewals" : "keys",
                        0,
                        List.of(shard)));
          }
        });
    return Manifest.JSON.<ObjectNode>valueToTree(cut).set("keyspaceIds", ids);
  }

  private Space space(String cut, String shard) {
    return moments.get(Long.valueOf(cut)).values().stream()
        .filter(each -> each.id == Integer.parseInt(shard))
        .findAny()
        .orElseThrow();
  }

  private static RowPage rows(Space space, long after) {
    List<BackupRow> rows =
        space.rows.entrySet().stream()
            .filter(
                row ->
                    after == 0
                        ? !row.getValue().isDeletion()
                        : space.changedAt.getOrDefault(row.getKey(), 0L) > after)
            .map(Map.Entry::getValue)
            .toList();
    return new RowPage(rows, RowChecksum.of(rows), false);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/admin/cluster")) {
      answer(
          exchange,
          200,
          """
  {"clusterId":"%s","version":1,"conductorHeard":true,"nodes":[],"leaderZones":[],
   "keyspaces":[],"shards":[],"operations":[],"waiting":[]}
  """
              .formatted(id)
              .getBytes(UTF_8));
    } else if (path.equals("/admin/cuts")) {
      ObjectNode cut = cut(Manifest.JSON.readTree(exchange.getRequestBody()), clock.getAsLong());
      meanwhile.getAndSet(() -> {}).run();
      answer(exchange, 201, cut.toString().getBytes(UTF_8));
    } else if (path.endsWith("/rows")) {
      Map<String, String> query =
          Stream.of(exchange.getRequestURI().getQuery().split("&"))
              .map(pair -> pair.split("=", 2))
              .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
      Space space = space(path.split("/")[3], query.get("shard"));
      long after =
          Optional.ofNullable(query.get("after"))
              .flatMap(WatchCursor::parse)
              .map(cursor -> cursor.positions().getFirst().version())
              .orElse(0L);
      if (after > 0 && after < space.historyFrom) {
        exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
        answer(
            exchange, 410, ScriptedServer.problemJson("history-gone", "gone", "").getBytes(UTF_8));
      } else {
        exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
        answer(exchange, 200, rows(space, after).encode());
      }
    } else {
      answer(exchange, 204, new byte[0]);
    }
  }

  static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.close();
  }
}
