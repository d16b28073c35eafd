package dev.kvorum.kvnode.cli.format;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the format of a file, its separator and its header from its beginning. */
final class LayoutFinder {

  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

  private static final Pattern JSON_BEGINS =
      Pattern.compile("(?s)\\s*(\\{\\s*[\"}]|\\[\\s*[{\\]]).*");

  /** A comment, or another line that can be no row of a table. */
  private static final Pattern PREAMBLE = Pattern.compile("\\s*(//|/\\*|\\*|#|--)[^\t]*|[^,;|\t]*");

  /** Spreadsheets take the separator from such a first line, and some programs write one. */
  private static final Pattern SEPARATOR_LINE = Pattern.compile("(?s)\"?sep=(.)\"?[\r\n].*");

  private static final Pattern SEPARATOR_CELL = Pattern.compile("sep=.?");

  /** In a line, after no quotes or after closed ones. */
  private static final Pattern TAB_OUTSIDE_QUOTES =
      Pattern.compile("(?m)^(?:[^\"\t\r\n]++|\"[^\"\r\n]*+\")*+\t");

  private final ReadOptions options;
  private final HeaderFinder headerFinder;

  private record Candidate(char separator, Quoting quoting, List<Cells> rows) {

    /** Whether it divides each row into the same number of cells. */
    boolean fits() {
      int columns = rows.getFirst().cells().size();
      return columns > 1 && rows.stream().allMatch(row -> row.cells().size() == columns);
    }

    int widest() {
      return rows.stream().mapToInt(Cells::width).max().orElse(0);
    }
  }

  LayoutFinder(ReadOptions options) {
    this.options = options;
    this.headerFinder = new HeaderFinder(options);
  }

  Layout find(Sample sample) throws IOException {
    if (options.format().isEmpty()) {
      String beginning = sample.beginning();
      boolean json = beginning.isBlank() || JSON_BEGINS.matcher(beginning).matches();
      return json ? detectJson(sample) : detectText(sample);
    }
    return switch (options.format().get()) {
      case NDJSON -> objects(FormatOrigin.GIVEN);
      case TSV -> table(sample, List.of(options.separator().orElse('\t')));
      case CSV -> table(sample, separators(sample.beginning()));
      case CONSUL -> source(SourceStore.CONSUL, FormatOrigin.GIVEN);
      case ETCD -> source(SourceStore.ETCD, FormatOrigin.GIVEN);
      case OBJECT -> new Layout.PlainObject();
      case SCAN -> new Layout.ScanText();
    };
  }

  private Layout detectJson(Sample sample) throws IOException {
    if (!options.namesColumns()) {
      for (SourceStore store : SourceStore.values()) {
        if (SourceRowReader.recognises(sample, store)) {
          return source(store, FormatOrigin.DETECTED);
        }
      }
      if (PlainObjectReader.recognises(sample)) {
        return new Layout.PlainObject();
      }
    }
    return objects(FormatOrigin.DETECTED);
  }

  private Layout objects(FormatOrigin origin) {
    return new Layout.Objects(new RowDecoder(options), origin);
  }

  private Layout source(SourceStore store, FormatOrigin origin) {
    return new Layout.Source(store, origin, new RowDecoder(options));
  }

  private Layout detectText(Sample sample) throws IOException {
    String beginning = sample.beginning();
    List<String> lines = beginning.lines().toList();
    var firstRow = new Cells(1, List.of(lines.getFirst().replace("\"", "").split("\t", -1)));
    if (options.separator().isPresent()
        || options.namesColumns()
        || options.header() instanceof HeaderChoice.At
        || headerFinder.named(List.of(firstRow)).isPresent()) {
      return table(sample, separators(beginning));
    }
    refuseTextBeforeJson(lines);
    if (PrintedEvents.isText(beginning)) {
      throw new UnreadableFileException(
          1, "it is an event of kv watch", PrintedEvents.ADVICE + " For a table: --format tsv.");
    }
    if (!ScanTextDetector.check(sample)) {
      return table(sample, separators(beginning));
    }
    try {
      return new Layout.TableOrScan(table(sample, separators(beginning)));
    } catch (UnreadableFileException noTable) {
      throw TableOrScanReader.withAdvice(noTable);
    }
  }

