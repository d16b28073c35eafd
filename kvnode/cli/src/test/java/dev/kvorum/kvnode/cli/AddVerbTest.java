package dev.kvorum.kvnode.cli;

import static dev.kvorum.client.http.ScriptedServer.problem;
import static dev.kvorum.client.http.ScriptedServer.response;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddVerbTest {

  private static final String MINUS_TWO = response(200, "-2", "ETag: \"7\"");

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "add a, /a?add=1",
    "add a -3 --min -10 --max -1, /a?add=-3&min=-10&max=-1",
    "add --ttl 1m a -9223372036854775808, /a?add=-9223372036854775808&ttl=60000ms",
    "add a --ttl-if-none 1m, /a?add=1&ttl-if-none=60000ms",
    "add --key64 _w +5, ?key64=_w&add=5"
  })
  void numbersAreTakenAsTheyAreTyped(String words, String target) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(List.of("PATCH /kv/default" + target), command.requests(0, words, MINUS_TWO));
    assertEquals("-2\n", command.typed().out());
  }

  @Test
  void jsonHasTheNumberAsTextAndItsEtag() throws IOException {
    var command = new ScriptedCommand(folder);
    command.requests(0, "add a --json", MINUS_TWO);
    assertEquals("{\"value\":\"-2\",\"etag\":\"\\\"7\\\"\"}\n", command.typed().out());
  }

  @ParameterizedTest
  @CsvSource({
    "add a 1.5, N is a whole number",
    "add a 9223372036854775808, within 64 bits",
    "add a --max ten, --max is a whole number",
    "add a --ttl 5, --ttl takes",
    "add a --ttl keep, --ttl takes",
    "add a --ttl-if-none none, --ttl-if-none takes",
    "add a --ttl-if-none 1m --ttl 1m, in place of --ttl",
    "add a 1 2, one argument too many",
    "add, a key is missing"
  })
  void wrongUsageSendsNothing(String words, String message) throws IOException {
    var command = new ScriptedCommand(folder);
    assertEquals(List.of(), command.requests(2, words, MINUS_TWO));
    command.assertReports(message);
  }

  @ParameterizedTest
  @CsvSource({"409, out-of-range, 1", "412, precondition-failed, 1", "409, not-a-number, 3"})
  void aBoundIsAConditionAndTextIsAnError(int status, String type, int code) throws IOException {
    var command = new ScriptedCommand(folder);
    command.requests(code, "add a --max 1 --if-match 3", problem(status, type));
    assertTrue(command.typed().out().isEmpty());
  }
}
