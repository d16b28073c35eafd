package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.DiskFormatter;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.meta.BootstrapRecord;
import java.io.IOException;
import java.util.Map;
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
    int nodes =
        recorded
            .map(cluster -> Math.max(cluster.nodes().size(), folder.highestNode()))
            .orElse(requested.cluster().nodesToForm());
    Ports ports = requested.ports().settle(recorded, localFile.read(), nodes);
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
            requested.options().hasTls());
    LocalCertificates certificates = LocalCertificates.in(folder);
    if (local.tls() && certificates.areNeeded()) {
      terminal.err().println("making a CA and a certificate in " + certificates.directory());
      certificates.create();
    }
    warnIfOpened(localFile.read(), local);
    localFile.write(local);
    NodeEnvironment.of(terminal.environment()).write(folder);
    return new LocalCluster(folder, formed.cluster(), local);
  }

  /** Options and variables hold for one run. */
  private void warnIfOpened(Optional<LocalSettingsFile> before, LocalSettingsFile now)
      throws IOException {
    String access = "KVORUM_ACCESS";
    if (before.filter(LocalSettingsFile::tls).isPresent() && !now.tls()) {
      terminal.err().println("this cluster last ran with --tls, and now runs WITHOUT TLS");
    }
    if (NodeEnvironment.in(folder, Map.of()).get(access, "").equals("enforced")
        && !terminal.environment().containsKey(access)) {
      terminal.err().println("this cluster last ran with " + access + "=enforced, and now is OPEN");
    }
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
