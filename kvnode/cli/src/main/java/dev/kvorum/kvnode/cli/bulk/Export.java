package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.kvnode.cli.format.FileFormat;
import dev.kvorum.kvnode.cli.format.RowWriter;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.RangeOptions;
import dev.kvorum.kvnode.cli.shell.RangeReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv export}: writes a range to a file that {@code kv import} reads. */
@Command(
    name = "export",
    description = "Write keys and values of a range to a file that kv import reads.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv export -o all.ndjson",
      "  kv export --prefix users/ -o users.csv",
      "  kv export --format csv | gzip >all.csv.gz",
      "",
      "CSV and TSV have the columns key, value, key64 and value64. A key or value that isn't text",
      "is base64 in its second column, and so is one with control characters. The file gets its",
      "name when it is complete. Each page is read as --consistency says; all pages together are no",
      "snapshot of one moment. Only NDJSON has the TTLs of keys."
    })
public final class Export implements Callable<Integer> {

  /** A long export must outlast the restart of a node. */
  private static final Duration PAGE_TIMEOUT_MIN = Duration.ofSeconds(30);

  private static final String STANDARD_OUTPUT = "-";

  private final CommandEnvironment commandEnvironment;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "One of ${COMPLETION-CANDIDATES}. Default: csv or tsv for a FILE that ends so, else"
              + " ndjson.")
  private Optional<FileFormat> format = Optional.empty();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      defaultValue = STANDARD_OUTPUT,
      description = "Where to write. Default: -, standard output.")
  private String file;

  @Option(names = "--force", description = "Replace a file that exists, and keep its rights.")
  private boolean force;

  @Mixin private RangeOptions rangeOptions;
  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private EndpointOptions endpointOptions;
  @Mixin private HelpOption help;

  public Export(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    endpointOptions.reachableEndpoints(commandEnvironment);
    var options = consistencyOption.options();
    try (Kvorum client = endpointOptions.patientClient(commandEnvironment, PAGE_TIMEOUT_MIN)) {
      Keyspace keyspace = client.keyspace(endpointOptions.keyspace());
      var pages = new RangeReader<>(rangeOptions, range -> keyspace.pages().scan(range, options));
      if (file.equals(STANDARD_OUTPUT)) {
        write(pages, commandEnvironment.out());
      } else {
        writeFile(pages);
      }
      return ExitCode.OK.number();
    } catch (FileAlreadyExistsException there) {
      throw CommandFailedException.usage(file + " exists", "--force replaces it.");
    } catch (IOException failed) {
      throw new CommandFailedException(
          ExitCode.OUTPUT_LOST, "cannot write " + file + ": " + FileFailures.reason(failed), "");
    }
  }

  private void writeFile(RangeReader<Entry> pages) throws IOException {
    try (NewFile target =
            NewFile.create(FileArguments.path(file, commandEnvironment.environment()), force);
        OutputStream out = new BufferedOutputStream(target.out())) {
      long rows = write(pages, out);
      out.flush();
      target.complete().forEach(warning -> commandEnvironment.err().println(file + ": " + warning));
      commandEnvironment.err().println(rows + " rows are in " + file);
    }
  }

  /** Returns the number of rows. */
  private long write(RangeReader<Entry> pages, OutputStream out) throws IOException {
    try (RowWriter writer = RowWriter.open(format.orElseGet(this::formatOfName), out)) {
      while (pages.hasNext() && !commandEnvironment.out().checkError()) {
        for (Entry entry : pages.next()) {
          writer.write(entry);
        }
      }
      warnOfTtls(writer.ttlsLeftOut());
    }
    pages
        .cursor()
        .ifPresent(more -> commandEnvironment.err().println("There is more: --cursor " + more));
    return pages.rows();
  }

  private void warnOfTtls(long leftOut) {
    if (leftOut > 0) {
      commandEnvironment
          .err()
          .printf(
              "A table has no column for TTLs, and %d of these keys expire. NDJSON keeps TTLs.%n",
              leftOut);
    }
  }

  private FileFormat formatOfName() {
    String name = file.toLowerCase(Locale.ROOT);
    return name.endsWith(".csv")
        ? FileFormat.CSV
        : name.endsWith(".tsv") ? FileFormat.TSV : FileFormat.NDJSON;
  }
}
