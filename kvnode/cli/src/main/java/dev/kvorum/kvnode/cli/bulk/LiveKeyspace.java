package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.PlainTransport;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.admin.AdminAnswer;
import dev.kvorum.kvnode.cli.admin.AdminClient;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The keyspace that a prefix is copied into.
 *
 * @param ports admin ports that have named the keyspace's cluster as theirs. They serve {@code /kv}
 *     too, so no second address can lead to another cluster
 */
public record LiveKeyspace(Endpoints ports, String name, boolean isLeaderless) {

  /**
   * @param wantedCluster the id that the cluster must have
   */
  public static LiveKeyspace find(
      Endpoints ports, ClusterInfo cluster, Optional<UUID> wantedCluster, String name) {
    wantedCluster.ifPresent(id -> checkSame("the keyspace", cluster.clusterId(), id.toString()));
    KeyspaceInfo keyspace =
        cluster
            .keyspace(name)
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        ExitCode.NOT_FOUND,
                        "the cluster has no keyspace %s to copy the prefix into".formatted(name),
                        "Create it, or restore the whole keyspace."));
    return new LiveKeyspace(
        portsOf(cluster.clusterId(), ports),
        name,
        keyspace.mode().equals(Optional.of("leaderless")));
  }

  private static Endpoints portsOf(String clusterId, Endpoints ports) {
    if (ports.all().size() == 1) {
      return ports; // the id is its answer
    }
    List<Endpoint> confirmed = new ArrayList<>();
    for (Endpoint port : ports.all()) {
      clusterOf(new Endpoints(List.of(port), ports.timeout()))
          .ifPresent(
              id -> {
                checkSame(port.toString(), id, clusterId);
                confirmed.add(port);
              });
    }
    if (confirmed.isEmpty()) {
      throw AdminClient.nobodyAnswers("no node answers");
    }
    return new Endpoints(confirmed, ports.timeout());
  }

  private static Optional<String> clusterOf(Endpoints port) {
    try {
      byte[] status = PlainTransport.once(port, AdminRoutes.STATUS.of().http());
      return AdminAnswer.read(status, AdminRoutes.STATUS.answer()).value().clusterId();
    } catch (CallFailedException _) {
      return Optional.empty();
    }
  }

  private static void checkSame(String subject, String found, String wanted) {
    if (!found.equals(wanted)) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "nothing was changed: %s is of cluster %s, not of %s".formatted(subject, found, wanted),
          "See --admin and KVORUM_ADMIN.");
    }
  }
}
