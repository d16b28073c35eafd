package dev.kvorum.kvnode.cli.standby;

import dev.kvorum.kvnode.cli.backup.TerminationMessage;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ErrorListener;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv standby}: keeps a copy of a keyspace in a second cluster, and moves the work there. */
@Command(
    name = "standby",
    description = {
      "Keep a copy of a keyspace in a second cluster, and switch to it.",
      "",
      "A standby follows its source within seconds, and serves nothing until it is promoted. All these verbs go to the standby's cluster."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv standby follow orders --from https://a.example:9443     runs until the promotion",
      "  kv standby list",
      "  kv standby switch orders              planned: loses nothing",
      "  kv standby promote orders --force     the source is gone",
      "  kv standby delete 7"
    })
public final class Standbys extends VerbGroup implements ErrorListener {
  private final CommandEnvironment commandEnvironment;

  private Standbys(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Standbys(commandEnvironment))
        .addSubcommand(new StandbyFollow(commandEnvironment))
        .addSubcommand(new StandbysList(commandEnvironment))
        .addSubcommand(new StandbySwitch(commandEnvironment))
        .addSubcommand(new StandbyPromote(commandEnvironment))
        .addSubcommand(new StandbyDelete(commandEnvironment));
  }

  @Override
  public void failed(String error, String advice) {
    TerminationMessage.writeError(commandEnvironment, error, advice);
  }
}
