package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.AnswerJudge;
import dev.kvorum.client.http.JsonLines;
import dev.kvorum.client.http.NoResponseException;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A node's answer to an atomic batch.
 *
 * @param text as the node has sent it
 * @param results the members of each line's result
 */
record AtomicAnswer(boolean isCommitted, String text, List<Map<String, String>> results) {

  /** A missing key fails no batch, and "not-done" only follows from the line that does. */
  private static final Set<String> HARMLESS = Set.of("", "key-not-found", "not-done");

  private static final Set<String> CONDITIONS = Set.of("precondition-failed", "out-of-range");

  /** An answer without its last line counts as lost. */
  static AtomicAnswer read(Response response) throws NoResponseException {
    byte[] body = response.bytes();
    List<Map<String, String>> results = new ArrayList<>();
    try (var lines = new JsonLines(new ByteArrayInputStream(body))) {
      for (var line = lines.next(); !line.containsKey("lines"); line = lines.next()) {
        if (line.isEmpty()) {
          throw new EOFException();
        }
        results.add(line);
      }
    } catch (IOException broken) {
      throw new NoResponseException(response.endpoint(), broken);
    }
    return new AtomicAnswer(
        response.status() == 200, new String(body, StandardCharsets.UTF_8), results);
  }

  /** Names the line that has failed, by its number in what was sent. */
  CommandFailedException failure(byte[] sent) {
    int index =
        IntStream.range(0, results.size())
            .filter(i -> !HARMLESS.contains(problemType(i)))
            .findFirst()
            .orElseThrow();
    String type = problemType(index);
    return new CommandFailedException(
        CONDITIONS.contains(type) ? ExitCode.NOT_FOUND : ExitCode.FAILED,
        "line %d has failed: %s".formatted(lineNumber(sent, index), type),
        "Nothing was changed.");
  }

  private String problemType(int index) {
    return results.get(index).getOrDefault("type", "").replace(AnswerJudge.TYPE_PREFIX, "");
  }

  /** Blank lines have a number, but no result. */
  private static int lineNumber(byte[] sent, int index) {
    String[] lines = new String(sent, StandardCharsets.ISO_8859_1).split("\n", -1);
    return IntStream.rangeClosed(1, lines.length)
        .filter(number -> !lines[number - 1].isBlank())
        .skip(index)
        .findFirst()
        .orElse(index + 1);
  }
}
