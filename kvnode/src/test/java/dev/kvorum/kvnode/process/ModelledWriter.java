package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes its own keys of a keyspace, one request at a time: puts, deletions, TTLs and transactions
 * across shards. It repeats a request until that is acknowledged, so it always knows the only two
 * states that its keys may have.
 */
final class ModelledWriter {

  /** Begins the message of a failed {@link #check}. */
  static final String LOST = "acknowledged writes are lost, or a transaction is applied in part";

  private static final int KEYS = 24;
  private static final int TRANSACTION_KEYS = 4;
  private static final int TIMEOUT_MILLIS = 90_000;

  /**
   * @param ttlDays 0 for a key that never expires
   */
  private record Row(String value, long ttlDays) {}

  /**
   * @param outcome all rows, once the request is applied
   */
  private record Request(String method, String path, String body, Map<String, Row> outcome) {}

  private final ProcessCluster cluster;
  private final String keyspace;
  private final boolean usesRaft;
  private final SplittableRandom random;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private Map<String, Row> rows = Map.of();
  private Request pending;
  private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
  private volatile boolean stopping;

  ModelledWriter(ProcessCluster cluster, String keyspace, SplittableRandom random) {
    this.cluster = cluster;
    this.keyspace = keyspace;
    this.random = random;
    usesRaft = !keyspace.equals(KeyspaceWriter.LEADERLESS);
    pending = put();
  }

  void start() {
    stopping = false;
    writing = CompletableFuture.runAsync(this::write, Thread.ofPlatform().daemon()::start);
  }

  /** Throws if the writer has failed. */
  int acknowledged() {
    writing.getNow(null);
    return acknowledged.get();
  }

  void stop() {
    stopping = true;
    writing.join();
  }

  /** Compares the keys of a stopped writer with its model, and waits for the key that expires. */
  void check() {
    Map<String, Row> found = new HashMap<>();
    List<String> differing = new ArrayList<>();
    for (int number = 0; number < KEYS; number++) {
      String key = "key" + number;
      read(key).ifPresent(row -> found.put(key, row));
      if (!Optional.ofNullable(rows.get(key)).equals(Optional.ofNullable(found.get(key)))) {
        differing.add(key);
      }
    }
    assertTrue(
        found.equals(rows) || found.equals(pending.outcome()),
        "%s: %s of %s; the open request is %s %s"
            .formatted(LOST, differing, keyspace, pending.method(), pending.path()));
    ProcessCluster.await("a key of " + keyspace + " expires", () -> read("brief").isEmpty());
  }

  private void write() {
    while (!stopping) {
      Map<String, String> headers =
          usesRaft ? Map.of("Idempotency-Key", keyspace + acknowledged.get()) : Map.of();
      Optional<RawHttp.Answer> answer =
          send(pending.method(), pending.path(), headers, pending.body());
      if (answer.isPresent()) {
        assertTrue(answer.get().status() < 300, () -> keyspace + ": " + answer.get());
        rows = pending.outcome();
        acknowledged.incrementAndGet();
        pending = next();
      }
    }
  }

  /** A leaderless keyspace has neither TTLs nor transactions. */
  private Request next() {
    String key = anyKey();
    return switch (random.nextInt(usesRaft ? 10 : 4)) {
      case 0, 1, 2 -> put();
      case 3 -> rows.containsKey(key) ? delete(key) : put();
      case 4 -> rows.containsKey(key) ? renew(key) : put();
      case 5 -> new Request("PUT", "/brief?ttl=1s&", "expires", rows);
      default -> transaction();
    };
  }

  private Request put() {
    String key = anyKey();
    Row row = newRow();
    String ttl = row.ttlDays() == 0 ? "" : "ttl=" + row.ttlDays() + "d&";
    return new Request("PUT", "/" + key + "?" + ttl, row.value(), with(rows, key, row));
  }

  private Request delete(String key) {
    Map<String, Row> outcome = new HashMap<>(rows);
    outcome.remove(key);
    return new Request("DELETE", "/" + key + "?", "", outcome);
  }

  private Request renew(String key) {
    var row = new Row(rows.get(key).value(), random.nextInt(1, 1000));
    return new Request(
        "PATCH", "/%s?ttl=%dd&".formatted(key, row.ttlDays()), "", with(rows, key, row));
  }

  private Request transaction() {
    Map<String, Row> outcome = rows;
    var lines = new StringBuilder();
    for (int number : random.ints(0, KEYS).distinct().limit(TRANSACTION_KEYS).toArray()) {
      Row row = newRow();
      outcome = with(outcome, "key" + number, row);
      lines.append(
          "{\"key\":\"key%d\",\"value\":\"%s\",\"ttl\":\"%s\"}\n"
              .formatted(number, row.value(), row.ttlDays() == 0 ? "none" : row.ttlDays() + "d"));
    }
    return new Request("POST", "?atomic=true&", lines.toString(), outcome);
  }

  private String anyKey() {
    return "key" + random.nextInt(KEYS);
  }

  /** The large values make segments fill up, engines flush and logs shrink. */
  private Row newRow() {
    byte[] value = new byte[random.nextInt(8, random.nextInt(3) == 0 ? 100_000 : 200)];
    random.nextBytes(value);
    return new Row(
        HexFormat.of().formatHex(value),
        usesRaft && random.nextBoolean() ? random.nextInt(1, 1000) : 0);
  }

  private static Map<String, Row> with(Map<String, Row> rows, String key, Row row) {
    Map<String, Row> changed = new HashMap<>(rows);
    changed.put(key, row);
    return changed;
  }

  private Optional<Row> read(String key) {
    List<RawHttp.Answer> answers = new ArrayList<>();
    ProcessCluster.await(
        keyspace + " can be read",
        () -> send("GET", "/" + key + "?", Map.of(), "").map(answers::add).isPresent());
    RawHttp.Answer answer = answers.getFirst();
    if (answer.status() == 404) {
      return Optional.empty();
    }
    assertEquals(200, answer.status(), answer::toString);
    long ttlMillis = Long.parseLong(answer.headers().getOrDefault("kvorum-ttl-ms", "0"));
    return Optional.of(new Row(answer.body(), Duration.ofMillis(ttlMillis).plusHours(12).toDays()));
  }

  /** Empty if the request has to be repeated. */
  private Optional<RawHttp.Answer> send(
      String method, String path, Map<String, String> headers, String body) {
    int port = cluster.clientPort(random.nextInt(cluster.size()));
    try (var http = new RawHttp(port, TIMEOUT_MILLIS)) {
      var answer = http.send(method, "/kv/" + keyspace + path + "timeout=60s", headers, body);
      if (answer.status() != 503 && answer.status() != 504) {
        return Optional.of(answer);
      }
    } catch (IOException _) {
      // The power has failed.
    }
    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    return Optional.empty();
  }
}
