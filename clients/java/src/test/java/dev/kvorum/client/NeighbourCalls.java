package dev.kvorum.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * The program that {@code clients/neighbours/README.md} describes. Its argument is {@code blocking}
 * or {@code async}.
 */
public final class NeighbourCalls {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final boolean isAsync;
  private final Map<String, Keyspace> clients = new ConcurrentHashMap<>();
  private volatile boolean isOver;

  private NeighbourCalls(boolean isAsync) {
    this.isAsync = isAsync;
  }

  public static void main(String[] args) throws Exception {
    var program = new NeighbourCalls(Map.of("blocking", false, "async", true).get(args[0]));
    var plans = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String plan = plans.readLine(); plan != null; plan = plans.readLine()) {
      System.out.println(JSON.writeValueAsString(program.run(JSON.readTree(plan))));
    }
  }

  private Map<String, Object> run(JsonNode plan) throws Exception {
    isOver = false;
    List<FutureTask<Object>> healthy = startCallers(plan, "healthy", 0);
    List<Object> troubled = results(startCallers(plan, "troubled", healthy.size()));
    isOver = true;
    return Map.of("healthy", results(healthy), "troubled", troubled);
  }

  private List<FutureTask<Object>> startCallers(JsonNode plan, String group, int firstNumber) {
    List<FutureTask<Object>> callers = new ArrayList<>();
    for (JsonNode calls : plan.get(group)) {
      Keyspace keys = keyspace(plan, firstNumber + callers.size());
      var caller = new FutureTask<Object>(() -> makeCalls(keys, calls));
      start(caller);
      callers.add(caller);
    }
    return callers;
  }

  /**
   * The client has no switch for joining, but it never joins a call with a header of its own. Such
   * asynchronous calls still share a queue, so each of their callers also gets its own client.
   */
  private Keyspace keyspace(JsonNode plan, int caller) {
    String name = plan.get("keyspace").asText();
    boolean joins = plan.get("joins").asBoolean();
    Map<String, String> headers = joins ? Map.of() : Map.of("X-Single-Call", "true");
    return clients.computeIfAbsent(
        name + " " + joins + " " + (isAsync && !joins ? caller : 0),
        unused ->
            Kvorum.builder()
                .environment(System.getenv())
                .callHeaders(() -> headers)
                .build()
                .keyspace(name));
  }

  private static Thread start(Runnable work) {
    var thread = new Thread(work);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static List<Object> results(List<FutureTask<Object>> callers) throws Exception {
    List<Object> results = new ArrayList<>();
    for (FutureTask<Object> caller : callers) {
      results.add(caller.get());
    }
    return results;
  }

  private List<Object> makeCalls(Keyspace keys, JsonNode calls) throws Exception {
    List<Object> results = new ArrayList<>();
    for (int i = 0; i < calls.size() && !isOver; i++) {
      JsonNode call = calls.get(i);
      sleep(call, "pause");
      long beganNanos = System.nanoTime();
      String outcome = isAsync ? outcomeOfAsync(keys.async(), call) : outcomeOfBlocking(keys, call);
      results.add(Map.of("outcome", outcome, "seconds", (System.nanoTime() - beganNanos) / 1e9));
    }
    return results;
  }

  private static String outcomeOfBlocking(Keyspace keys, JsonNode call) throws Exception {
    var outcome =
        new FutureTask<>(
            () -> {
              try {
                return describe(send(keys, call), call);
              } catch (KvorumException | IllegalArgumentException failed) {
                return describeFailure(failed);
              }
            });
    if (call.has("cancelAfter")) {
      Thread thread = start(outcome);
      sleep(call, "cancelAfter");
      thread.interrupt();
    } else {
      outcome.run();
    }
    return outcome.get();
  }

  private static String outcomeOfAsync(AsyncKeyspace keys, JsonNode call) throws Exception {
    try {
      CompletableFuture<?> future = send(keys, call);
      sleep(call, "cancelAfter");
      return call.has("cancelAfter") && future.cancel(true)
          ? "cancelled"
          : describe(future.join(), call);
    } catch (CompletionException failed) {
      return describeFailure(failed.getCause());
    } catch (IllegalArgumentException refused) {
      return describeFailure(refused);
    }
  }

  private static Object send(Keyspace keys, JsonNode call) {
    String key = call.get("key").asText();
    Option[] options = options(call);
    Condition condition = condition(call);
    return switch (call.get("op").asText()) {
      case "get" -> keys.get(key, options);
      case "put" -> keys.putIf(key, value(call), condition, options);
      case "delete" -> keys.deleteIf(key, condition, options);
      case "touch" -> keys.touchIf(key, duration(call, "ttl"), condition, options);
      case "add" -> keys.addIf(key, call.path("by").asLong(1), condition, options);
      default -> throw new AssertionError("no such operation: " + call);
    };
  }

  private static CompletableFuture<?> send(AsyncKeyspace keys, JsonNode call) {
    String key = call.get("key").asText();
    Option[] options = options(call);
    return switch (call.get("op").asText()) {
      case "get" -> keys.get(key, options);
      case "put" -> keys.putIf(key, value(call), condition(call), options);
      case "delete" -> keys.deleteIf(key, condition(call), options);
      case "touch" -> keys.touch(key, duration(call, "ttl"), options);
      case "add" -> keys.add(key, call.path("by").asLong(1), options);
      default -> throw new AssertionError("no such operation: " + call);
    };
  }

  private static String value(JsonNode call) {
    return call.get("value").asText().repeat(call.path("valueBytes").asInt(1));
  }

  /** A call takes only one condition. */
  private static Condition condition(JsonNode call) {
    if (call.has("ifMatch")) {
      return Condition.ifMatch("\"" + call.get("ifMatch").asText() + "\"");
    }
    if (call.has("ifExists")) {
      return Condition.exists();
    }
    return call.has("ifAbsent") ? Condition.absent() : Condition.always();
  }

  private static Option[] options(JsonNode call) {
    List<Option> options = new ArrayList<>();
    if (call.has("ttl") && !call.get("op").asText().equals("touch")) {
      options.add(Option.ttl(duration(call, "ttl")));
    }
    if (call.has("min")) {
      options.add(Option.min(call.get("min").asLong()));
    }
    if (call.has("max")) {
      options.add(Option.max(call.get("max").asLong()));
    }
    if (call.has("idempotencyKey")) {
      options.add(Option.idempotencyKey(call.get("idempotencyKey").asText()));
    }
    if (call.has("timeout")) {
      options.add(Option.timeout(duration(call, "timeout")));
    }
    return options.toArray(Option[]::new);
  }

  private static String describe(Object result, JsonNode call) {
    if (result instanceof Long sum) {
      return "ok " + sum;
    }
    if (result instanceof Optional<?> found && found.orElse(null) instanceof Entry entry) {
      return "ok %.20s".formatted(entry.text());
    }
    if (result instanceof WriteResult.Written || result.equals(true)) {
      return "ok";
    }
    boolean hasCondition = result instanceof WriteResult && condition(call) != Condition.always();
    return hasCondition ? "not done: precondition-failed" : "missing";
  }

  private static String describeFailure(Throwable failure) {
    if (failure instanceof NotDoneException notDone) {
      return "not done: " + notDone.problem().map(Problem::type).orElse("");
    }
    return failure instanceof OutcomeUnknownException ? "unknown" : failure.toString();
  }

  private static void sleep(JsonNode call, String member) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(duration(call, member).toNanos());
  }

  /** Zero if the call lacks the member. */
  private static Duration duration(JsonNode call, String member) {
    return Duration.ofNanos(Math.round(call.path(member).asDouble() * 1e9));
  }
}
