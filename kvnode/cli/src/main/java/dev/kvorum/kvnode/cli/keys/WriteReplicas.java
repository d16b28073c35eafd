package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.kvnode.cli.shell.ReplicaCount;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of the writes that leaderless keyspaces take. */
final class WriteReplicas {

  @Option(
      names = "--w",
      paramLabel = "REPLICAS",
      description =
          "In a leaderless keyspace, the replicas that must have the write on disk: one of"
              + " ${COMPLETION-CANDIDATES}. Default: quorum.")
  private Optional<ReplicaCount> replicas = Optional.empty();

  List<dev.kvorum.client.Option> options() {
    return replicas.isEmpty()
        ? List.of()
        : List.of(dev.kvorum.client.Option.w(replicas.get().replicas()));
  }
}
