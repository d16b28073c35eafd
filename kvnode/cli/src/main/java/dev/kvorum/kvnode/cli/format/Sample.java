package dev.kvorum.kvnode.cli.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The beginning of a file, from which its layout is found.
 *
 * @param whole whether the file has no more
 * @param file opens the whole file; empty for a stream, which can be read only once
 */
record Sample(
    byte[] bytes, boolean whole, TextEncoding encoding, Optional<InputFile.Opening> file) {

  private static final int ROWS_MAX = 100;
  private static final int BEGINNING_CHARS = 4 << 10;

  boolean isBlank() {
    int from = encoding.markBytes();
    return whole && new String(bytes, from, bytes.length - from, encoding.charset()).isBlank();
  }

  /** The first characters. */
  String beginning() throws IOException {
    char[] chars = new char[BEGINNING_CHARS];
    int count = text().read(chars, 0, chars.length);
    return new String(chars, 0, Math.max(0, count));
  }

  /** The first rows that aren't blank, if it were a table with this separator. */
  List<Cells> rows(char separator, Quoting quoting) throws IOException {
    List<Cells> rows = new ArrayList<>();
    try (CellReader cells = new CellReader(text(), separator, Blanks.KEPT, quoting)) {
      Optional<Cells> next = cells.next();
      while (next.isPresent() && rows.size() < ROWS_MAX) {
        Optional<Cells> after = cells.next();
        if (!next.get().isBlank() && (whole || after.isPresent())) { // else it may be cut off
          rows.add(next.get());
        }
        next = after;
      }
    } catch (UnreadableFileException wrong) {
      if (rows.isEmpty()) {
        throw wrong;
      }
      // The separator is another one, or the error is further on and the full read reports it.
    }
    return rows;
  }

  /** All that can be read ahead: a whole file, or the beginning of a stream. */
  Reader allText() throws IOException {
    return file.isPresent() ? encoding.open(file.get().open()) : text();
  }

  private Reader text() throws IOException {
    return encoding.open(new ByteArrayInputStream(bytes));
  }
}
