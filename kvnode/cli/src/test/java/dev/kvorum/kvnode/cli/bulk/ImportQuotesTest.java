package dev.kvorum.kvnode.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotes in tables enclose cells or are text, and no import chooses in silence. */
class ImportQuotesTest {
  private static final String HEADER = "key\tvalue\n";
  private static final String JOINED = "1\t\"Open all night\n2\tlamp\n3\tscreen 27\"\n4\tdesk\n";

  @TempDir private Path folder;

  private Typed dryRun(String text, String... options) throws IOException {
    return dryRun(0, text, options);
  }

  private Typed dryRun(int exitCode, String text, String... options) throws IOException {
    Typed typed = Typed.with("KVORUM_ENDPOINTS", "http://127.0.0.1:1");
    String file = Files.writeString(folder.resolve("items"), text).toString();
    assertEquals(
        exitCode,
        typed.run(
            Stream.concat(Stream.of("import", file, "--dry-run"), Stream.of(options))
                .toArray(String[]::new)),
        typed::err);
    return typed;
  }

  @ParameterizedTest
  @ValueSource(strings = {"\t", ",", "|"})
  void rowsThatQuotesJoinAreRefusedWithTheOptions(String separator) throws IOException {
    String text = (HEADER + JOINED).replace("\t", separator);

    RecordedImport.ofStream(text).refused("line 2: quotes join").saidOnce("--no-quoting");
    RecordedImport.ofStream(text, "--stream").refused("--quoting");
    assertTrue(
        dryRun(text, "--no-quoting")
            .out()
            .startsWith("4 lines can be written\n  1 = \"Open all night\n"));
    assertFalse(dryRun(text, "--quoting").err().contains("--no-quoting"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"Dune\" by Herbert", "\"Dune\" by Herbert, Frank", "\"Open all night"})
  void aQuoteThatEnclosesNoCellOfATsvIsText(String value) throws IOException {
    for (String before : List.of(HEADER, "Books\r\n" + HEADER, HEADER + "0\tx\n".repeat(200_000))) {
      Typed typed =
          dryRun(
              before + "1\t" + value + "\n2\tlamp",
              "--from-line",
              Long.toString(before.lines().count() + 1));

      assertEquals("2 lines can be written\n  1 = " + value + "\n  2 = lamp\n", typed.out());
      assertTrue(typed.err().contains("quotes are text"), typed.err());
    }
  }

  @Test
  void joinedRowsOfATsvMayHaveDifferentLengths() throws IOException {
    RecordedImport.ofStream("key\tvalue\tnote\n" + JOINED).refused("line 2: quotes join");
  }

  @Test
  void aQuotedCommaElsewhereHidesNoJoinedRows() throws IOException {
    assertTrue(
        dryRun("key,value\n0,\"a, b\"\n1,\"Open\n2,27\"").err().contains("quotes join line 3 "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HEADER + "\"a\"\t\"lamp\"\n\"c\"\t\"de",
        HEADER + "a\t\"5\"\" pipe\"\nb\t\"Dune\" by Herbert\n",
        "key\tvalue\tkey64\tvalue64\na\t\"de"
      })
  void aFileWithQuotingThatIsCutOffOrEditedIsRefused(String text) throws IOException {
    assertTrue(dryRun(2, text).err().contains("With --no-quoting quotes are text."));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"5 pipe\"", "\"a, b\"", "\"\""})
  void quotesThatMayBelongToAValueOfATsvAreRefused(String value) throws IOException {
    String text = HEADER + "0\tx\n1\t" + value + "\n";

    RecordedImport.ofStream(text).refused("line 3: its quotes").saidOnce("--no-quoting");
    RecordedImport.ofStream(text, "--stream").refused("--quoting");
    assertTrue(dryRun(text, "--no-quoting").out().contains("1 = " + value + "\n"));
    assertFalse(dryRun(text, "--quoting").out().contains("\""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HEADER + "1\t\"5\"\" pipe\"\r\n",
        HEADER + "1\t\"two\nlines\"\n",
        HEADER + "1\t\"a\tb\"\n",
        "key\tvalue\r\n1\t\"Herbert, Frank\"\r\n",
        "\"key\"\t\"value\"\n1\t\"lamp\"\n",
        "key\tvalue\tnote\n1\tlamp\t\"new\"\n",
        "key\tvalue\tnote\n1\t\"two\nlines\"\tnew\n",
        "key,value\n1,\"lamp\"\n",
        "key,value\r\n1,\"Main Street 1\nParis, France\"\r\n",
        "key\tvalue\tkey64\tvalue64\texpiresAt\n1\t\"lamp\"\t\t\tnever\n"
      })
  void theFilesOfSpreadsheetsAndOfKvNeedNoOption(String text) throws IOException {
    Typed guessed = dryRun(text);

    assertEquals(dryRun(text, "--quoting").out(), guessed.out());
    assertFalse(guessed.err().contains("quot"), guessed.err());
  }
}
