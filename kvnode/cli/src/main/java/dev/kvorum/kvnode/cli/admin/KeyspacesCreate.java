package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import java.util.Optional;
import java.util.concurrent.Callable;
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
final class KeyspacesCreate implements Callable<Integer> {
  private final CommandEnvironment commandEnvironment;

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
  @Mixin private AdminTarget target;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  KeyspacesCreate(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    AdminClient client = target.newestClient(commandEnvironment);
    AdminAnswer<KeyspaceInfo> made =
        new KeyspaceSender(client, commandEnvironment)
            .put(name, "If-None-Match", options.with(mode, engine, replicas));
    commandEnvironment
        .out()
        .println(output.isJson() ? made.json().toString() : "keyspace " + name + " is there");
    return ExitCode.OK.number();
  }
}
