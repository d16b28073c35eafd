package dev.kvorum.kvnode.cli.local;

import dev.kvorum.kvnode.cli.admin.StatusWarnings;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.JsonLine;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.TextTable;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.StatusTables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv local status}: shows the processes and the status of their nodes. */
@Command(
    name = "status",
    description = "Show the processes of the nodes, and which shards they lead.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv local status",
      "  kv local status --json               one line a process; kv status --json has the rest"
    })
final class LocalStatus extends LocalCommand {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Mixin private Output output;

  LocalStatus(DataOption data, CommandEnvironment commandEnvironment) {
    super(data, commandEnvironment);
  }

  @Override
  ExitCode run() throws IOException {
    LocalCluster cluster = LocalCluster.in(data.folder());
    if (output.isJson()) {
      for (int number = 1; number <= cluster.nodes(); number++) {
        commandEnvironment.out().println(json(cluster, number));
      }
      return ExitCode.OK;
    }
    TextTable textTable = new TextTable("NODE", "PROCESS", "PID", "CLIENTS", "LOG");
    for (int number = 1; number <= cluster.nodes(); number++) {
      NodeProcessState state = cluster.state(number);
      String pid = state.livePid().map(String::valueOf).orElse("-");
      String log = cluster.folder().node(number).log().toString();
      textTable.row(
          "node" + number, state.description(), pid, cluster.clientOf(number).toString(), log);
    }
    commandEnvironment.out().println(textTable);
    List<Integer> running = cluster.running();
    commandEnvironment
        .out()
        .print(running.isEmpty() ? "no node is running\n" : tables(cluster.ask(running, TIMEOUT)));
    return ExitCode.OK;
  }

  private static String tables(List<AdminResponse> answers) {
    return StatusTables.of(answers, StatusWarnings.ask(answers).members());
  }

  private static String json(LocalCluster cluster, int number) throws IOException {
    NodeProcessState state = cluster.state(number);
    return new JsonLine()
        .text("node", "node" + number)
        .text("process", state.description())
        .number("pid", state.livePid())
        .text("client", cluster.clientOf(number).toString())
        .text("admin", cluster.adminOf(number).toString())
        .text("log", cluster.folder().node(number).log().toString())
        .end();
  }
}
