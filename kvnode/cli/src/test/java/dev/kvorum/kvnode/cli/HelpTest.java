package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Help is read by people and quoted in docs, so golden files pin it; {@code -Dgolden.record=true}
 * writes them anew.
 */
class HelpTest {

  private static final Path GOLDEN = Path.of("src/test/resources/cli/help");

  static Stream<String> commands() {
    return Stream.of(
        "",
        "get",
        "put",
        "add",
        "delete",
        "scan",
        "lock",
        "import",
        "export",
        "backup",
        "backup create",
        "backup list",
        "backup verify",
        "backup cat",
        "backup restore",
        "backup salvage",
        "backup plan",
        "status",
        "console",
        "nodes",
        "nodes list",
        "nodes drain",
        "nodes undrain",
        "nodes remove",
        "shards",
        "shards list",
        "shards set",
        "shards move",
        "shards compare",
        "shards replace",
        "leaders",
        "leaders prefer",
        "users",
        "users list",
        "users add",
        "users remove",
        "tokens",
        "tokens create",
        "tokens revoke",
        "operations",
        "outage",
        "outage count",
        "outage dismiss",
        "upgrade",
        "upgrade finish",
        "bench",
        "serve",
        "completion",
        "local",
        "local status",
        "local stop",
        "local start",
        "local add",
        "local kill",
        "local pause",
        "local resume");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void helpShowsExamples(String command) throws IOException {
    Typed typed = new Typed();
    String[] words = Arrays.stream((command + " --help").strip().split(" ")).toArray(String[]::new);
    assertEquals(0, typed.run(words));
    assertTrue(typed.out().contains("Examples:\n  "), typed.out());
    assertTrue(typed.out().lines().allMatch(line -> line.length() <= 110), typed.out());
    Path golden = GOLDEN.resolve(("kv " + command).strip().replace(' ', '-') + ".txt");
    if (Boolean.getBoolean("golden.record")) {
      Files.createDirectories(GOLDEN);
      Files.writeString(golden, typed.out());
    }
    assertEquals(Files.readString(golden), typed.out());
  }
}
