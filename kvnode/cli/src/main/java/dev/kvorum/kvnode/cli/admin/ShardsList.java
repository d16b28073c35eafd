package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import picocli.CommandLine.Command;

/** {@code kv shards list}. */
@Command(
    name = "list",
    description = "Show the shards, their hashes, leaders and replicas.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv shards list",
      "  kv shards list --json | jq '.[].leaderNode'",
      "",
      "A replica may be a learner (gets the data, has no vote), leaving, silent, copying (from the",
      "replica beside it that was split or merged), lack entries of the log (lag), or be a suspect",
      "(differs from the others: see 'kv shards compare')."
    })
final class ShardsList extends AdminCommand implements Runnable {

  ShardsList(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    printCluster("shards", ClusterTables::shards);
  }
}
