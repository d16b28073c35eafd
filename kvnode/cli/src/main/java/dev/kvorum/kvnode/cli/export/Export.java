package dev.kvorum.kvnode.cli.export;

import dev.kvorum.client.Entry;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.backup.SnapshotRows;
import dev.kvorum.kvnode.cli.format.CopiedRow;
import dev.kvorum.kvnode.cli.format.ExportWriter;
import dev.kvorum.kvnode.cli.format.FileFormat;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ConsistencyOption;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.FileFailures;
import dev.kvorum.kvnode.cli.shell.NewFile;
import dev.kvorum.kvnode.cli.shell.RangeOptions;
import dev.kvorum.kvnode.cli.shell.RangeReader;
import dev.kvorum.kvnode.cli.shell.RowProgress;
import dev.kvorum.kvnode.engine.KeyRange;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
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
      "  kv export --snapshot -o all.ndjson",
      "",
      "Each row says when its key expires. CSV and TSV have the columns key, value, key64, value64,",
      "expiresAt, ttlMs and export. A key or value is base64 in its second column if it isn't text,",
      "has control characters, or looks like a formula. The file gets its name when it is complete.",
      "Each page is read as --consistency says; all pages together are no snapshot of one moment.",
      "",
      "With --snapshot all rows are of one moment, however many there are. They are read from admin",
      "ports as a backup is, which needs the admin level all."
    })
public final class Export implements Runnable {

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

  @Option(
      names = "--admin",
      paramLabel = "URLS",
      description =
          "With --snapshot: admin ports, separated by commas. Else KVORUM_ADMIN, else the three of"
              + " kv local.")
  private Optional<String> admin = Optional.empty();

  @Mixin private RangeOptions rangeOptions;
  @Mixin private ConsistencyOption consistencyOption;
  @Mixin private EndpointOptions endpointOptions;

  public Export(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    try {
      if (rangeOptions.isSnapshot()) {
        exportSnapshot();
      } else {
        exportPages();
      }
    } catch (FileAlreadyExistsException there) {
      throw CommandFailedException.usage(file + " exists", "--force replaces it.");
    } catch (IOException failed) {
      throw new CommandFailedException(
          ExitCode.OUTPUT_LOST, "cannot write " + file + ": " + FileFailures.reason(failed), "");
    }
  }

  private void exportPages() throws IOException {
    if (admin.isPresent()) {
      throw CommandFailedException.usage(
          "--admin goes with --snapshot", "Otherwise --endpoints names the nodes.");
    }
    endpointOptions.reachableEndpoints(commandEnvironment);
    var options = consistencyOption.options();
    try (Kvorum client = endpointOptions.patientClient(commandEnvironment, PAGE_TIMEOUT_MIN)) {
      Keyspace keyspace = client.keyspace(endpointOptions.keyspace());
      var pages = new RangeReader<>(rangeOptions, range -> keyspace.pages().scan(range, options));
      export(out -> write(pages, out));
    }
  }

  private void exportSnapshot() throws IOException {
    // The default admin ports may be those of another cluster than the one that the user names.
    if (endpointOptions.hasEndpoints()) {
      throw CommandFailedException.usage(
          "--snapshot reads from admin ports", "Name them with --admin, in place of --endpoints.");
    }
    if (rangeOptions.isReversed()) {
      throw CommandFailedException.usage("an export with --snapshot takes no --reverse", "");
    }
    consistencyOption.checkFits(rangeOptions);
    KeyRange bounds = rangeOptions.bounds();
    long limit = rangeOptions.limit();
    var ports =
        new Endpoints(
            AdminTarget.endpointsForKeys(admin, commandEnvironment), endpointOptions.callTimeout());
    export(
        out ->
            SnapshotRows.read(
                ports,
                endpointOptions.keyspace(),
                bounds,
                commandEnvironment,
                rows -> write(rows, limit, out)));
  }

  private interface Content {
    /** Returns the number of rows. */
    long writeTo(OutputStream out) throws IOException;
  }

  private void export(Content content) throws IOException {
    if (file.equals(STANDARD_OUTPUT)) {
      content.writeTo(commandEnvironment.out());
    } else {
      writeFile(content);
    }
  }

  private void writeFile(Content content) throws IOException {
    try (NewFile target =
            NewFile.create(FileArguments.path(file, commandEnvironment.environment()), force);
        OutputStream out = new BufferedOutputStream(target.out())) {
      long rows = content.writeTo(out);
      out.flush();
      target.complete().forEach(warning -> commandEnvironment.err().println(file + ": " + warning));
      commandEnvironment.err().println(rows + " rows are in " + file);
    }
  }

  private long write(RangeReader<Entry> pages, OutputStream out) throws IOException {
    RowProgress progress = progress();
    try (var writer = new ExportWriter(format.orElseGet(this::formatOfName), out)) {
      while (pages.hasNext() && !commandEnvironment.out().checkError()) {
        for (Entry entry : pages.next()) {
          writer.write(CopiedRow.of(entry, pages.readAtMillis()));
          progress.add(1);
        }
      }
      if (pages.cursor().isPresent()) {
        writer.endAsPart();
      } else {
        complete(writer);
      }
    }
    pages
        .cursor()
        .ifPresent(more -> commandEnvironment.err().println("There is more: --cursor " + more));
    return pages.rows();
  }

  private long write(SnapshotRows snapshot, long limit, OutputStream out) throws IOException {
    RowProgress progress = progress();
    long rows = 0;
    try (var writer = new ExportWriter(format.orElseGet(this::formatOfName), out)) {
      for (; rows < limit && !isOutputClosed(rows); rows++) {
        Optional<CopiedRow> row = snapshot.next();
        if (row.isEmpty()) {
          break;
        }
        writer.write(row.get());
        progress.add(1);
      }
      if (rows == limit && snapshot.next().isPresent()) {
        writer.endAsPart();
      } else {
        complete(writer);
      }
    }
    return rows;
  }

  /** Rows that go to the screen show the progress themselves. */
  private RowProgress progress() {
    return RowProgress.shownIf(
        commandEnvironment.outIsScreen() && !file.equals(STANDARD_OUTPUT),
        commandEnvironment.err(),
        "exported");
  }

  /** Asks only now and then, as that flushes the output. */
  private boolean isOutputClosed(long rows) {
    return rows % 1000 == 0 && commandEnvironment.out().checkError();
  }

  /** Output that has failed once lacks rows, even if it takes the last one. */
  private void complete(ExportWriter writer) throws IOException {
    if (!commandEnvironment.out().checkError()) {
      writer.complete();
    }
  }

  private FileFormat formatOfName() {
    String name = file.toLowerCase(Locale.ROOT);
    return name.endsWith(".csv")
        ? FileFormat.CSV
        : name.endsWith(".tsv") ? FileFormat.TSV : FileFormat.NDJSON;
  }
}
