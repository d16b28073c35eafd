package dev.kvorum.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.ScriptedNode.Received;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code clients/cases.json}, as the other clients do. */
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

  @Test
  void anApplicationCannotSetAReservedHeader() {
    for (JsonNode name : table.required("reservedHeaders")) {
      assertThrows(
          IllegalArgumentException.class,
          () -> Kvorum.builder().header(name.asText(), "x"),
          name::asText);
    }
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
    String why = row.path("why") + ": " + call + " " + script;
    List<String> answers = script.stream().map(name -> answer(name, call)).toList();
    try (var run = new SharedCaseRun(row, answers)) {
      long began = System.nanoTime();
      String outcome = run.outcomeOf(call);
      assertTrue(outcome.startsWith(row.required("outcome").asText()), why + ": " + outcome);
      assertTrue(System.nanoTime() - began >= row.path("seconds").asInt() * 1e9, why);
      assertEquals(script.size(), run.requests.size(), why);
      run.requests.forEach(SharedCasesTest::checkHeaders);
      assertTrue(run.asked().matches(row.path("asked").asText(".*")), why + ": " + run.asked());
      if (row.has("names")) {
        assertTrue(outcome.contains("'" + row.path("names").asText() + "'"), why + ": " + outcome);
      }
      if (call.equals("transact")) {
        assertEquals("true", run.requests.get(0).header("Kvorum-Want-Deadline"), why);
      }
      String lastBody = run.requests.get(script.size() - 1).body();
      for (JsonNode pattern : row.path("sends")) {
        assertTrue(Pattern.compile(pattern.asText()).matcher(lastBody).find(), why + lastBody);
      }
      String firstWriter = run.requests.get(0).parameter("writer");
      Map.of(
              "items",
              String.join(" ", run.items),
              "writer",
              run.requests.stream()
                  .map(request -> request.parameter("writer"))
                  .map(id -> id.isEmpty() ? "-" : id.equals(firstWriter) ? "w" : "?")
                  .collect(Collectors.joining()),
              "cursors",
              run.requests.stream()
                  .map(request -> request.parameter("(?:cursor|from)"))
                  .map(cursor -> cursor.isEmpty() ? "-" : cursor)
                  .collect(Collectors.joining(" ")),
              "lines",
              run.requests.stream().map(SharedCasesTest::keysOf).collect(Collectors.joining(" ")))
          .forEach((member, seen) -> assertEquals(row.path(member).asText(seen), seen, why));
    }
  }

  private static void checkHeaders(Received request) {
    assertEquals("open", request.header("x-gateway-key"), request::head);
    assertTrue(request.header("User-Agent").startsWith("kvorum"), request::head);
    if (request.parameter("from").equals("start")) {
      assertEquals("resumable-list", request.header("Prefer"), request::head);
    }
  }

  private static String keysOf(Received request) {
    return request
        .body()
        .lines()
        .map(line -> line.replaceAll(".*\"key\":\"([^\"]*)\".*", "$1"))
        .collect(Collectors.joining(","));
  }
}
