package dev.kvorum.client;

import static dev.kvorum.client.Polling.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.ScriptedNode.Received;
import dev.kvorum.client.http.ScriptedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Makes the calls of one case of {@link SharedCasesTest}, and keeps what its nodes have seen. */
final class SharedCaseRun implements AutoCloseable {
  /** The client takes no longer one. */
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

  /** The key of a put that is not part of the script. */
  private static final String BLOCKER = "blocker";

  final List<Received> requests = new CopyOnWriteArrayList<>();
  final List<String> items = new CopyOnWriteArrayList<>();

  private final JsonNode row;
  private final List<String> answers;
  private final List<ScriptedNode> nodes = new ArrayList<>();
  private final List<Integer> askedNodes = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> blockerHasArrived = new CompletableFuture<>();
  private final CompletableFuture<String> blockerAnswer = new CompletableFuture<>();
  private final Kvorum client;
  private final Keyspace shop;

  SharedCaseRun(JsonNode row, List<String> answers) throws IOException {
    this.row = row;
    this.answers = answers;
    for (int i = 0; i < row.path("endpoints").asInt(1); i++) {
      int number = i;
      var node = new ScriptedNode(request -> answer(request, number));
      node.closesAfterAnswer = true;
      nodes.add(node);
    }
    long seconds = Math.min(row.path("timeout").asLong(Long.MAX_VALUE), TIMEOUT_MAX.toSeconds());
    client =
        Kvorum.builder()
            .endpoints(nodes.stream().map(ScriptedNode::url).toArray(String[]::new))
            .timeout(Duration.ofSeconds(seconds))
            .maxConnections(row.has("givesUpAfter") ? 2 : 1)
            .header("X-Gateway-Key", "open")
            .build();
    shop = client.keyspace("shop");
  }

  private String answer(Received request, int node) {
    if (request.line().endsWith(BLOCKER)) {
      blockerHasArrived.complete(true);
      return blockerAnswer.join();
    }
    synchronized (this) {
      askedNodes.add(node);
      requests.add(request);
      return answers.get(Math.min(requests.size(), answers.size()) - 1);
    }
  }

  /** A letter for each request: {@code a} for the node of the first one, and else {@code b}. */
  String asked() {
    return askedNodes.stream()
        .map(node -> node.equals(askedNodes.get(0)) ? "a" : "b")
        .collect(Collectors.joining());
  }

  /** In the words of the table, and after them the message of a call that was not done. */
  String outcomeOf(String call) throws Throwable {
    if (!row.has("givesUpAfter")) {
      return call(call);
    }
    assertEquals("get", call, "only a get is given up here");
    var first = new FutureTask<>(() -> shop.get("a"));
    new Thread(first).start();
    await(() -> !requests.isEmpty());
    Thread.sleep((long) (row.path("givesUpAfter").asDouble() * 1000));
    first.cancel(true);
    String outcome = "ok";
    for (int i = 1; i < answers.size() && outcome.equals("ok"); i++) {
      outcome = call(call);
    }
    return outcome;
  }

  private String call(String call) throws Throwable {
    try {
      switch (call) {
        case "get" -> {
          return shop.get("a")
              .map(entry -> entry.text().equals("5") ? "ok" : "wrong")
              .orElse("missing");
        }
        case "delete" -> {
          return shop.delete("a") ? "ok" : "missing";
        }
        case "put" -> {
          return shop.putIf("a", "5", Condition.absent()).isWritten()
              ? "ok"
              : "not done: precondition-failed";
        }
        case "keyed" -> shop.put("a", "5", Option.idempotencyKey("k"));
        case "add" -> assertEquals(5, shop.add("a", 1));
        case "atomic" -> shop.atomic().put("a", "5").commit();
        case "keeping" -> shop.atomic().put("a", "5", Option.keepTtl()).commit();
        case "transact" -> shop.transact(tx -> tx.put("a", tx.get("a").orElseThrow().text()));
        case "recreate" -> shop.transact(SharedCaseRun::recreate);
        case "scan" -> shop.scan(Range.prefix("")).forEach(entry -> items.add(entry.key()));
        case "batch" -> batch(List.of("a", "b"));
        case "large batch" -> batch(List.of("a", "large", "b"));
        default -> watch(call);
      }
      return "ok";
    } catch (NotDoneException e) {
      return "not done: " + e.problem().map(Problem::type).orElse("") + ": " + e.getMessage();
    } catch (OutcomeUnknownException e) {
      return "unknown";
    }
  }

  private static Transaction recreate(Transaction tx) {
    String value = tx.get("a").orElseThrow().text();
    return tx.delete("a")
        .put("a", "")
        .put("a", value)
        .delete("b")
        .put("b", value, Option.keepTtl());
  }

  /**
   * Java's batches are asynchronous calls that wait together, here behind one that has the only
   * connection. Such calls always end at their timeout, so these have the longest of their own.
   */
  private void batch(List<String> keys) throws Throwable {
    var blocker = shop.async().put(BLOCKER, "5", Option.timeout(TIMEOUT_MAX));
    blockerHasArrived.join();
    Map<String, CompletableFuture<Version>> puts = new LinkedHashMap<>();
    for (String key : keys) {
      byte[] value = new byte[key.equals("large") ? (1 << 20) + 1 : 1];
      puts.put(key, shop.async().put(key, value, Option.timeout(TIMEOUT_MAX)));
    }
    blockerAnswer.complete(ScriptedServer.response(200, "", "ETag: \"1\""));
    blocker.join();
    List<Throwable> failures = new ArrayList<>();
    for (var put : puts.entrySet()) {
      try {
        put.getValue().get();
        items.add(put.getKey());
      } catch (ExecutionException failed) {
        failures.add(failed.getCause());
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  private void watch(String call) throws Throwable {
    var end = new CompletableFuture<Throwable>();
    var listener =
        new WatchListener() {
          @Override
          public void onChange(Change change) {
            items.add(change.key());
            if (change.key().equals("end")) {
              throw new CancellationException();
            }
          }

          @Override
          public void onListed() {
            items.add("listed");
          }

          @Override
          public void onReset() {
            items.add("start");
          }

          @Override
          public void onError(Throwable cause) {
            end.complete(cause);
          }
        };
    From from = call.equals("watch") ? From.cursor("c0") : From.START;
    if (from == From.START) {
      listener.onReset();
    }
    Watch watch =
        call.equals("changes") ? shop.watchAll("", from, listener) : shop.watch("", from, listener);
    try (watch) {
      if (!(end.get(1, TimeUnit.MINUTES) instanceof CancellationException)) {
        throw end.get();
      }
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
    for (ScriptedNode node : nodes) {
      node.close();
    }
  }
}
