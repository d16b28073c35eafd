package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies.KeyspaceSettings;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv keyspaces set}. */
@Command(
    name = "set",
    description = "Change settings of a keyspace; those that aren't given stay as they are.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces set sessions --ttl 1h    for keys that are written from now on",
      "  kv keyspaces set orders --quota 10Gi --shards 8",
      "  kv keyspaces set orders --replicas 5    waits until all shards have them",
      "  kv keyspaces set orders --read-only    returns when no shard takes writes any more",
      "  kv keyspaces set default --history 1h    for 'kv watch'"
    })
final class KeyspacesSet extends AdminCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME", description = "Name of the keyspace.")
  private String name;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Replicas of each shard, an odd number. Not for leaderless keyspaces.")
  private Optional<Integer> replicas = Optional.empty();

  @Option(
      names = "--read-only",
      description = "Refuse all writes. Reads go on, and keys still expire.")
  private boolean isReadOnly;

  @Option(names = "--writable", description = "Take writes again.")
  private boolean isWritable;

  @Mixin private KeyspaceOptions options;
  @Mixin private WaitingCommand waitingCommand;

  KeyspacesSet(CommandEnvironment commandEnvironment) {
    super(commandEnvironment);
  }

  @Override
  public Integer call() {
    KeyspaceSettings body = options.with(Optional.empty(), Optional.empty(), replicas, readOnly());
    if (AdminJson.write(body).isEmpty()) {
      throw CommandFailedException.usage(
          "there is nothing to set",
          "Give --shards, --replicas, --ttl, --history, --history-keeps, --quota, --log-writes, --read-only or --writable.");
    }
    AdminClient client = target.client(commandEnvironment);
    ClusterInfo cluster = client.clusterInfo();
    JsonNode changed =
        new KeyspaceSender(client, commandEnvironment).put(name, "If-Match", body).json();
    boolean reshards = WaitingCommand.operationIn(changed).isPresent();
    if (replicas.isPresent() && waitingCommand.waits()) {
      JsonNode replicated =
          new ReplicationWaiter(client, commandEnvironment).await(name, replicas.get()).json();
      changed = reshards ? changed : replicated;
    }
    if (reshards) {
      NodeNames names = NodeNames.of(client, cluster);
      return waitingCommand.follow(changed, names, client, output, commandEnvironment).number();
    }
    boolean isPending = replicas.isPresent() && !waitingCommand.waits();
    String text = "keyspace " + name + (isPending ? " is being changed" : " is changed");
    println(changed, text);
    return ExitCode.OK.number();
  }

  private Optional<Boolean> readOnly() {
    if (isReadOnly && isWritable) {
      throw CommandFailedException.usage("--read-only doesn't go with --writable", "");
    }
    return isReadOnly || isWritable ? Optional.of(isReadOnly) : Optional.empty();
  }
}
