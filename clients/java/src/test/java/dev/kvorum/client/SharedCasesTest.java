package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code clients/cases.json}, as the clients for Go and Python do. */
class SharedCasesTest {
  private final JsonNode table;

  SharedCasesTest() throws IOException {
    table = new ObjectMapper().readTree(Path.of("../cases.json").toFile());
  }

  @TestFactory
  List<DynamicTest> theClientFollowsTheTable() {
    List<DynamicTest> tests = new ArrayList<>();
    for (JsonNode row : table.path("cases")) {
      for (JsonNode call : row.path("calls")) {
        for (List<String> script : scripts(row.path("answers"))) {
          tests.add(
              DynamicTest.dynamicTest(
                  call + " " + script, () -> check(row, call.asText(), script)));
        }
      }
    }
    return tests;
  }

  private static List<List<String>> scripts(JsonNode answers) {
    List<List<String>> scripts = List.of(List.of());
    for (JsonNode choices : answers) {
      List<List<String>> longer = new ArrayList<>();
      for (String name : choices.asText().split("\\|")) {
        scripts.forEach(
            start -> longer.add(Stream.concat(start.stream(), Stream.of(name)).toList()));
      }
      scripts = longer;
    }
    return scripts;
  }

  private String answer(String name, String call) {
    JsonNode answers = table.path("answers");
    if (!name.matches("\\d{3} .*")) {
      return answers.required(name.equals("ok") ? "ok " + call : name).asText();
    }
    return answers
        .required(name.endsWith("proxy") ? "STATUS proxy" : "STATUS TYPE")
        .asText()
        .replace("STATUS", name.substring(0, 3))
        .replace("TYPE", name.substring(4));
  }

  private void check(JsonNode row, String call, List<String> script) throws Throwable {
    try (var node =
            new ScriptedNode(
                script.stream().map(name -> answer(name, call)).toArray(String[]::new));
        Kvorum kvorum = node.client().build()) {
      node.closesAfterAnswer = true;
      String why = row.path("why") + ": " + call + " " + script;
      List<String> items = new CopyOnWriteArrayList<>();
      long began = System.nanoTime();
      String outcome = outcome(kvorum.keyspace("shop"), call, items);
      assertTrue(outcome.startsWith(row.required("outcome").asText()), why + ": " + outcome);
      assertTrue(System.nanoTime() - began >= row.path("seconds").asInt() * 1e9, why);
      assertEquals(script.size(), node.requests.size(), why);
      List<String> writers = node.parameters("writer");
      Map.of(
              "items",
              String.join(" ", items),
              "writer",
              writers.stream()
                  .map(id -> id.isEmpty() ? "-" : id.equals(writers.get(0)) ? "w" : "?")
                  .collect(Collectors.joining()),
              "cursors",
              node.parameters("(?:cursor|from)").stream()
                  .map(cursor -> cursor.isEmpty() ? "-" : cursor)
                  .collect(Collectors.joining(" ")))
          .forEach((member, seen) -> assertEquals(row.path(member).asText(seen), seen, why));
    }
  }

  private static String outcome(Keyspace shop, String call, List<String> items) throws Throwable {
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
        case "scan" -> shop.scan(Range.prefix("")).forEach(entry -> items.add(entry.key()));
        default -> watch(shop, call, items);
      }
      return "ok";
    } catch (NotDoneException e) {
      return "not done: " + e.problem().map(Problem::type).orElse("");
    } catch (OutcomeUnknownException e) {
      return "unknown";
    }
  }

  private static void watch(Keyspace shop, String call, List<String> items) throws Throwable {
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
}
