package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code kv keyspaces}: lists, makes, changes and drops keyspaces. */
@Command(
    name = "keyspaces",
    description = {
      "Show, make, change, copy and drop keyspaces.",
      "",
      "A keyspace has keys and settings of its own. 'default' always exists; --keyspace names"
          + " another one to get, put, scan and the other verbs."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces list",
      "  kv keyspaces create sessions --ttl 30m",
      "  kv keyspaces set sessions --ttl 1h --quota 10Gi",
      "  kv keyspaces copy orders --as orders-test",
      "  kv keyspaces drop sessions            its data is kept for 7 days",
      "  kv keyspaces undrop 3"
    })
public final class Keyspaces extends VerbGroup {

  private Keyspaces() {}

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Keyspaces())
        .addSubcommand(new KeyspacesList(commandEnvironment))
        .addSubcommand(new KeyspacesCreate(commandEnvironment))
        .addSubcommand(new KeyspacesSet(commandEnvironment))
        .addSubcommand(new KeyspacesDrop(commandEnvironment))
        .addSubcommand(new KeyspacesUndrop(commandEnvironment))
        .addSubcommand(new KeyspacesRecover(commandEnvironment));
  }
}
