package dev.kvorum.kvnode.cli.format;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Optional;

/** Reads the text that {@code kv scan} prints. */
final class ScanTextReader implements RowReader {

  private final BufferedReader text;
  private long linesRead;

  ScanTextReader(Reader text) {
    this.text = new BufferedReader(text);
  }

  @Override
  public Optional<Row> next() throws IOException {
    Optional<String> line = nextLine();
    while (line.isPresent() && line.get().isEmpty()) {
      line = nextLine();
    }
    return line.map(this::row);
  }

  private Optional<String> nextLine() throws IOException {
    var line = new StringBuilder();
    int next = read();
    if (next < 0) {
      return Optional.empty();
    }
    for (; next >= 0 && next != '\n'; next = read()) {
      if (line.append((char) next).length() > ScanLine.CHARS_MAX) {
        throw new UnreadableFileException(
            resumeLine(), "it is longer than any line of kv scan", "Try it without --format.");
      }
    }
    linesRead++;
    boolean windows = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
    return Optional.of(line.substring(0, line.length() - (windows ? 1 : 0)));
  }

  private int read() throws IOException {
    try {
      return text.read();
    } catch (CharacterCodingException wrong) {
      throw CellReader.undecodable(resumeLine());
    }
  }

  private Row row(String line) {
    try {
      ScanLine pair =
          ScanLine.parse(line)
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "it isn't key, tab and value with the escapes \\\\ \\n \\r \\t \\xNN"));
      return Row.of(linesRead, pair.key(), pair.value(), new Lifetime.UnknownOfCopy());
    } catch (IllegalArgumentException wrong) {
      var cells = new Cells(linesRead, List.of(line.split("\t", 2)));
      return cells.malformed(
          Optional.of(new Content.Text(cells.cell(0))),
          String.valueOf(wrong.getMessage()),
          List.of());
    }
  }

  @Override
  public long resumeLine() {
    return linesRead + 1;
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
