package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.EmptyDiskException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.FileArguments;
import dev.kvorum.kvnode.cli.shell.FolderArguments;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
final class BackupSalvage implements Runnable {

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

  @Option(
      names = "--skip-empty",
      description =
          "Succeed without a backup if DIR is missing or empty, or its node has never joined a cluster.")
  private boolean skipsEmpty;

  @Option(
      names = "--id-file",
      paramLabel = "FILE",
      description = "For scripts: write the backup's id to FILE, or \"empty\" for a skipped disk.")
  private @Nullable String idFile;

  @Mixin private BackupLocation.To location;
  @Mixin private PlainOption plain;
  @Mixin private Output output;

  BackupSalvage(CommandEnvironment commandEnvironment, NodeProgram node) {
    this.commandEnvironment = commandEnvironment;
    this.node = node;
  }

  @Override
  public void run() {
    location.use(commandEnvironment, this::salvage);
  }

  private void salvage(BackupRepository repository) throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    var paths = new FolderArguments(commandEnvironment);
    plain.refuseBesideKey(repository);
    repository.probe();
    Path folder = paths.resolve("--data", data);
    CutSource disk;
    try {
      if (skipsEmpty && hasNoFiles(folder)) {
        throw new EmptyDiskException("it has no files");
      }
      disk = node.salvager().open(folder, paths.resolve("--scratch", scratch), err::println);
    } catch (IOException e) {
      if (skipsEmpty && e instanceof EmptyDiskException) {
        printEmpty(BackupFailures.describe(e));
        return;
      }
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
            .make(plain.checked(disk, repository, List.of()), Manifest.SALVAGE);
    for (Manifest.Contents setAside : manifest.disk().setAside()) {
      err.println(
          "keyspace %s is saved too, but 'restore --all' leaves it out unless another disk shows that it serves"
              .formatted(setAside.keyspace().name()));
    }
    for (String name : manifest.notPointInTime()) {
      manifest
          .contents(name)
          .replicas()
          .forEach(replica -> err.println(name + ": " + SalvagedKeys.describe(replica)));
      err.println(
          "keyspace %s is leaderless: this disk may lack writes and deletions of any time, so salvage all disks"
              .formatted(name));
    }
    writeId(manifest.id());
    BackupSummary.printVerified(
        manifest, BackupSummary.verifiedJson(manifest), output, commandEnvironment);
  }

  /** A folder that can't be read is not empty: that throws an exception. */
  private static boolean hasNoFiles(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.findAny().isEmpty();
    } catch (NoSuchFileException _) {
      return !Files.isSymbolicLink(folder);
    }
  }

  private void writeId(String id) throws IOException {
    if (idFile != null) {
      Files.writeString(FileArguments.path(idFile, commandEnvironment.environment()), id);
    }
  }

  private void printEmpty(String why) throws IOException {
    writeId("empty");
    ObjectNode result = Manifest.JSON.createObjectNode().put("state", "empty");
    TerminationMessage.write(commandEnvironment, result);
    commandEnvironment.out().println(output.isJson() ? result : data + " is empty: " + why);
  }
}
