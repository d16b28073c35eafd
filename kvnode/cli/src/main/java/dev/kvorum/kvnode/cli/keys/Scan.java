package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RangeOptions;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv scan}: prints keys in order, page after page. */
@Command(
    name = "scan",
    description = "Print keys and values of a range, in the order of their bytes.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv scan",
      "  kv scan --prefix users/ --limit 10",
      "  kv scan --start a --end n --reverse",
      "  kv scan --prefix users/ --json | jq -r .key",
      "",
      "Text is one row a line: key, tab, value; unprintable bytes are written \\t, \\n or \\xNN.",
      "Each page is read as --consistency says; all pages together are no snapshot."
    })
public final class Scan implements Callable<Integer> {

  /** Rows that are requested at once; the node may send fewer. */
  private static final int PAGE_ROWS_MAX = 1000;

  private final CommandEnvironment commandEnvironment;

  @Mixin private RangeOptions rangeOptions;
  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  public Scan(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    long left = rangeOptions.limit();
    RowPrinter rows =
        output.isJson()
            ? RowPrinter.json(commandEnvironment.out())
            : RowPrinter.text(commandEnvironment.out());
    ScanPages pages =
        new ScanPages(new RetryLoop(endpointOptions.endpoints(commandEnvironment)), rows);
    Optional<String> next = rangeOptions.cursor();
    do {
      ScanPages.Page page = pages.print(targetOf(next, Math.min(left, PAGE_ROWS_MAX)));
      left -= page.rows();
      next = page.cursor();
    } while (next.isPresent() && left > 0 && !commandEnvironment.out().checkError());
    next.ifPresent(this::printCursor);
    return ExitCode.OK.number();
  }

  private String targetOf(Optional<String> from, long rows) {
    return rangeOptions.target(
        endpointOptions.keyspace(), from, rows, consistencyOption.parameters());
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
