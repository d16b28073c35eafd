package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.StandbyInfo;
import dev.kvorum.kvnode.cli.backup.BackupClient;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv standby delete}. */
@Command(
    name = "delete",
    description = "Delete a standby with all its keys, at once and for good.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby delete 7",
      "",
      "Its copier ends, and its source stays as it is. A keyspace that was retired to keep the name for it stays so, until 'kv keyspaces undrop --force'."
    })
final class StandbyDelete extends StandbyVerb {
  @Parameters(paramLabel = "ID", description = "As 'kv standby list' shows it.")
  private long id;

  @Option(names = "--yes", description = "Don't ask.")
  private boolean isConfirmed;

  StandbyDelete(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  void run(BackupClient admin) {
    if (!isConfirmed) {
      confirm(find(admin, Long.toString(id)));
    }
    print(
        admin.read(AdminRoutes.DELETE_STANDBY.of(Long.toString(id))),
        "standby " + id + " is deleted");
  }

  private void confirm(StandbyInfo standby) {
    commandEnvironment.confirm(
        "Standby %s of %s is %s. This deletes all its keys for good."
            .formatted(standby.id(), standby.name(), standby.phase()),
        standby.name(),
        "deleted");
  }
}
