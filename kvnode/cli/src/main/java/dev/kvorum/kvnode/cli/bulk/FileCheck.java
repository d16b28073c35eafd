package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of checking all rows of a file, before anything is written.
 *
 * @param pairs how many can be written
 * @param malformed how many can't
 * @param firstPairs to show
 * @param firstMalformed their lines and reasons, to show
 */
record FileCheck(
    long pairs, long malformed, List<Row.Pair> firstPairs, List<String> firstMalformed) {

  private static final int SHOWN_MAX = 10;

  /**
   * @param firstLine rows before it are left out
   */
  static FileCheck of(RowReader rows, long firstLine, RowProgress progress) throws IOException {
    long pairs = 0;
    long malformed = 0;
    List<Row.Pair> firstPairs = new ArrayList<>();
    List<String> firstMalformed = new ArrayList<>();
    for (Optional<Row> next = rows.next(); next.isPresent(); next = rows.next()) {
      progress.add(1);
      if (next.get().line() < firstLine) {
        continue;
      }
      switch (next.get()) {
        case Row.Pair pair -> {
          pairs++;
          addUpToMax(firstPairs, pair);
        }
        case Row.Malformed wrong -> {
          malformed++;
          addUpToMax(firstMalformed, "line " + wrong.line() + ": " + wrong.reason() + "\n");
        }
      }
    }
    return new FileCheck(pairs, malformed, firstPairs, firstMalformed);
  }

  private static <T> void addUpToMax(List<T> shown, T row) {
    if (shown.size() < SHOWN_MAX) {
      shown.add(row);
    }
  }

  /** A line for each malformed row that is shown. */
  String reasons() {
    String text = String.join("", firstMalformed);
    return malformed > firstMalformed.size() ? text + "...\n" : text;
  }
}
