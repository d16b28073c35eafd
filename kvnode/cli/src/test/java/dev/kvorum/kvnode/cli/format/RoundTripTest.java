package dev.kvorum.kvnode.cli.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Version;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Written rows are read back, byte for byte. */
class RoundTripTest {

  private static final String[] PIECES = {
    "a", " ", ",", ";", "\t", "|", "\"", "\n", "\r", "\r\n", "'", "\\", "#", "=", "ü", "😀", "\0",
    "\u001b", "\u0085", "\ufeff", "key", "sep=;", "{", "[", "+", "-", "@", "1", "\u2028"
  };

  private static byte[] content(RandomGenerator random, int piecesMin) {
    if (random.nextInt(5) == 0) {
      byte[] bytes = new byte[piecesMin + random.nextInt(4)];
      random.nextBytes(bytes);
      return bytes;
    }
    StringBuilder text = new StringBuilder();
    for (int left = piecesMin + random.nextInt(5); left > 0; left--) {
      text.append(PIECES[random.nextInt(PIECES.length)]);
    }
    return text.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @EnumSource
  void anyBytesSurvive(FileFormat format) throws IOException {
    for (long seed = 0; seed < 300; seed++) {
      RandomGenerator random = new java.util.SplittableRandom(seed);
      List<byte[][]> rows = new ArrayList<>();
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      try (var writer = new ExportWriter(format, file)) {
        for (int left = random.nextInt(20); left > 0; left--) {
          byte[][] row = {content(random, 1), content(random, 0)};
          rows.add(row);
          writer.write(CopiedRow.of(Entry.of(row[0], row[1], new Version(7)), 0));
        }
        writer.complete();
      }
      assertRows(rows, file.toByteArray(), "seed " + seed + ":\n" + file);
      if (format != FileFormat.NDJSON) {
        assertNoFormula(
            file.toString(StandardCharsets.UTF_8), format == FileFormat.CSV ? ',' : '\t');
      }
    }
  }

  /** Excel may split the file at semicolons, and then takes no notice of our quotes. */
  private static void assertNoFormula(String table, char separator) throws IOException {
    List<String> cells = new ArrayList<>();
    try (var rows = new CellReader(new StringReader(table), separator, Blanks.KEPT, Quoting.ON)) {
      for (Optional<Cells> row = rows.next(); row.isPresent(); row = rows.next()) {
        row.get().cells().forEach(cell -> cells.addAll(List.of(cell.split("[;\r\n]", -1))));
      }
    }
    for (String cell : cells) {
      assertFalse(cell.matches("(?s) *[-=+@].*") && !cell.matches("-[0-9]+"), cell);
    }
  }

  private static void assertRows(List<byte[][]> rows, byte[] file, String message)
      throws IOException {
    InputFile input = InputFile.of(new ByteArrayInputStream(file), ReadOptions.NONE);
    try (RowReader reader = input.open()) {
      for (byte[][] row : rows) {
        Row.Pair pair = (Row.Pair) reader.next().orElseThrow();
        assertArrayEquals(row[0], pair.key().bytes(), message);
        assertArrayEquals(row[1], pair.value().bytes(), message);
      }
      assertEquals(Optional.empty(), reader.next(), message);
    }
  }
}
