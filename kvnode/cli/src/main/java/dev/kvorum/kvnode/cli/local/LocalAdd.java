package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.Durations;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.NodeProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv local add}: adds a node to a running cluster. */
@Command(
    name = "add",
    description = "Add a node to a running cluster, and wait until it has joined.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv local add                          the next number, with the next ports",
      "  kv status --watch                     see how it gets its share of the data",
      "",
      "kv nodes drain and kv nodes remove let it leave again; remove its folder then, or the next",
      "kv local starts it as a new node."
    })
final class LocalAdd extends LocalCommand {

  private final NodeProgram program;

  @Option(
      names = "--ready-timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      converter = Durations.class,
      description = "How long it may take. Default: ${DEFAULT-VALUE}.")
  private Duration readyTimeout;

  LocalAdd(DataOption data, NodeProgram program, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
    this.program = program;
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    int number = cluster.nodes() + 1;
    if (number > RequestedCluster.NODES_MAX) {
      throw CommandFailedException.usage(
          "this cluster has " + cluster.nodes() + " nodes already",
          RequestedCluster.NODES_MAX + " are the most that kv local runs.");
    }
    if (cluster.running().isEmpty()) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "no node of this cluster is running, so no other one can join",
          "Start it first: " + command(""));
    }
    RequestedPorts.check(cluster.local().ports(), number);
    PortCheck.nodeFree(cluster.local().ports(), number);
    Path disk = cluster.folder().node(number).directory();
    program.formatter().format(disk); // from here on all other verbs see the node
    Process process =
        new NodeStarter(cluster, program.mainClass(), commandEnvironment).start(number);
    commandEnvironment.err().println("starting node " + number + ", pid " + process.pid());
    var crashReport = new CrashReport(cluster.folder(), commandEnvironment);
    var readinessWaiter =
        new ReadinessWaiter(cluster, Map.of(number, process), crashReport, commandEnvironment);
    return switch (readinessWaiter.awaitMembers(readyTimeout)) {
      case READY -> succeed(joined(cluster, number));
      case ALL_DIED -> ExitCode.FAILED;
      case TOO_LATE ->
          throw new CommandFailedException(
              ExitCode.FAILED,
              "node " + number + " runs, but has not joined yet",
              "It keeps trying: 'kv status' shows what it waits for, and "
                  + cluster.folder().node(number).log()
                  + " has its log.");
    };
  }

  private static String joined(LocalCluster cluster, int number) {
    return "node %d has joined: clients %s, admin port %s, log %s"
        .formatted(
            number,
            cluster.clientOf(number),
            cluster.adminOf(number),
            cluster.folder().node(number).log());
  }
}
