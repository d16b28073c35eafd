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
  void rowsThatQuotesJoinGetAWarningWithTheOption(String separator) throws IOException {
    String text = (HEADER + JOINED).replace("\t", separator);

    Typed guessed = dryRun(text);
    assertTrue(
        guessed.out().startsWith("2 lines")
            && guessed.err().matches("(?s).*line 2.*--no-quoting.*"),
        guessed.err());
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

  @Test
  void aSpreadsheetKeepsItsQuotingAndIsWarnedOnlyIfTheOtherReadingFits() throws IOException {
    String pipe = HEADER + "1\t\"5\"\" pipe\"\r\n";

    Typed fitting = dryRun(pipe);
    assertTrue(
        fitting.out().contains("1 = 5\" pipe\n") && fitting.err().contains("--no-quoting"),
        fitting.err());
    for (String text :
        List.of(
            pipe + "2\t\"two\nlines\"\r\n",
            pipe.replace('\t', ','),
            "key\tvalue\tkey64\tvalue64\texpiresAt\n1\t\"5\"\" pipe\"\t\t\tnever\n")) {
      Typed plain = dryRun(text);
      assertTrue(
          plain.out().contains("1 = 5\" pipe\n") && !plain.err().contains("quot"), plain.err());
    }
  }
}
