package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.DiskFormatter;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides which nodes form the cluster of a folder: their ids are recorded once, before the first
 * start, and used at every later one (safety rule 1). The caller holds the folder's lock. Without
 * the record:
 *
 * <ol>
 *   <li>two of three disks are lost, and all three nodes start;
 *   <li>a new record names the two new ids, and the two empty nodes are a majority that elects one
 *       of them;
 *   <li>the third, which has all the data, has to drop it and follow that leader.
 * </ol>
 */
final class LocalBootstrap {

  private final ClusterFolder clusterFolder;
  private final DiskFormatter formatter;

  LocalBootstrap(ClusterFolder clusterFolder, DiskFormatter formatter) {
    this.clusterFolder = clusterFolder;
    this.formatter = formatter;
  }

  /**
   * @param nodesWithNewDisks numbers of the nodes that no longer have the disk with which they
   *     formed the cluster
   */
  record Formed(BootstrapRecord cluster, List<Integer> nodesWithNewDisks) {}

  /** The folder's record, checked against the requested cluster. Changes nothing. */
  Optional<BootstrapRecord> recorded(RequestedCluster requestedCluster) throws IOException {
    Optional<BootstrapRecord> recorded = file().read();
    if (recorded.isEmpty() && Files.exists(clusterFolder.localFile())) {
      // Nodes have run here. A new record would give their ids and their old data to a new cluster.
      throw new CommandFailedException(
          ExitCode.FAILED,
          clusterFolder.clusterFile() + " is missing, though this folder's nodes have run before",
          "Restore the file from a copy; or remove the whole folder to begin a new cluster.");
    }
    recorded.ifPresent(requestedCluster::checkAgainst);
    return recorded;
  }

  Formed form(RequestedCluster requestedCluster, int peerPort) throws IOException {
    Optional<BootstrapRecord> recorded = recorded(requestedCluster);
    List<Long> ids =
        formatAll(
            recorded.map(cluster -> cluster.nodes().size()).orElse(requestedCluster.nodesToForm()));
    if (recorded.isEmpty()) {
      BootstrapRecord first = first(requestedCluster, ids, new Ports(0, 0, peerPort));
      file().write(first);
      return new Formed(first, List.of());
    }
    return new Formed(recorded.get(), nodesWithNewDisks(recorded.get(), ids));
  }

  private JsonFile<BootstrapRecord> file() {
    return new JsonFile<>(clusterFolder.clusterFile(), BootstrapRecord.class);
  }

  private List<Long> formatAll(int nodes) throws IOException {
    List<Long> ids = new ArrayList<>();
    for (int number = 1; number <= nodes; number++) {
      ids.add(formatter.format(clusterFolder.node(number).directory()));
    }
    return ids;
  }

  private static BootstrapRecord first(
      RequestedCluster requestedCluster, List<Long> ids, Ports ports) {
    List<BootstrapRecord.Member> members = new ArrayList<>();
    for (int ordinal = 0; ordinal < ids.size(); ordinal++) {
      members.add(
          new BootstrapRecord.Member(
              ordinal, ids.get(ordinal), ports.peerOf(ordinal + 1).authority()));
    }
    return new BootstrapRecord(
        BootstrapRecord.FORMAT,
        UUID.randomUUID(),
        members,
        requestedCluster.shardsToForm(),
        requestedCluster.replicasToForm(),
        requestedCluster.engineToForm());
  }

  private static List<Integer> nodesWithNewDisks(BootstrapRecord cluster, List<Long> ids) {
    return cluster.nodes().stream()
        .filter(member -> member.id() != ids.get(member.ordinal()))
        .map(member -> member.ordinal() + 1)
        .toList();
  }
}
