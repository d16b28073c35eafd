package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces undrop}. */
@Command(
    name = "undrop",
    description = "Bring back a keyspace that was dropped, or take back a drop that waits.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces undrop 3",
      "  kv keyspaces undrop 0 --replace       undo 'kv backup restore --replace'",
      "",
      "It gets its name back. If another keyspace has that name, --replace drops that one.",
      "Locks that are held in that one are lost: a second command can take them."
    })
final class KeyspacesUndrop extends AdminCommand implements Runnable {

  @Parameters(paramLabel = "ID", description = "As 'kv keyspaces list' shows it.")
  private String id;

  @Option(
      names = "--replace",
      description = "Take the name from the keyspace that has it, which is kept for 7 days.")
  private boolean replaces;

  @Option(
      names = "--force",
      description =
          "Open a retired keyspace, although its standby may serve. Both then take writes.")
  private boolean isForced;

  KeyspacesUndrop(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminRequest<KeyspaceInfo> request = AdminRoutes.UNDROP_KEYSPACE.of(KeyspaceSender.checked(id));
    if (isForced) {
      request = request.withParameter("force", true);
    }
    var sender = new KeyspaceSender(client, commandEnvironment);
    AdminAnswer<KeyspaceInfo> restored =
        sender.settledUnlessLost(replaces ? request.withParameter("replace", true) : request);
    println(restored.json(), "keyspace %s is there again".formatted(restored.value().name()));
  }
}
