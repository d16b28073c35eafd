package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRequest;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
final class KeyspacesUndrop implements Callable<Integer> {
  private final CommandEnvironment commandEnvironment;

  @Parameters(paramLabel = "ID", description = "As 'kv keyspaces list' shows it.")
  private String id;

  @Option(
      names = "--replace",
      description = "Take the name from the keyspace that has it, which is kept for 7 days.")
  private boolean replaces;

  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  KeyspacesUndrop(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminRequest<KeyspaceInfo> request = AdminRoutes.UNDROP_KEYSPACE.of(KeyspaceSender.checked(id));
    var sender = new KeyspaceSender(client, commandEnvironment);
    AdminAnswer<KeyspaceInfo> restored =
        sender.settledUnlessLost(replaces ? request.withParameter("replace", true) : request);
    commandEnvironment
        .out()
        .println(
            output.isJson()
                ? restored.json().toString()
                : "keyspace %s is there again".formatted(restored.value().name()));
    return ExitCode.OK.number();
  }
}
