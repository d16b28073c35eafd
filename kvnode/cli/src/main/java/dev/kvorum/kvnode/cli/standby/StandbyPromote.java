package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.text.TimeText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv standby promote}. */
@Command(
    name = "promote",
    description = "Open a standby without its source and without the copier.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby promote orders --force",
      "",
      "The keyspace is its source at one moment, which the command prints. Later writes are lost. The source is not stopped: if it still runs or comes back, both sides take writes. After an interrupt, run the command again."
    })
final class StandbyPromote extends StandbyVerb {
  @Parameters(paramLabel = "NAME", description = NAME_OR_ID)
  private String name;

  @Option(names = "--force", description = "Accept the loss. It is required.")
  private boolean isForced;

  StandbyPromote(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  void run(BackupClient admin) {
    StandbyInfo standby = find(admin, name);
    if (!isForced) {
      throw CommandFailedException.usage(
          "a promotion loses the source's writes"
              + standby.dataAtMillis().map(at -> " since " + TimeText.date(at)).orElse(""),
          "If the source runs, 'kv standby switch %s' loses nothing. Otherwise add --force."
              .formatted(name));
    }
    AdminRequest<StandbyInfo> request =
        AdminRoutes.PROMOTE_STANDBY.of(standby.id()).withParameter("force", true);
    StandbyInfo promoted = admin.read(request);
    while (!promoted.isPromoted()) {
      commandEnvironment.err().println("its shards are still applying the last round");
      promoted = admin.read(request);
    }
    if (promoted.phase().equals("forced")) {
      commandEnvironment
          .err()
          .println(
              "the source was not stopped: keep clients away from it, and make it read-only if it comes back");
    }
    reportPromoted(admin, promoted);
  }
}
