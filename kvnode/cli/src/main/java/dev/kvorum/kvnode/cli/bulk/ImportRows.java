package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rows of a file as an import writes them: from its first line on, and each with its final
 * lifetime. At the end it refuses a file that shows that it is incomplete.
 *
 * @param firstLine rows before it are left out
 * @param takesPart whether the user knows that the file is incomplete
 */
record ImportRows(RowReader file, TtlRules ttls, long firstLine, boolean takesPart)
    implements RowReader {

  static final String INCOMPLETE_ADVICE =
      "If the program that wrote it has failed, run that again. To import what is there, add"
          + " --incomplete.";

  @Override
  public Optional<Row> next() throws IOException {
    for (Optional<Row> next = file.next(); next.isPresent(); next = file.next()) {
      if (next.get().line() >= firstLine) {
        Optional<Row> row = next.get() instanceof Row.Pair pair ? ttls.apply(pair) : next;
        if (row.isPresent()) {
          return row;
        }
      }
    }
    Optional<String> gap = file.gap();
    if (gap.isPresent() && !takesPart) {
      throw CommandFailedException.usage(
          "the input is incomplete: " + gap.get(), INCOMPLETE_ADVICE);
    }
    return Optional.empty();
  }

  @Override
  public long resumeLine() {
    return file.resumeLine();
  }

  @Override
  public List<String> warnings() {
    return Stream.concat(file.warnings().stream(), ttls.warnings().stream()).toList();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
