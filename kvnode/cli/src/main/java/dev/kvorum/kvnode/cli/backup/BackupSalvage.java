package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.FolderArguments;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv backup salvage}. */
@Command(
    name = "salvage",
    description =
        "Make a backup from the disk of a stopped node, when the cluster has lost its majority for good.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup salvage --data data/node3 --scratch /var/tmp --to /backups",
      "",
      "Run it for each disk that is left, and restore all these backups into a new cluster.",
      "It never writes to --data. Writes after the times that it prints may be lost.",
      "Of a leaderless keyspace, the restore takes the newest version of each key from all disks."
    })
final class BackupSalvage implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;
  private final NodeProgram node;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory of the node.")
  private String data;

  @Option(
      names = "--scratch",
      required = true,
      paramLabel = "DIR",
      description = "A folder with room for a copy of it, which is deleted at the end.")
  private String scratch;

  @Mixin private BackupLocation.To location;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  BackupSalvage(CommandEnvironment commandEnvironment, NodeProgram node) {
    this.commandEnvironment = commandEnvironment;
    this.node = node;
  }

  @Override
  public Integer call() {
    return location.use(commandEnvironment, this::salvage);
  }

  private void salvage(BackupRepository repository) throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    var paths = new FolderArguments(commandEnvironment);
    repository.probe();
    CutSource disk;
    try {
      disk =
          node.salvager()
              .open(
                  paths.resolve("--data", data), paths.resolve("--scratch", scratch), err::println);
    } catch (IOException e) {
      throw BackupFailures.failed(
          data + " can't be salvaged: " + BackupFailures.describe(e), "Nothing in it was changed.");
    }
    for (CutKeyspace keyspace : disk.cut().keyspaces()) {
      if (!keyspace.isLeaderless()) {
        keyspace
            .shards()
            .forEach(shard -> err.println(keyspace.name() + ": " + RestorePlan.describe(shard)));
      }
    }
    Manifest manifest =
        new VerifiedBackupWriter(repository, node.version(), BackupWriter.PART_BYTES, err)
            .make(disk, Manifest.SALVAGE);
    for (String name : manifest.notPointInTime()) {
      manifest
          .contents(name)
          .replicas()
          .forEach(replica -> err.println(name + ": " + SalvagedKeys.describe(replica)));
      err.println(
          "keyspace %s is leaderless: this disk may lack writes and deletions of any time, so salvage all disks"
              .formatted(name));
    }
    BackupSummary.printVerified(
        manifest, BackupSummary.verifiedJson(manifest), output, commandEnvironment);
  }
}
