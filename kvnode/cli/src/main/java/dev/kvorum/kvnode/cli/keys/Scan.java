package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Count;
import dev.kvorum.client.FolderCount;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Page;
import dev.kvorum.client.Range;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RangeOptions;
import dev.kvorum.kvnode.cli.shell.RangeReader;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv scan}: prints keys in order, page after page. */
@Command(
    name = "scan",
    description = "Print keys and values of a range, in the order of their bytes.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv scan",
      "  kv scan --prefix users/ --limit 10",
      "  kv scan --start a --end n --reverse",
      "  kv scan --prefix users/ --json | jq -r '.key // empty' ",
      "  kv scan --prefix users/ --keys-only",
      "  kv scan --prefix users/ --delimiter /       its keys and folders, as ls shows them",
      "  kv scan --prefix users/ --count",
      "  kv scan --count --delimiter /               keys, bytes and name of each folder",
      "  kv scan --prefix accounts/ --snapshot       as they are at one moment",
      "",
      "Text is one row a line: key, tab, value; unprintable bytes are written \\t, \\n or \\xNN.",
      "If --limit leaves rows out, standard error has the --cursor with which to go on. With --json,",
      "the last line has it instead, and that line has no key.",
      "Each page is read as --consistency says; all pages together are no snapshot. With --snapshot",
      "the range has up to 10,000 rows or 32 MiB; 'kv export --snapshot' has no such limit."
    })
public final class Scan implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;

  @Option(names = "--keys-only", description = "Print no values; with --json, their sizes.")
  private boolean keysOnly;

  @Option(
      names = "--delimiter",
      paramLabel = "TEXT",
      description =
          "As --keys-only, but keys that have this after the prefix are one row, their folder.")
  private Optional<String> delimiter = Optional.empty();

  @Option(
      names = "--count",
      description = "Print the number of keys; with --json, also the size of their values.")
  private boolean counts;

  @Mixin private RangeOptions rangeOptions;
  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Scan(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() throws IOException {
    if (counts && (keysOnly || rangeOptions.hasLimit())) {
      throw CommandFailedException.usage("--count takes no --keys-only or --limit", "");
    }
    if (delimiter
        .map(text -> TextArguments.checked("--delimiter", text))
        .filter(String::isEmpty)
        .isPresent()) {
      throw CommandFailedException.usage("--delimiter is empty", "For example: --delimiter /");
    }
    consistencyOption.checkFits(rangeOptions);
    var options = consistencyOption.options();
    RowPrinter rows = new RowPrinter(commandEnvironment.out(), output);
    try (Kvorum client = endpointOptions.client(commandEnvironment)) {
      Keyspace keyspace = client.keyspace(endpointOptions.keyspace());
      if (counts && delimiter.isPresent()) {
        print(
            keyspace.countFolders(rangeOptions.range(), delimiter.get(), options).iterator(), rows);
      } else if (counts) {
        print(keyspace.count(rangeOptions.range(), options));
      } else if (delimiter.isPresent()) {
        print(
            range -> keyspace.pages().list(range, delimiter.get(), options),
            (item, _) -> rows.print(item));
      } else if (keysOnly) {
        print(range -> keyspace.pages().keys(range, options), (key, _) -> rows.print(key));
      } else {
        print(
            range -> keyspace.pages().scan(range, options),
            (entry, readAt) -> rows.print(entry, readAt));
      }
    } catch (NotDoneException failed) {
      throw CallFailures.notDone(failed);
    }
    return ExitCode.OK.number();
  }

  private interface Printer<T> {
    void print(T row, long readAtMillis) throws IOException;
  }

  private <T> void print(Function<Range, Page<T>> pages, Printer<T> printer) throws IOException {
    var reader = new RangeReader<>(rangeOptions, pages);
    while (reader.hasNext() && !commandEnvironment.out().checkError()) {
      for (T row : reader.next()) {
        printer.print(row, reader.readAtMillis());
      }
    }
    reader.cursor().ifPresent(this::printCursor);
  }

  private void print(Iterator<FolderCount> folders, RowPrinter rows) throws IOException {
    while (!commandEnvironment.out().checkError() && folders.hasNext()) {
      rows.print(folders.next());
    }
  }

  private void print(Count count) {
    String line =
        output.isJson()
            ? new JsonLine()
                .number("count", Optional.of(count.keys()))
                .number("bytes", Optional.of(count.valueBytes()))
                .end()
            : Long.toString(count.keys());
    commandEnvironment.out().println(line);
  }

  private void printCursor(String more) {
    if (output.isJson()) {
      commandEnvironment.out().println("{\"cursor\":\"" + more + "\"}");
    } else {
      commandEnvironment.out().flush();
      commandEnvironment.err().println("There is more: --cursor " + more);
    }
  }
}
