package dev.kvorum.kvnode.cli.format;

import dev.kvorum.kvnode.cli.format.Columns.Column;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the line with the names of the columns, and which of them have the key and the value. */
final class HeaderFinder {

  /** A row of such cells may be a header or data. */
  private static final Pattern MAY_BE_NAME = Pattern.compile("[\\p{L}_][\\p{L}_ -]*");

  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,3}");

  private final ReadOptions options;

  record Dialect(char separator, Quoting quoting) {}

  HeaderFinder(ReadOptions options) {
    this.options = options;
  }

  /**
   * @param rows the first ones of the file, without blank ones; at least one
   */
  Layout.Table find(Dialect dialect, List<Cells> rows) throws UnreadableFileException {
    return switch (options.header()) {
      case HeaderChoice.Find _ -> {
        Optional<Cells> header = named(rows);
        yield header.isPresent()
            ? below(dialect, header.get(), rows)
            : withoutHeader(dialect, rows);
      }
      case HeaderChoice.None _ -> data(dialect, rows.getFirst());
      case HeaderChoice.At(long line) -> {
        Cells header =
            rows.stream()
                .filter(row -> row.line() == line)
                .findFirst()
                .orElseThrow(
                    () -> new UnreadableFileException(line, "it is no header", "Is it blank?"));
        yield table(dialect, header);
      }
    };
  }

  /** The first row that names the columns of keys and values. */
  Optional<Cells> named(List<Cells> rows) {
    return rows.stream().filter(row -> byName(row).isPresent()).findFirst();
  }

  private Layout.Table below(Dialect dialect, Cells header, List<Cells> rows)
      throws UnreadableFileException {
    boolean data = rows.stream().anyMatch(row -> row.line() < header.line() && row.width() > 1);
    if (data) {
      throw new UnreadableFileException(
          header.line(),
          "it looks like a header, and lines above it like data",
          "Say what it is: --header " + header.line() + " or --header none.");
    }
    return table(dialect, header);
  }

  private Layout.Table table(Dialect dialect, Cells header) throws UnreadableFileException {
    Columns columns =
        byName(header).or(() -> byNumber(header)).orElseThrow(() -> unnamed(header)).named(header);
    return new Layout.Table(
        dialect.separator(),
        blanks(header),
        dialect.quoting(),
        // Only kv export names such a column, and it quotes.
        isGuessed(dialect) && index(header, "value" + Content.BASE64) == Column.NONE,
        "header in line " + header.line() + ": " + roles(header, columns),
        Optional.of(header),
        header.line() + 1,
        columns,
        options.ignoredFields());
  }

  private boolean isGuessed(Dialect dialect) {
    return options.quoting().isEmpty() && dialect.quoting() == Quoting.ON;
  }

  private static Blanks blanks(Cells header) {
    boolean afterEach =
        header.cells().stream()
            .skip(1)
            .limit(header.width() - 1L)
            .allMatch(cell -> cell.startsWith(" "));
    return afterEach && !header.cell(0).startsWith(" ") ? Blanks.TRIMMED : Blanks.KEPT;
  }

  private String roles(Cells header, Columns columns) {
    var otherFields = new OtherFields(options.ignoredFields());
    return IntStream.range(0, header.width())
        .mapToObj(
            index -> {
              String other = columns.others().get(index);
              String role =
                  other == null
                      ? columns.key().has(index) ? "is the key" : "is the value"
                      : otherFields.reads(other) ? "is read" : "is left out";
              return "'" + header.cell(index) + "' " + role;
            })
        .collect(Collectors.joining(", "));
  }

  private Layout.Table withoutHeader(Dialect dialect, List<Cells> rows)
      throws UnreadableFileException {
    Cells first = rows.stream().filter(row -> row.width() > 1).findFirst().orElse(rows.getFirst());
    Optional<String> missing = missingColumn(first);
    if (missing.isPresent()) {
      throw new UnreadableFileException(
          first.line(),
          "it has no column '" + missing.get() + "': " + quoted(first),
          "Name one of these, or give its number.");
    }
    boolean onlyNames =
        first.cells().stream()
            .limit(first.width())
            .allMatch(cell -> MAY_BE_NAME.matcher(cell.strip()).matches());
    if (first != rows.getFirst() || (onlyNames || hasTheOnlyName(rows)) && first.width() > 1) {
      throw new UnreadableFileException(
          first.line(),
          "it may be a header or data: " + quoted(first),
          "For a header name the columns, as in --key-column '"
              + first.cell(0)
              + "' --value-column '"
              + first.cell(1)
              + "'. For data: --header none.");
    }
    return data(dialect, first);
  }

  /** Whether the first column has a name, and below it only something else, such as numbers. */
  private static boolean hasTheOnlyName(List<Cells> rows) {
    Predicate<Cells> hasName = row -> MAY_BE_NAME.matcher(row.cell(0).strip()).matches();
    return rows.size() > 1
        && hasName.test(rows.getFirst())
        && rows.stream().skip(1).noneMatch(hasName);
  }

  private Layout.Table data(Dialect dialect, Cells first) throws UnreadableFileException {
    Columns columns = byNumber(first).orElseThrow(() -> unnamed(first));
    return new Layout.Table(
        dialect.separator(),
        Blanks.KEPT,
        dialect.quoting(),
        isGuessed(dialect),
        "no header: the key is in column "
            + (columns.key().text() + 1)
            + ", the value in "
            + (columns.value().text() + 1),
        Optional.empty(),
        first.line(),
        columns,
        Set.of());
  }

  private static UnreadableFileException unnamed(Cells row) {
    return row.width() < 2
        ? new UnreadableFileException(
            row.line(),
            "it has one column: " + quoted(row),
            "A key and a value are needed. --separator sets what stands between them.")
        : new UnreadableFileException(
            row.line(),
            "it doesn't say which columns are key and value: " + quoted(row),
            "Name them, as in --key-column '"
                + row.cell(0)
                + "' --value-column '"
                + row.cell(1)
                + "', or by number: --key-column 1 --value-column 2.");
  }

  /** A column that the user names and the row doesn't have. */
  private Optional<String> missingColumn(Cells row) {
    return Stream.of(options.keyColumn(), options.valueColumn())
        .flatMap(Optional::stream)
        .filter(name -> index(row, name) == Column.NONE)
        .filter(name -> number(name) == Column.NONE || number(name) >= row.cells().size())
        .findFirst();
  }

  private static String quoted(Cells row) {
    return row.cells().stream()
        .limit(row.width())
        .map(cell -> "'" + cell + "'")
        .collect(Collectors.joining(", "));
  }

  private Optional<Columns> byName(Cells header) {
    Column key = named(header, options.keyColumn(), "key");
    Column value = named(header, options.valueColumn(), "value");
    return key.isKnown() && value.isKnown()
        ? Optional.of(new Columns(header.width(), key, value, Map.of()))
        : Optional.empty();
  }

  private static Column named(Cells header, Optional<String> asked, String usual) {
    return asked
        .map(name -> Column.ofText(index(header, name)))
        .orElseGet(() -> new Column(index(header, usual), index(header, usual + Content.BASE64)));
  }

  private static int index(Cells header, String name) {
    List<String> names = header.cells().stream().map(HeaderFinder::normalized).toList();
    int index = names.indexOf(normalized(name));
    return index == names.lastIndexOf(normalized(name)) ? index : Column.NONE;
  }

  /** Spreadsheets keep capitals, blanks and no-break spaces that nobody sees. */
  private static String normalized(String name) {
    return name.replace('\u00a0', ' ').strip().toLowerCase(Locale.ROOT);
  }

  /**
   * Takes the columns whose numbers the options give; by default the key is the first and the value
   * the second. If no option names a column, a row with more than two columns gives no result.
   */
  private Optional<Columns> byNumber(Cells row) {
    if (options.keyColumn().isEmpty() && options.valueColumn().isEmpty() && row.width() > 2) {
      return Optional.empty();
    }
    int key = number(options.keyColumn().orElse("1"));
    int value = number(options.valueColumn().orElse("2"));
    int columns = row.cells().size();
    return key == value || Math.min(key, value) < 0 || Math.max(key, value) >= columns
        ? Optional.empty()
        : Optional.of(
            new Columns(
                Math.max(row.width(), 1 + Math.max(key, value)),
                Column.ofText(key),
                Column.ofText(value),
                Map.of()));
  }

  private static int number(String column) {
    return NUMBER.matcher(column).matches() ? Integer.parseInt(column) - 1 : Column.NONE;
  }
}
