package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.ScriptedNode.BREAK;
import static dev.kvorum.client.ScriptedNode.lines;
import static dev.kvorum.client.ScriptedNode.problem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.client.ScriptedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AtomicVerbTest {

  private static final String BATCH =
      """
      {"op":"get","key":"note"}
      {"op":"add","key":"bob","by":5}

      {"op":"add","key":"ada","by":-5,"min":0}
      """;
  private static final String DONE = "{'status':200}";
  private static final String COMMITTED = lines(200, DONE, DONE, DONE, "{'lines':3,'failed':0}");

  @TempDir private Path folder;

  private ScriptedCommand command(String in) {
    return new ScriptedCommand(new Typed(), folder, in);
  }

  private static String failed(int status, String type) {
    return "{'status':%d,'type':'urn:kvorum:problem:%s'}".formatted(status, type);
  }

  @Test
  void theLinesAreRepeatedAsOneWriteUntilTheWholeAnswerComes() throws IOException {
    try (var node =
        new ScriptedNode(BREAK, problem(503, "in-transaction"), lines(200, DONE), COMMITTED)) {
      var command = command(BATCH);
      assertEquals(0, command.run("atomic", node.url()), command.typed()::err);
      assertEquals(COMMITTED.split("\r\n\r\n", 2)[1], command.typed().out());
      assertEquals(4, node.requests.size());
      assertEquals("POST /kv/default?atomic=true", node.requests.getLast().line());
      assertEquals(BATCH, node.requests.getLast().body());
      assertEquals(1, node.parameters("writer").stream().distinct().count());
      assertFalse(node.parameters("writer").getFirst().isEmpty());
    }
  }

  @Test
  void aFileIsSentWithAnIdempotencyKeyInPlaceOfAWriter() throws IOException {
    Files.writeString(folder.resolve("lines"), BATCH);
    try (var node = new ScriptedNode(COMMITTED)) {
      assertEquals(0, command("").run("atomic DIR/lines --idempotency-key t7", node.url()));
      assertEquals(BATCH, node.requests.getFirst().body());
      assertEquals("t7", node.requests.getFirst().header("Idempotency-Key"));
      assertEquals(List.of(""), node.parameters("writer"));
    }
  }

  @ParameterizedTest
  @CsvSource({"412, precondition-failed, 1", "409, out-of-range, 1", "409, not-a-number, 3"})
  void theFailedLineIsNamedByItsNumberInTheFile(int status, String type, int code)
      throws IOException {
    String aborted =
        lines(
            412,
            failed(404, "key-not-found"),
            failed(424, "not-done"),
            failed(status, type),
            "{'lines':3,'failed':3}");
    try (var node = new ScriptedNode(aborted)) {
      var command = command(BATCH);
      assertEquals(code, command.run("atomic", node.url()));
      command.assertReports("line 4 has failed: " + type);
      assertEquals(4, command.typed().out().lines().count());
    }
  }

  @ParameterizedTest
  @CsvSource({"400, bad-body, 2", "403, forbidden, 3", "409, superseded, 4"})
  void otherAnswersHaveTheExitCodesOfAWrite(int status, String type, int code) throws IOException {
    try (var node = new ScriptedNode(problem(status, type))) {
      assertEquals(code, command(BATCH).run("atomic", node.url()));
    }
  }

  @Test
  void aMissingFileAndALargeBatchSendNothing() throws IOException {
    try (var node = new ScriptedNode(COMMITTED)) {
      assertEquals(2, command("").run("atomic DIR/missing", node.url()));
      assertEquals(2, command(BATCH + "\n".repeat(1 << 20)).run("atomic", node.url()));
      assertEquals(List.of(), node.requests);
    }
  }
}
