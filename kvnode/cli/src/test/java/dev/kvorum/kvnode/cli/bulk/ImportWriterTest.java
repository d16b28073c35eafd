package dev.kvorum.kvnode.cli.bulk;

import static dev.kvorum.client.http.ScriptedServer.inTurn;
import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Imports have a timeout of a minute here: one that waits it out fails its test. */
@Timeout(55)
class ImportWriterTest {

  private static final int LINE_BYTES = "{\"key\":\"100\",\"value\":\"1\"}\n".length();
  private static final String WRITTEN = "{\"status\":200}\n";

  private static String lines(String answers) {
    return response(200, answers, "Content-Type: application/x-ndjson");
  }

  /** Returns for each request its {@code N}, or {@code -} without a writer, and its size. */
  private static List<String> requests(IntStream keys, String... answers) throws IOException {
    List<String> requests = new CopyOnWriteArrayList<>();
    UnaryOperator<String> script = inTurn(answers);
    String text =
        keys.mapToObj(key -> (100 + key) + ",1\n")
            .collect(Collectors.joining("", "key,value\n", ""));
    try (var node =
        new ScriptedServer(
            0,
            head -> {
              if (head.startsWith("HEAD ")) {
                return response(200, "");
              }
              int bytes = Integer.parseInt(head.replaceAll("(?s).*Length: (\\d+).*", "$1"));
              String number = head.replaceAll("(?s).*&writer=[\\w-]{22}\\.(\\d+) .*|.+", "$1");
              requests.add((number.isEmpty() ? "-" : number) + " " + bytes / LINE_BYTES);
              return script.apply(head);
            })) {
      Typed typed =
          Typed.with("KVORUM_ENDPOINTS", node.url()).in(text.getBytes(StandardCharsets.UTF_8));
      assertEquals(0, typed.run("import", "-", "--connections=1", "--timeout=1m"), typed::err);
    }
    return requests;
  }

  @Test
  void aRequestHasUpTo256LinesWithDifferentKeys() throws IOException {
    String all = lines(WRITTEN.repeat(256));
    assertEquals(List.of("1 256", "2 4"), requests(IntStream.range(0, 260), all));
    assertEquals(List.of("1 3", "2 2", "3 1"), requests(IntStream.of(1, 1, 1, 2, 2, 3), all));
  }

  @Test
  void unknownLinesAreRepeatedAtOnceUnderTheSameNumber() throws IOException {
    assertEquals(
        List.of("1 3", "1 3", "1 2", "2 1"),
        requests(
            IntStream.of(1, 2, 3, 1),
            "",
            lines("{\"status\":504}\n" + WRITTEN),
            lines(WRITTEN.repeat(2))));
  }

  @Test
  void aSupersededLineIsNotCalledRejected() throws IOException {
    String superseded = "{\"status\":409,\"type\":\"urn:kvorum:problem:superseded\"}\n";
    assertTrue(requests(IntStream.of(1), lines(superseded), lines(WRITTEN)).size() > 1);
  }

  static Stream<String> refusals() {
    String line = "{\"status\":%d,\"type\":\"urn:kvorum:problem:%s\"}\n";
    return Stream.of(
        problem(400, "bad-parameter"),
        problem(400, "needs-raft"),
        lines(line.formatted(503, "idempotency-table-full") + WRITTEN));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void aRefusedWriterIsLeftOut(String refusal) throws IOException {
    assertEquals(
        List.of("1 2", "- 3"), requests(IntStream.of(1, 2, 1), refusal, lines(WRITTEN.repeat(3))));
  }
}
