package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces create}. */
@Command(
    name = "create",
    description = "Make a keyspace.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces create orders --shards 4",
      "  kv keyspaces create sessions --ttl 30m --engine memory",
      "  kv keyspaces create carts --mode leaderless",
      "  kv put --keyspace orders 17 shipped",
      "",
      "Engine and mode can't change later, nor the replicas of a leaderless keyspace."
    })
final class KeyspacesCreate extends AdminCommand implements Runnable {

  @Parameters(paramLabel = "NAME", description = "Of a-z, 0-9 and -, with a letter at first.")
  private String name;

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description = "rocksdb, lmdb, leveldb or memory. Default: that of 'default'.")
  private Optional<String> engine = Optional.empty();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard, an odd number. Default: that of 'default'.")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = {
        "raft: each shard has a leader, which all features need.",
        "leaderless: any node writes to a majority itself, and --w one goes on while a majority is"
            + " gone. Default: raft."
      })
  private Optional<String> mode = Optional.empty();

  @Mixin private KeyspaceOptions options;

  KeyspacesCreate(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public void run() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminAnswer<KeyspaceInfo> made =
        new KeyspaceSender(client, commandEnvironment)
            .put(name, "If-None-Match", options.with(mode, engine, replicas, Optional.empty()));
    println(made.json(), "keyspace " + name + " is there");
  }
}
