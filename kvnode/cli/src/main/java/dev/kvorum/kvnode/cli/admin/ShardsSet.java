package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.text.PrintableText;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv shards set}: changes their number. */
@Command(
    name = "set",
    description = "Split and merge until a keyspace has N shards, and print the receipt.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards set 16",
      "  kv shards set 3 --no-wait             return at once; 'kv operations' shows how it goes",
      "",
      "Clients go on meanwhile. Ctrl-C ends the waiting, not the operation: 'kv operations ID",
      "--abort' does, and leaves the shards as they are then."
    })
final class ShardsSet extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "N", description = "How many, 1 to 256.")
  private int shards;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Default: ${DEFAULT-VALUE}.")
  private String keyspace;

  @Mixin private WaitingCommand waitingCommand;

  ShardsSet(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    AdminClient client = target.client(commandEnvironment);
    NodeNames names = NodeNames.of(client);
    JsonNode answer =
        new KeyspaceSender(client, commandEnvironment)
            .put(
                keyspace,
                "If-Match",
                KeyspaceSettings.ofSize(Optional.of(shards), Optional.empty()))
            .json();
    if (WaitingCommand.operationIn(answer).isPresent()) {
      ExitCode code = waitingCommand.follow(answer, names, client, output, commandEnvironment);
      if (code == ExitCode.OK && waitingCommand.waits()) {
        tellOfCopies(client);
      }
      return code.number();
    }
    println(answer, keyspace + " has " + shards + " shards already");
    return ExitCode.OK.number();
  }

  /** New shards serve at once, and get their keys afterwards. */
  private void tellOfCopies(AdminClient client) {
    try {
      client.trySend(AdminRoutes.CLUSTER.of()).value().copies().stream()
          .filter(copy -> copy.kind().equals("resharding") && copy.keyspace().equals(keyspace))
          .forEach(
              copy ->
                  commandEnvironment
                      .err()
                      .printf(
                          "%s; 'kv status' shows how it goes%n",
                          PrintableText.escaped(copy.text())));
    } catch (CallFailedException failed) {
      commandEnvironment
          .err()
          .println("it is unknown whether keys are still being copied: " + failed.getMessage());
    }
  }
}
