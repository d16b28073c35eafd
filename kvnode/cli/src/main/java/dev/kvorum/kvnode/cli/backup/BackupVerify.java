package dev.kvorum.kvnode.cli.backup;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code kv backup verify}. */
@Command(
    name = "verify",
    description =
        "Read all of a backup again, and compare it with the sums that the nodes computed.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup verify latest --in /backups",
      "",
      "It needs no cluster. For an increment it also reads its full backup and its chain. A backup that is",
      "damaged no longer counts as verified, nor do the increments that build on it."
    })
final class BackupVerify implements Callable<Integer> {

  private final CommandEnvironment commandEnvironment;
  private final String version;

  @Parameters(paramLabel = "ID", description = "As 'kv backup list' shows it, or latest.")
  private String id;

  @Mixin private BackupLocation.In location;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  BackupVerify(CommandEnvironment commandEnvironment, String version) {
    this.commandEnvironment = commandEnvironment;
    this.version = version;
  }

  @Override
  public Integer call() {
    return location.use(commandEnvironment, repository -> verify(repository.find(id), repository));
  }

  private void verify(BackupFolder backup, BackupRepository repository)
      throws IOException, DamagedBackupException {
    List<RestorePoint> points;
    try {
      points = withAncestors(backup);
      for (RestorePoint point : points) {
        new BackupReader(point.folder(), commandEnvironment.err()).verify(point.manifest());
      }
    } catch (DamagedBackupException e) {
      markDamaged(backup.withId(e.id()), repository);
      throw e;
    }
    for (RestorePoint point : points) {
      if (!point.folder().isVerified()) {
        point.folder().markVerified(point.folder().readManifest(), version);
      }
    }
    Manifest manifest = points.getFirst().manifest();
    if (points.size() > 1) {
      commandEnvironment
          .err()
          .println(
              "the %d earlier points that it builds on are whole".formatted(points.size() - 1));
    }
    BackupSummary.printVerified(manifest, output, commandEnvironment.out());
    TerminationMessage.write(commandEnvironment, BackupSummary.verifiedJson(manifest));
  }

  /** The backup itself comes first. */
  private static List<RestorePoint> withAncestors(BackupFolder backup)
      throws IOException, DamagedBackupException {
    var manifests = new ManifestCache();
    RestorePoint newest = manifests.open(backup);
    Map<String, RestorePoint> byId = new LinkedHashMap<>(Map.of(newest.manifest().id(), newest));
    for (String keyspace : newest.manifest().keyspaceNames()) {
      KeyspaceChain.of(newest, keyspace, manifests)
          .links()
          .forEach(link -> byId.put(link.manifest().id(), link));
    }
    // A restore takes the keyspaces that an increment leaves out from there.
    byId.put(backup.name().base(), manifests.open(backup.withId(backup.name().base())));
    return List.copyOf(byId.values());
  }

  /**
   * Otherwise {@code --keep} counts it and deletes a good one, and further increments follow it.
   */
  private void markDamaged(BackupFolder backup, BackupRepository repository) {
    try {
      backup.markDamaged();
      Set<String> damaged = new HashSet<>(Set.of(backup.name().id()));
      for (BackupFolder increment : repository.incrementsOf(backup.name())) {
        if (increment.readableManifest().stream()
            .flatMap(manifest -> manifest.keyspaces().stream())
            .anyMatch(contents -> damaged.contains(contents.chain().parent()))) {
          increment.markDamaged();
          damaged.add(increment.name().id());
        }
      }
    } catch (IOException e) {
      commandEnvironment
          .err()
          .println("it can't be marked as damaged: " + BackupFailures.describe(e));
    }
  }
}
