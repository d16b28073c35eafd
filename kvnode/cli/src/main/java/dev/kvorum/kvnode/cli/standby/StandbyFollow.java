package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.backup.RestoreOptions;
import dev.kvorum.kvnode.cli.backup.SourceCluster;
import dev.kvorum.kvnode.cli.backup.StandbyLoader;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.standby.Copier;
import dev.kvorum.kvnode.standby.CopierException;
import dev.kvorum.kvnode.standby.Link;
import dev.kvorum.kvnode.standby.SiteException;
import dev.kvorum.kvnode.standby.StandbyStart;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.TimeText;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv standby follow}: the copier. */
@Command(
    name = "follow",
    description = "Make a standby, or go on with one, and bring it the changes of its source.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby follow orders --from https://a.example:9443",
      "  kv standby follow orders --engine lmdb      in one cluster, to change the engine",
      "",
      "It runs until the standby is promoted, and keeps no state: after a kill, start it again. Exit code 8 says that this would not help. The source needs a history with renewals that outlasts the first copy, and each time without a copier.",
      "",
      SourceCluster.CREDENTIALS
    })
final class StandbyFollow extends StandbyVerb {
  @Parameters(paramLabel = "NAME", description = "The source keyspace.")
  private String sourceName;

  @Option(names = "--from", paramLabel = "URLS", description = SourceCluster.FROM)
  private Optional<String> from = Optional.empty();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The name that the standby is to get. Default: the source's.")
  private Optional<String> name = Optional.empty();

  @Option(names = "--shards", paramLabel = "N", description = "Default: as many as the source has.")
  private Optional<Integer> shards = Optional.empty();

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description =
          "rocksdb, lmdb, leveldb or memory. Default: that of the keyspace that has the name here, or else the source's.")
  private Optional<EngineKind> engine = Optional.empty();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard. Default: as for the engine.")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--replace-keyspace",
      paramLabel = "ID",
      description =
          "Close the keyspace with this id, which has the name here, although it was written. The promotion drops it.")
  private Optional<Long> replaces = Optional.empty();

  @Option(
      names = "--again",
      paramLabel = "ID",
      description = "Begin a new standby, and leave the one with this id as it is.")
  private Optional<Long> again = Optional.empty();

  StandbyFollow(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  void run(BackupClient admin) {
    RestoreOptions.checkName(sourceName);
    name.ifPresent(RestoreOptions::checkName);
    String id = Long.toString(follow(admin));
    // The node that answers may not have heard of the promotion yet.
    reportPromoted(
        admin,
        ProgressPoller.silent(Duration.ofMillis(100))
            .until(_ -> Optional.of(find(admin, id)).filter(StandbyInfo::isPromoted)));
  }

  private long follow(BackupClient admin) {
    PrintStream err = commandEnvironment.err();
    try (var source = SourceCluster.of(from, target, commandEnvironment);
        BackupClient there = source.impatientClient();
        BackupClient here = admin.impatient();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var link =
          new Link(
              new HttpSite(there, source::labelled),
              sourceName,
              new HttpSite(here, UnaryOperator.identity()),
              name.orElse(sourceName),
              new SecureRandom().nextLong(1, Long.MAX_VALUE),
              Clock.SYSTEM,
              threads,
              line ->
                  err.println(
                      TimeText.date(System.currentTimeMillis())
                          + " "
                          + PrintableText.escaped(line)));
      return Copier.follow(
          link,
          new StandbyStart.Choices(engine, replicas, shards, replaces, again),
          new StandbyLoader(source, admin, err));
    } catch (CopierException e) {
      throw new CommandFailedException(
          e.isFinal() ? ExitCode.REFUSED : ExitCode.FAILED,
          String.valueOf(e.getMessage()),
          e.advice());
    } catch (SiteException e) {
      throw e.getCause() instanceof CommandFailedException failed
          ? failed
          : new CommandFailedException(ExitCode.FAILED, String.valueOf(e.getMessage()), "");
    }
  }
}