  private static void refuseTextBeforeJson(List<String> lines) throws UnreadableFileException {
    for (int i = 1; i < lines.size() && PREAMBLE.matcher(lines.get(i - 1)).matches(); i++) {
      if (!lines.get(i).isBlank()
          && JSON_BEGINS.matcher(String.join("\n", lines.subList(i, lines.size()))).matches()) {
        throw new UnreadableFileException(
            1 + lines.stream().takeWhile(String::isBlank).count(),
            "it is no JSON, but JSON follows in line " + (i + 1),
            "JSON has no comments or titles: remove them. For a table: --format csv.");
      }
    }
  }

  private List<Character> separators(String beginning) {
    Matcher line = SEPARATOR_LINE.matcher(beginning);
    return options
        .separator()
        .or(() -> line.matches() ? Optional.of(line.group(1).charAt(0)) : Optional.empty())
        .map(List::of)
        .orElse(SEPARATORS);
  }

  private Layout.Table table(Sample sample, List<Character> separators) throws IOException {
    List<Candidate> candidates = new ArrayList<>();
    Optional<UnreadableFileException> failure = Optional.empty();
    for (char separator : separators) {
      try {
        Quoting quoting = quoting(sample, separator, separators.size() == 1);
        List<Cells> rows = sample.rows(separator, quoting);
        rows.removeIf(row -> SEPARATOR_CELL.matcher(row.cell(0)).matches() && row.line() == 1);
        candidates.add(new Candidate(separator, quoting, rows));
      } catch (UnreadableFileException wrong) { // perhaps only with this separator
        failure = failure.or(() -> Optional.of(wrong));
      }
    }
    if (candidates.isEmpty()) {
      throw failure.orElseThrow();
    }
    candidates.removeIf(candidate -> candidate.rows().isEmpty());
    if (candidates.isEmpty()) {
      return new Layout.Table(
          separators.getFirst(),
          Blanks.KEPT,
          Quoting.ON,
          false,
          "no rows",
          Optional.empty(),
          1,
          Columns.FIRST_TWO,
          Set.of());
    }
    Candidate chosen = choose(candidates);
    if (chosen.widest() < 2 && failure.isPresent()) {
      throw failure.get();
    }
    return headerFinder.find(
        new HeaderFinder.Dialect(chosen.separator(), chosen.quoting()), chosen.rows());
  }

  /** Many programs write tabs without quoting, and other separators with it. */
  private Quoting quoting(Sample sample, char separator, boolean isOnlySeparator)
      throws IOException {
    if (options.quoting().isPresent() || separator != '\t') {
      return options.quoting().orElse(Quoting.ON);
    }
    String beginning = sample.beginning();
    boolean mayBeTsv = isOnlySeparator || TAB_OUTSIDE_QUOTES.matcher(beginning).find();
    boolean isExport = beginning.startsWith("key\tvalue\tkey64\t");
    return mayBeTsv && !isExport && QuoteDetector.needsQuotingOff(sample, separator)
        ? Quoting.OFF
        : Quoting.ON;
  }

  private Candidate choose(List<Candidate> candidates) throws UnreadableFileException {
    Optional<Candidate> withHeader =
        candidates.stream()
            .filter(candidate -> headerFinder.named(candidate.rows()).isPresent())
            .findFirst();
    if (withHeader.isPresent()) {
      return withHeader.get();
    }
    List<Candidate> fitting = candidates.stream().filter(Candidate::fits).toList();
    if (fitting.size() > 1) {
      throw new UnreadableFileException(
          fitting.getFirst().rows().getFirst().line(),
          "each of "
              + fitting.stream()
                  .map(candidate -> Layout.Table.nameOf(candidate.separator()))
                  .collect(Collectors.joining(" and "))
              + " may be what separates key and value",
          "Say which: --separator " + Layout.Table.nameOf(fitting.getLast().separator()) + ".");
    }
    return fitting.isEmpty()
        ? Collections.max(candidates, Comparator.comparing(Candidate::widest))
        : fitting.getFirst();
  }
}
