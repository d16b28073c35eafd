package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.FolderArguments;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv local}: starts a cluster on this machine and watches it. */
@Command(
    name = "local",
    description = "Run a cluster of processes on this machine, until Ctrl-C.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv local                              three nodes, data in ./data",
      "  kv local --detach                     the same, in the background",
      "  kv local --tls                        with TLS, and a CA of its own",
      "  kv local status                       which nodes run, and which lead",
      "  kv local kill 2                       kill -9 a node; start 2 brings it back",
      "  kv local pause 2                      SIGSTOP it; resume 2 lets it go on",
      "  kv local add                          add a node to the running cluster",
      "  kv local stop                         stop all, and keep the data",
      "  kv local --data /tmp/other --client-port 8181 --admin-port 9181 --peer-port 7181",
      "",
      "Each node is a 'kv serve' process, with its log in FOLDER/nodeN/log/node.log.",
      "Its pid is the first line of FOLDER/nodeN/pid; the second is its start time.",
      "KVORUM_JAVA_OPTS adds JVM options to the nodes. To begin anew, stop and remove the folder."
    })
public final class Local extends LocalCommand {

  private final NodeProgram program;

  @Mixin private RequestedCluster requestedCluster;
  @Mixin private NodeOptions options;

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      description = "For clients, of node 1; the other nodes have the next ones. Default: 8081.")
  private Optional<Integer> clientPort = Optional.empty();

  @Option(
      names = "--admin-port",
      paramLabel = "PORT",
      description = "For status and health, likewise. Default: 9081.")
  private Optional<Integer> adminPort = Optional.empty();

  @Option(
      names = "--peer-port",
      paramLabel = "PORT",
      description = "Between nodes, likewise; fixed when the cluster is formed. Default: 7081.")
  private Optional<Integer> peerPort = Optional.empty();

  @Option(
      names = "--ready-timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      converter = Durations.class,
      description = "How long the nodes may take to become ready. Default: ${DEFAULT-VALUE}.")
  private Duration readyTimeout;

  @Option(
      names = "--detach",
      description = "Return when the nodes are ready, and leave them running.")
  private boolean detach;

  private Local(DataOption data, NodeProgram program, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
    this.program = program;
  }

  public static CommandLine commandLine(
      CommandEnvironment commandEnvironment, NodeProgram program) {
    DataOption data = new DataOption(new FolderArguments(commandEnvironment));
    CommandLine local = new CommandLine(new Local(data, program, commandEnvironment));
    local.addMixin("data", data);
    return local
        .addSubcommand(new LocalStatus(data, commandEnvironment))
        .addSubcommand(new LocalStop(data, commandEnvironment))
        .addSubcommand(new LocalStart(data, program, commandEnvironment))
        .addSubcommand(new LocalAdd(data, program, commandEnvironment))
        .addSubcommand(new LocalKill(data, commandEnvironment))
        .addSubcommand(new LocalPause(data, commandEnvironment))
        .addSubcommand(new LocalResume(data, commandEnvironment));
  }

  @Override
  ExitCode run() throws IOException {
    ClusterFolder clusterFolder = data.folder();
    RequestedPorts ports = new RequestedPorts(clientPort, adminPort, peerPort);
    try (FolderLock _ = FolderLock.take(clusterFolder, commandEnvironment)) {
      LocalCluster cluster =
          new PreflightChecks(clusterFolder, program.formatter(), commandEnvironment)
              .prepare(new PreflightChecks.RequestedOptions(requestedCluster, ports, options));
      LocalSession localSession = new LocalSession(cluster, program, commandEnvironment);
      return detach ? localSession.detached(readyTimeout) : localSession.attached(readyTimeout);
    }
  }
}
