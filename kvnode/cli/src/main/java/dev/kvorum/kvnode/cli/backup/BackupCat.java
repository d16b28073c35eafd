package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.format.ExportWriter;
import dev.kvorum.kvnode.cli.format.FileFormat;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.io.PrintStream;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv backup cat}. */
@Command(
    name = "cat",
    description = "Print the rows of one keyspace of a backup in key order, as lines of JSON.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup cat latest --in /backups | head",
      "  kv backup cat latest --in /backups --keyspace orders | jq -r .key",
      "",
      "It needs no cluster. A key with a TTL has expiresAtMillis. For an increment it prints all keys",
      "as they were at that point, in no order."
    })
final class BackupCat implements Runnable {

  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "ID", description = "As 'kv backup list' shows it, or latest.")
  private String id;

  @Mixin private BackupLocation.In location;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Default: ${DEFAULT-VALUE}.")
  private String keyspace;

  BackupCat(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public void run() {
    location.use(commandEnvironment, this::print);
  }

  private void print(BackupRepository repository) throws IOException, DamagedBackupException {
    var choice = new PointChoice(repository.catalog(), commandEnvironment.err()::println);
    KeyspaceChain chain = choice.named(id).requireChainOf(keyspace);
    PrintStream out = commandEnvironment.out();
    var printed = new AtomicLong();
    try (var lines = new ExportWriter(FileFormat.NDJSON, out)) {
      chain.read(
          rows -> {
            for (BackupRow row : rows) {
              if (!row.isDeletion()) {
                lines.write(SnapshotRows.copied(row, OptionalLong.empty()));
                printed.incrementAndGet();
              }
            }
            if (out.checkError()) {
              throw new OutputClosedException();
            }
          });
      lines.complete();
    } catch (OutputClosedException e) {
      // As after "| head". Kv reports any other reason.
    }
    TerminationMessage.write(
        commandEnvironment,
        Manifest.JSON
            .createObjectNode()
            .put("id", chain.manifest().id())
            .put("keyspace", keyspace)
            .put(
                "rows",
                chain.manifest().source().equals(Manifest.CUT) ? chain.rows() : printed.get()));
  }

  private static final class OutputClosedException extends IOException {
    private static final long serialVersionUID = 1;
  }
}
