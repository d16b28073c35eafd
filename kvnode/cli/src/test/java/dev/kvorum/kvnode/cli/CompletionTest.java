package dev.kvorum.kvnode.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lets a real bash complete with the script of {@code kv completion}. */
class CompletionTest {

  /** Does what bash does at a tab, and prints the offers. */
  private static final String TAB =
      """
      . "$1"
      compopt() { echo "compopt $*"; } # it would switch off the names of files
      COMP_LINE=$2
      read -ra COMP_WORDS <<<"$COMP_LINE"
      COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
      "$(complete -p kv | sed 's/.*-F \\([^ ]*\\).*/\\1/')"
      printf %s "${COMPREPLY[*]}"
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "kv keys, keyspaces",
    "kv nodes dr, drain",
    "kv scan --pre, --prefix",
    "kv backup restore --dry, --dry-run",
    "kv completion z, zsh",
    "kv --endp, --endpoints",
    "kv --admin host:9081 nodes li, list"
  })
  void bashCompletesVerbsAndOptions(String line, String offers) throws Exception {
    Typed typed = new Typed();
    assertEquals(0, typed.run("completion", "bash"), typed::err);
    Path script = Files.writeString(folder.resolve("completion"), typed.out());
    Process bash =
        new ProcessBuilder("bash", "-c", TAB, "bash", script.toString(), line)
            .redirectErrorStream(true)
            .start();
    assertEquals(offers, new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    assertEquals(0, bash.waitFor());
  }

  @Test
  void anotherShellIsRefused() {
    Typed typed = new Typed();
    assertEquals(2, typed.run("completion", "fish"));
    assertEquals("", typed.out());
    assertTrue(typed.err().contains("ZSH"), typed::err);
  }
}
