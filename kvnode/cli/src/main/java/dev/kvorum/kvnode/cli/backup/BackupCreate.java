package dev.kvorum.kvnode.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.cli.admin.AdminTarget;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.text.SizeText;
import dev.kvorum.kvnode.text.TimeText;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
final class BackupCreate implements Runnable {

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
          "Afterwards delete all but the newest N verified backups of the same cluster and keyspaces. The last copy of a keyspace stays.")
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--keep-dropped",
      paramLabel = "TIME",
      converter = Durations.class,
      description =
          "With --keep: delete the last copy of a dropped or replaced keyspace once it is this much older than all N backups, as 30d. Default: never.")
  private Optional<Duration> keepDropped = Optional.empty();

  @Option(
      names = "--incremental",
      description =
          "Only what has changed since the last backup or increment there; a full backup if there is none. Keyspaces need --history-keeps renewals.")
  private boolean isIncremental;

  @Option(
      names = "--bandwidth",
      paramLabel = "SIZE",
      converter = Bandwidth.class,
      description =
          "Bytes that are read from the nodes in a second. Default: 50Mi, and no limit while the cluster is idle.")
  private Optional<Long> bandwidth = Optional.empty();

  @Mixin private PlainOption plain;
  @Mixin private AdminTarget target;
  @Mixin private Output output;

  BackupCreate(CommandEnvironment commandEnvironment, String version) {
    this.commandEnvironment = commandEnvironment;
    this.version = version;
  }

  @Override
  public void run() {
    if (keep.filter(count -> count < 1).isPresent()) {
      throw CommandFailedException.usage(
          "--keep takes 1 or more", "Without it no backup is deleted.");
    }
    if (keepDropped.isPresent() && keep.isEmpty()) {
      throw CommandFailedException.usage(
          "--keep-dropped needs --keep", "Without --keep no backup is deleted.");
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
    location.use(commandEnvironment, this::create);
  }

  private void create(BackupRepository repository) throws IOException, DamagedBackupException {
    plain.refuseBesideKey(repository);
    PrintStream err = commandEnvironment.err();
    var writer = new VerifiedBackupWriter(repository, version, BackupWriter.PART_BYTES, err);
    if (!isIncremental) {
      repository.probe(); // an increment lists the target before its cut anyway
    }
    Optional<Manifest> made;
    try (var admin = new BackupClient(target, commandEnvironment)) {
      if (isIncremental) {
        made = new IncrementWriter(writer, admin, bandwidth, plain).make(keyspaces);
      } else {
        CutSource cut = checkDate(ClusterCut.make(admin, keyspaces, bandwidth, err), Instant.now());
        made = Optional.of(writer.make(plain.checked(cut, repository, keyspaces), Manifest.CUT));
      }
    }
    if (made.isPresent()) {
      BackupSummary.printVerified(
          made.get(), tidyUp(repository, made.get()), output, commandEnvironment);
      return;
    }
    String skipped = "another run is under way, or was killed less than a minute ago";
    ObjectNode result = Manifest.JSON.createObjectNode().put("skipped", skipped);
    commandEnvironment
        .out()
        .println(output.isJson() ? result.toString() : "no increment was made: " + skipped);
    TerminationMessage.write(commandEnvironment, result);
  }

  /** A failure is only a warning: a Job that fails would make another backup. */
  private ObjectNode tidyUp(BackupRepository repository, Manifest made) {
    ObjectNode result = BackupSummary.verifiedJson(made);
    var warnings = new BackupWarnings(commandEnvironment.err());
    try {
      if (keep.isPresent()) {
        repository.keep(keep.get(), keepDropped, made, commandEnvironment.err());
      }
    } catch (IOException | UncheckedIOException e) {
      warnings.accept("--keep has not deleted the older backups: " + BackupFailures.describe(e));
    }
    try {
      Catalog catalog = repository.catalog();
      catalog
          .fromTheFuture(made.cluster())
          .ifPresent(
              point ->
                  warnings.accept(
                      "%s is from the future: check the clocks. If its date is wrong, delete %s once you need no increment that builds on it"
                          .formatted(point.name().describe(), point.name().path(""))));
      if (repository.key().isEmpty() && !plain.isGiven() && catalog.hasEncrypted(made.cluster())) {
        warnings.accept(
            "this %s is not encrypted, but others there are: is the key missing?"
                .formatted(made.kind()));
      }
      catalog
          .backups(made.cluster())
          .filter(each -> !each.id().equals(made.id()))
          .findFirst()
          .filter(
              each -> repository.key().isPresent() && each.isEncrypted() && each.needsAnotherKey())
          .ifPresent(
              each ->
                  warnings.accept(
                      "backup %s has another key than this %s".formatted(each.id(), made.kind())));
      warnings.addDamage(repository.noteDamage(catalog, made.cluster(), warnings), result);
    } catch (UncheckedIOException e) {
      warnings.accept("the other backups can't be read: " + BackupFailures.describe(e));
    }
    return warnings.addTo(result);
  }

  /**
   * The date of a cut orders the backups and ends their TTLs, and no node restores one from its
   * future.
   */
  static CutSource checkDate(CutSource source, Instant now) {
    long atMillis = source.cut().atMillis();
    if (Duration.between(Instant.ofEpochMilli(atMillis), now)
            .abs()
            .compareTo(Catalog.CLOCK_SKEW_MAX)
        > 0) {
      source.close();
      throw BackupFailures.failed(
          "the clock of the node says %s, and that of this machine %s"
              .formatted(TimeText.date(atMillis), TimeText.date(now.toEpochMilli())),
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
