package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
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
      "It needs no cluster. For an increment it reads all that a restore needs. A backup that is",
      "damaged no longer counts as verified, nor do the increments that build on it."
    })
final class BackupVerify implements Runnable {

  private final CommandEnvironment commandEnvironment;
  private final String version;

  @Parameters(paramLabel = "ID", description = "As 'kv backup list' shows it, or latest.")
  private String id;

  @Mixin private BackupLocation.In location;
  @Mixin private Output output;

  BackupVerify(CommandEnvironment commandEnvironment, String version) {
    this.commandEnvironment = commandEnvironment;
    this.version = version;
  }

  @Override
  public void run() {
    location.use(commandEnvironment, this::verify);
  }

  private void verify(BackupRepository repository) throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    var warnings = new BackupWarnings(err);
    KeyspaceSources found = new PointChoice(repository.catalog(), warnings).named(id);
    RestorePoint chosen = found.chosen();
    List<RestorePoint> points;
    try {
      points = found.needed();
      BackupReader.verify(points, err);
    } catch (DamagedBackupException e) {
      try {
        repository.markDamaged(e.name());
      } catch (IOException | UncheckedIOException failure) {
        err.println("it can't be marked as damaged: " + BackupFailures.describe(failure));
      }
      throw e;
    }
    for (RestorePoint point : points) {
      if (!point.isVerified()) {
        point.folder().markVerified(point.sha256(), version);
      }
    }
    if (points.size() > 1) {
      err.println("the %d earlier points that it builds on are whole".formatted(points.size() - 1));
    }
    ObjectNode result = BackupSummary.verifiedJson(chosen.manifest());
    warnings.addDamage(
        repository.noteDamage(repository.catalog(), chosen.name().cluster(), warnings), result);
    BackupSummary.printVerified(
        chosen.manifest(), warnings.addTo(result), output, commandEnvironment);
  }
}
