package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.VerbGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code kv shards}: lists shards, changes their number and moves, compares and replaces replicas.
 */
@Command(
    name = "shards",
    description =
        "Show the shards of a cluster, change their number, and move or compare replicas.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards list",
      "  kv shards set 16                      split or merge until there are 16",
      "  kv shards move 3 --from node1 --to node4",
      "  kv shards compare                     check that all replicas have the same data",
      "  kv shards replace 3 --node node2      rebuild one that differs"
    })
public final class Shards extends VerbGroup {

  private Shards() {}

  public static CommandLine commandLine(CommandEnvironment commandEnvironment) {
    return new CommandLine(new Shards())
        .addSubcommand(new ShardsList(commandEnvironment))
        .addSubcommand(new ShardsSet(commandEnvironment))
        .addSubcommand(new ShardsMove(commandEnvironment))
        .addSubcommand(new ShardsCompare(commandEnvironment))
        .addSubcommand(new ShardsReplace(commandEnvironment));
  }
}
