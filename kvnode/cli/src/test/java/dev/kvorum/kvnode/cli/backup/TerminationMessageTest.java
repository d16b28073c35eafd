package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verbs of {@code kv backup} leave their result or their error in a file. */
class TerminationMessageTest {

  private static final String STORED = "--in=src/test/resources/backup/format-1";
  private static final String ID = "20261226T015320Z-e946";

  @TempDir private Path folder;

  @Test
  void aResultHasTheIdAndTheTime() throws IOException {
    JsonNode verified = run(0, "backup", "verify", "latest", STORED);
    assertEquals(ID, verified.path("id").asText());
    assertEquals(FixedCut.AT, verified.path("atMillis").asLong());
    assertEquals("verified", verified.path("state").asText());
    assertEquals(1, run(0, "backup", "list", STORED).path("backups").asInt());
    assertEquals(4, run(0, "backup", "cat", ID, STORED).path("rows").asInt());
  }

  @Test
  void anErrorHasItsCauseAlsoAfterWrongUsage() throws IOException {
    JsonNode missing = run(1, "backup", "restore", "17", STORED);
    assertTrue(missing.path("error").asText().endsWith("has no backup 17"), missing::toString);
    assertEquals("'kv backup list' shows what it has.", missing.path("advice").asText());
    JsonNode wrong = run(2, "backup", "create");
    assertTrue(wrong.path("error").asText().contains("--to"), wrong::toString);
  }

  @Test
  void aRestoreOfAllKeyspacesGivesEachWarningOnce() throws IOException {
    Typed typed = typed();
    var report = new RestoreReport(typed.terminal(), new Output());
    List.of("older", "damaged", "older").forEach(report::warn);
    report.all(List.of(ID));
    assertEquals(List.of("older", "damaged"), typed.err().lines().toList());
    JsonNode written = Manifest.JSON.readTree(file().toFile());
    assertEquals("[\"older\",\"damaged\"]", written.path("warnings").toString());
  }

  @Test
  void aLongMessageFitsAndStaysJson() throws IOException {
    ObjectNode message =
        Manifest.JSON.createObjectNode().put("id", ID).put("error", "\u20ac".repeat(5_000));
    message.set("keyspaces", Manifest.JSON.valueToTree(Collections.nCopies(256, "k".repeat(63))));
    TerminationMessage.write(typed().terminal(), message);
    assertTrue(Files.size(file()) <= 4_096);
    JsonNode written = Manifest.JSON.readTree(file().toFile());
    assertEquals(ID, written.path("id").asText());
    assertTrue(written.path("error").asText().startsWith("\u20ac".repeat(500)));
    assertTrue(written.path("truncated").asBoolean());
  }

  @Test
  void aFileThatCannotBeWrittenChangesNoExitCode() {
    Typed typed = Typed.with("KV_TERMINATION_LOG", folder.resolve("no/file").toString());
    assertEquals(0, typed.run("backup", "list", STORED));
    assertTrue(typed.err().contains("KV_TERMINATION_LOG can't be written"), typed.err());
  }

  @Test
  void otherVerbsLeaveNone() {
    assertEquals(2, typed().run("get"));
    assertFalse(Files.exists(file()));
  }

  private JsonNode run(int exitCode, String... words) throws IOException {
    Typed typed = typed();
    assertEquals(exitCode, typed.run(words), typed::err);
    return Manifest.JSON.readTree(file().toFile());
  }

  private Typed typed() {
    return Typed.with("KV_TERMINATION_LOG", file().toString());
  }

  private Path file() {
    return folder.resolve("termination-log");
  }
}
