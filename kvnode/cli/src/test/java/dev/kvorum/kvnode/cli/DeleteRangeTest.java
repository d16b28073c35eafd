package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeleteRangeTest {

  private static final String COUNT =
      response(200, "{\"count\":7,\"bytes\":9}\n", ScriptedCommand.LINES);
  private static final String PART = response(200, "{\"deleted\":4,\"cursor\":\"AQ\"}");
  private static final String REST = response(200, "{\"deleted\":3}");

  @TempDir private Path folder;

  private ScriptedCommand answering(String line) {
    Typed terminal = Typed.with("KV_IN_IS_TERMINAL", "1").and("KV_OUT_IS_SCREEN", "1");
    return new ScriptedCommand(terminal, folder, line);
  }

  @Test
  void itCountsAsksAndFollowsTheCursor() throws IOException {
    ScriptedCommand command = answering("y\n");
    assertEquals(
        List.of(
            "GET /kv/default?prefix64=YQ&count=true",
            "DELETE /kv/default?prefix64=YQ",
            "DELETE /kv/default?prefix64=YQ&cursor=AQ"),
        command.requests(0, "delete --prefix a", COUNT, PART, REST));
    command.assertReports("This deletes 7 keys of keyspace default");
    command.assertReports("4 keys are deleted so far");
    assertEquals("deleted 7 keys\n", command.typed().out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"n\n", "\n", ""})
  void anyOtherAnswerDeletesNothing(String line) throws IOException {
    assertEquals(
        List.of("GET /kv/default?count=true"), answering(line).requests(3, "delete --all", COUNT));
  }

  @ParameterizedTest
  @CsvSource({"--all, all=true", "--start a --end b, end64=Yg&start64=YQ"})
  void yesNeedsNoTerminal(String range, String query) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(
        List.of("DELETE /kv/default?" + query),
        command.requests(0, "delete --yes --json " + range, REST));
    assertEquals("{\"deleted\":3}\n", command.typed().out());
    assertEquals("", command.typed().err());
  }

  @ParameterizedTest
  @CsvSource({
    "--prefix a, no terminal",
    "--yes --prefix=, --prefix is empty",
    "--yes --start= --end b, --start is empty",
    "--yes --prefix a\ufffd, not UTF-8",
    "--yes --start a, both --start and --end",
    "--yes --all --prefix a, --all takes no",
    "--yes --prefix a b, takes no KEY",
    "--yes --all --if-match 7, takes no KEY",
    "--yes, a key is missing"
  })
  void wrongUsageSendsNothing(String words, String message) throws IOException {
    var command = new ScriptedCommand(new Typed(), folder, "y\n");
    assertEquals(List.of(), command.requests(2, "delete " + words, REST));
    command.assertReports(message);
  }

  @Test
  void aRefusalHalfWaySaysWhatIsDeleted() throws IOException {
    var command = new ScriptedCommand(folder);
    command.requests(4, "delete --prefix a --yes", PART, problem(403, "forbidden"));
    command.assertReports("At least 4 keys are deleted");
  }
}
