package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplainVerbsTest {

  private static final String ETAG = "ETag: \"7\"";
  private static final String TIMING =
      "Server-Timing: cdn;dur=9, total;dur=24.000, route;dur=6.000;desc=\"shard=3 attempts=3\","
          + " attempt;dur=4.000;desc=\"node=1 result=no-answer count=1\","
          + " attempt;dur=2.000;desc=\"result=no-leader count=1\", forward;dur=2.000,"
          + " queue;dur=0.010, log;dur=4.000, quorum;dur=12.000,"
          + " peer;dur=15.000;desc=\"node=1 result=silent\", apply;dur=3.000";

  @TempDir private Path folder;

  @Test
  void eachStageIsDrawnWhereItLiesAndTheOutputStaysAsItIs() throws IOException {
    var command = new ScriptedCommand(folder);

    command.requests(0, "put a b --explain", response(200, "", ETAG, TIMING));

    assertEquals("replaced, etag 7\n", command.typed().out());
    assertEquals(
        """
        NODE answered 200 in N ms
        total         24.00 ms  ████████████████████████
        route          6.00 ms  ██████                    shard=3 attempts=3
          attempt      4.00 ms  ████                      node=#1 result=no-answer count=1
          attempt      2.00 ms      ██                    result=no-leader count=1
        forward        2.00 ms        ██
        queue          0.01 ms          ▏
        log            4.00 ms          ████
        quorum        12.00 ms          ████████████
          peer        15.00 ms          ███████████████   node=#1 result=silent
        apply          3.00 ms                      ███
        #N is an ordinal of 'kv nodes list'. In kv local, #0 is node1.
        """,
        command.typed().err().replaceFirst("\\S+ (.*) in \\d+", "NODE $1 in N"));
  }

  @ParameterizedTest
  @CsvSource({
    "get a, 200, 1, GET /kv/default/a?explain=true",
    "add a, 200, 1, PATCH /kv/default/a?add=1&explain=true",
    "delete a, 204, '', DELETE /kv/default/a?explain=true"
  })
  void otherVerbsAskToo(String words, int status, String body, String request) throws IOException {
    var command = new ScriptedCommand(folder);
    String answer = response(status, body, ETAG, TIMING);

    assertEquals(List.of(request), command.requests(0, words + " --explain", answer));
    command.assertReports("total         24.00 ms");
  }

  @Test
  void eachAttemptOfTheCommandIsShown() throws IOException {
    var command = new ScriptedCommand(folder);

    command.requests(
        0,
        "put a b --explain",
        problem(504, "outcome-unknown", "", "Server-Timing: total;dur=3000.000"),
        response(200, "", ETAG, TIMING));

    command.assertReports("answered 504");
    command.assertReports("total       3000.00 ms");
    command.assertReports("answered 200");
  }

  @Test
  void aRangeHasNoStages() throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        List.of(), command.requests(2, "delete --prefix a --yes --explain", response(200, "")));
    command.assertReports("--explain is for one key");
  }

  private static String problem(int status, String type, String detail, String... headers) {
    String body =
        "{\"type\":\"urn:kvorum:problem:%s\",\"title\":\"t\",\"status\":%d,\"detail\":\"%s\"}"
            .formatted(type, status, detail);
    String[] all = Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Content-Type: application/problem+json";
    return response(status, body, all);
  }
}
