package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import java.time.Duration;
import java.util.Optional;

/** Waits until all shards of a keyspace have its replication factor, and prints the progress. */
record ReplicationWaiter(AdminClient client, CommandEnvironment commandEnvironment) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** Another node than the one that took the change may learn of it a moment later. */
  private static final Duration OLD_STATE_MAX = Duration.ofSeconds(5);

  private static final String HINT = "'kv keyspaces list' shows the keyspace.";

  /**
   * @param name or id
   */
  AdminAnswer<KeyspaceInfo> await(String name, int replicas) {
    return new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
        .until(poller -> onceReplicated(name, replicas, poller));
  }

  private Optional<AdminAnswer<KeyspaceInfo>> onceReplicated(
      String name, int replicas, ProgressPoller poller) {
    AdminAnswer<ClusterInfo> cluster = client.poll(AdminRoutes.CLUSTER.of(), "the change", HINT);
    AdminAnswer<KeyspaceInfo> found =
        KeyspaceSender.find(cluster, each -> each.name().equals(name) || each.id().equals(name))
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        ExitCode.FAILED, "keyspace " + name + " was dropped meanwhile", HINT));
    KeyspaceInfo keyspace = found.value();
    if (keyspace.replicationFactor() != replicas) {
      if (!poller.hasWaited(OLD_STATE_MAX)) {
        return Optional.empty();
      }
      throw new CommandFailedException(
          ExitCode.FAILED,
          "the replication factor of %s was set to %d meanwhile"
              .formatted(name, keyspace.replicationFactor()),
          HINT);
    }
    if (keyspace.replicationPending() == 0) {
      return Optional.of(found);
    }
    poller.print(
        "keyspace %s: %d of %d shards have the replication factor %d%n%s"
            .formatted(
                keyspace.name(),
                keyspace.shards() - keyspace.replicationPending(),
                keyspace.shards(),
                replicas,
                ClusterTables.waiting(cluster.value().waiting())));
    return Optional.empty();
  }
}
