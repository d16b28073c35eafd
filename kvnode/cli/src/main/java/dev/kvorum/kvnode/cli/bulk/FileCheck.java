package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.format.RowReader;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.text.PrintableText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The result of checking all rows of a file, before anything is written. */
final class FileCheck {

  private static final int SHOWN_MAX = 10;

  private final List<Row.Pair> firstPairs = new ArrayList<>();

  /** By reason, so that many rows with one reason don't hide the next reason. */
  private final Map<String, Refusals> refusals = new LinkedHashMap<>();

  private long pairs;
  private long malformed;

  private static final class Refusals {
    private final List<String> firstPlaces = new ArrayList<>();
    private long count;
  }

  static FileCheck of(RowReader rows, RowProgress progress) throws IOException {
    var check = new FileCheck();
    for (Optional<Row> next = rows.next(); next.isPresent(); next = rows.next()) {
      progress.add(1);
      switch (next.get()) {
        case Row.Pair pair -> check.add(pair);
        case Row.Malformed wrong -> check.add(wrong);
      }
    }
    return check;
  }

  private void add(Row.Pair pair) {
    if (pairs++ < SHOWN_MAX) {
      firstPairs.add(pair);
    }
  }

  private void add(Row.Malformed wrong) {
    malformed++;
    if (refusals.size() < SHOWN_MAX || refusals.containsKey(wrong.reason())) {
      Refusals alike = refusals.computeIfAbsent(wrong.reason(), _ -> new Refusals());
      if (alike.count++ < SHOWN_MAX) {
        alike.firstPlaces.add(wrong.place());
      }
    }
  }

  /** How many rows can be written. */
  long pairs() {
    return pairs;
  }

  /** How many rows can't. */
  long malformed() {
    return malformed;
  }

  List<Row.Pair> firstPairs() {
    return firstPairs;
  }

  /** Lines that name the first reasons, and the first rows of each. */
  String reasons() {
    var text = new StringBuilder();
    long unnamed = malformed;
    for (var entry : refusals.entrySet()) {
      Refusals alike = entry.getValue();
      text.append(
          alike.firstPlaces.getFirst() + ": " + PrintableText.escaped(entry.getKey()) + "\n");
      alike.firstPlaces.stream().skip(1).forEach(place -> text.append("  also " + place + "\n"));
      if (alike.count > SHOWN_MAX) {
        text.append("  and " + (alike.count - SHOWN_MAX) + " more\n");
      }
      unnamed -= alike.count;
    }
    return text + (unnamed > 0 ? unnamed + " more have other reasons\n" : "");
  }
}
