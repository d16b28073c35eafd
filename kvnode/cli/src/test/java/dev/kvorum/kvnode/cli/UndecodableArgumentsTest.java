package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The JVM gives U+FFFD for the bytes of an argument that it can't decode, which would name other
 * keys.
 */
class UndecodableArgumentsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "scan --prefix ?",
        "scan --count --start ?",
        "scan --delimiter ?",
        "export --end ?",
        "watch --prefix ?",
        "delete --yes --prefix ?",
        "users add ada --grant default:?:read",
        "lock ? -- true"
      })
  void theyAreRefusedAndNothingIsSent(String words) throws IOException {
    var command = new ScriptedCommand(folder);

    assertEquals(
        List.of(),
        command.requests(2, words.replace('?', '\ufffd'), "").stream()
            .filter(request -> !request.isEmpty())
            .toList());
    command.assertReports("not UTF-8");
  }
}
