package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.DiskFormatter;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import java.io.IOException;
import java.util.Optional;

/**
 * Everything that is decided and checked before the first process is started. The caller holds the
 * folder's lock.
 */
record PreflightChecks(ClusterFolder folder, DiskFormatter formatter, CommandEnvironment terminal) {

  /** The options of the command line. */
  record RequestedOptions(RequestedCluster cluster, RequestedPorts ports, NodeOptions options) {}

  LocalCluster prepare(RequestedOptions requested) throws IOException {
    requested.cluster().checkRanges();
    requested.options().check();
    LocalBootstrap localBootstrap = new LocalBootstrap(folder, formatter);
    JsonFile<LocalSettingsFile> localFile =
        new JsonFile<>(folder.localFile(), LocalSettingsFile.class);
    Optional<BootstrapRecord> recorded = localBootstrap.recorded(requested.cluster());
    if (recorded.isEmpty()) {
      requested.cluster().checkFits(requested.options().replicaLimit());
    }
    int nodes =
        recorded
            .map(cluster -> Math.max(cluster.nodes().size(), folder.highestNode()))
            .orElse(requested.cluster().nodesToForm());
    Optional<LocalSettingsFile> last = localFile.read();
    Ports ports = requested.ports().settle(recorded, last, nodes);
    refuseIfRunning(nodes);
    PortCheck.allFree(ports, nodes);
    LocalBootstrap.Formed formed = localBootstrap.form(requested.cluster(), ports.peer());
    formed.nodesWithNewDisks().forEach(this::reportLostDisk);
    LocalSettingsFile local =
        new LocalSettingsFile(
            LocalSettingsFile.FORMAT,
            ports,
            requested.options().sync(),
            requested.options().heap(),
            requested.options().tls().orElse(last.filter(LocalSettingsFile::tls).isPresent()));
    LocalCertificates certificates = LocalCertificates.in(folder);
    if (local.tls() && certificates.areNeeded()) {
      terminal.err().println("making a CA and a certificate in " + certificates.directory());
      certificates.create();
    }
    localFile.write(local);
    SavedEnvironment.ofNewStart(folder, terminal.environment()).write(folder);
    return new LocalCluster(folder, formed.cluster(), local);
  }

  private void refuseIfRunning(int nodes) throws IOException {
    for (int number = 1; number <= nodes; number++) {
      NodeProcessState state = folder.node(number).pidFile().state();
      if (state instanceof NodeProcessState.Running || state instanceof NodeProcessState.Paused) {
        throw new CommandFailedException(
            ExitCode.FAILED,
            "the cluster in "
                + folder.data()
                + " is already running: node "
                + number
                + " is "
                + state.description(),
            PasteableCommands.running(terminal, folder));
      }
    }
  }

  private void reportLostDisk(int number) {
    terminal
        .err()
        .println(
            "node "
                + number
                + " has lost its disk: it starts as a new node, without the vote of the old one,"
                + " and joins the others if a majority of them runs");
  }
}
