package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.text.SizeText;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code kv backup create}. */
@Command(
    name = "create",
    description = "Back up keyspaces as they are at one moment, and read the backup back.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv backup create --to /backups",
      "  kv backup create --to s3://backups/demo --keep 14 --key-file backup.key",
      "  kv backup create --to s3://backups/demo --incremental",
      "",
      "It exits with 0 only if the backup is verified, or if an increment finds another under way.",
      "Writes wait about as long as one put takes.",
      "Leaderless keyspaces are read by quorum while writes go on: they are not of one moment."
    })
final class BackupCreate implements Callable<Integer> {

  /** As much as S3 allows between its clock and a client's. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(15);

  private final CommandEnvironment commandEnvironment;
  private final String version;

  @Mixin private BackupLocation.To location;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Only this keyspace; may be repeated. Default: all.")
  private List<String> keyspaces = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Afterwards delete all but the newest N verified backups of the same cluster and keyspaces. Among backups of all keyspaces, the last that has a keyspace stays.")
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--incremental",
      description =
          "Only what has changed since the last backup or increment there; a full backup if there is none. Keyspaces need --history-keeps renewals.")
  private boolean isIncremental;

  @Option(
      names = "--bandwidth",
      paramLabel = "SIZE",
      defaultValue = "50Mi",
      converter = Bandwidth.class,
      description = "Bytes that are read from the nodes in a second. Default: ${DEFAULT-VALUE}.")
  private long bandwidth;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  BackupCreate(CommandEnvironment commandEnvironment, String version) {
    this.commandEnvironment = commandEnvironment;
    this.version = version;
  }

  @Override
  public Integer call() {
    if (keep.filter(count -> count < 1).isPresent()) {
      throw CommandFailedException.usage(
          "--keep takes 1 or more", "Without it no backup is deleted.");
    }
    if (keep.isPresent() && isIncremental) {
      throw CommandFailedException.usage(
          "--keep doesn't go with --incremental",
          "Give it to the full backups: increments are deleted with theirs.");
    }
    if (keyspaces.stream().anyMatch(name -> !Keyspace.isName(name))) {
      throw CommandFailedException.usage(
          "--keyspace takes a name", "A keyspace's name " + Keyspace.NAME_FORM);
    }
    return location.use(commandEnvironment, isIncremental ? this::createIncrement : this::create);
  }

  private void create(BackupRepository repository) throws IOException, DamagedBackupException {
    PrintStream err = commandEnvironment.err();
    repository.probe();
    Manifest manifest;
    try (var admin = new BackupClient(target, commandEnvironment)) {
      manifest =
          writer(repository)
              .make(
                  checkDate(ClusterCut.make(admin, keyspaces, bandwidth, err), Instant.now()),
                  Manifest.CUT);
    }
    ObjectNode result = BackupSummary.verifiedJson(manifest);
    try {
      if (keep.isPresent()) {
        new Retention(repository, keep.get(), err).apply(manifest);
      }
    } catch (IOException e) {
      // The exit code is that of the verification: a Job that fails would make another backup.
      String warning = "--keep has not deleted the older backups: " + BackupFailures.describe(e);
      err.println(warning);
      result.put("warning", warning);
    }
    BackupSummary.printVerified(manifest, output, commandEnvironment.out());
    TerminationMessage.write(commandEnvironment, result);
  }

  private VerifiedBackupWriter writer(BackupRepository repository) {
    return new VerifiedBackupWriter(
        repository, version, BackupWriter.PART_BYTES, commandEnvironment.err());
  }

  private void createIncrement(BackupRepository repository)
      throws IOException, DamagedBackupException {
    Optional<Manifest> made;
    try (var admin = new BackupClient(target, commandEnvironment)) {
      made = new IncrementWriter(writer(repository), admin, bandwidth).make(keyspaces);
    }
    made.ifPresent(
        manifest -> BackupSummary.printVerified(manifest, output, commandEnvironment.out()));
    String skipped = "another run is under way, or was killed less than a minute ago";
    ObjectNode result =
        made.map(BackupSummary::verifiedJson)
            .orElseGet(() -> Manifest.JSON.createObjectNode().put("skipped", skipped));
    if (made.isEmpty()) {
      commandEnvironment
          .out()
          .println(output.isJson() ? result.toString() : "no increment was made: " + skipped);
    }
    TerminationMessage.write(commandEnvironment, result);
  }

  /**
   * The date of a cut orders the backups and ends their TTLs, and no node restores one from its
   * future.
   */
  static CutSource checkDate(CutSource source, Instant now) {
    long atMillis = source.cut().atMillis();
    if (Duration.between(Instant.ofEpochMilli(atMillis), now).abs().compareTo(CLOCK_SKEW_MAX) > 0) {
      source.close();
      throw BackupFailures.failed(
          "the clock of the node says %s, and that of this machine %s"
              .formatted(BackupSummary.time(atMillis), BackupSummary.time(now.toEpochMilli())),
          "Correct the wrong one, or ask another node.");
    }
    return source;
  }

  /** Reads a size above 0. */
  static final class Bandwidth implements ITypeConverter<Long> {

    @Override
    public Long convert(String text) {
      return SizeText.parse(text)
          .filter(bytes -> bytes > 0)
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "'" + text + "' is no bandwidth: write for example 50Mi"));
    }
  }
}
