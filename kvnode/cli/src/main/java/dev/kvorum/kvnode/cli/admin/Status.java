package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.status.AdminPorts;
import dev.kvorum.kvnode.cli.status.AdminResponse;
import dev.kvorum.kvnode.cli.status.StatusTables;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv status}: shows nodes, shards and their leaders. */
@Command(
    name = "status",
    description =
        "Show nodes, shards, their leaders, how far replicas lag, current activity, and warnings.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv status",
      "  kv status --watch                     again each second, until Ctrl-C",
      "  kv status --json | jq '.answers[].phase'",
      "  kv status --admin http://10.0.0.7:9080"
    })
public final class Status implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  private final CommandEnvironment commandEnvironment;

  @Option(
      names = "--admin",
      paramLabel = "URLS",
      description =
          "Admin ports, separated by commas; all are asked. Else KVORUM_ADMIN, else the three of kv"
              + " local.")
  private Optional<String> admin = Optional.empty();

  @Option(names = "--watch", description = "Show it again each second.")
  private boolean watch;

  @Mixin private Output output;

  public Status(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    List<Endpoint> endpoints = AdminTarget.endpoints(admin, commandEnvironment);
    AdminPorts ports = new AdminPorts(endpoints, TIMEOUT);
    AdminClient client = new AdminClient(endpoints, TIMEOUT);
    List<AdminResponse> first = answers(ports, client);
    print(first, client.newest(), StatusWarnings.ask(first));
    while (watch && !commandEnvironment.out().checkError()) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      // An unreachable cluster doesn't end the watch: its return is what the user waits for.
      List<AdminResponse> answers = ports.ask();
      Optional<AdminAnswer<ClusterInfo>> cluster = client.newest();
      Optional<CommandFailedException> refusal =
          cluster.isEmpty() ? client.refusal() : Optional.empty();
      if (refusal.isPresent()) {
        throw refusal.get();
      }
      StatusWarnings warnings = StatusWarnings.ask(answers);
      if (commandEnvironment.outIsScreen()) {
        commandEnvironment.out().print(CLEAR_SCREEN);
      }
      print(answers, cluster, warnings);
    }
    return ExitCode.OK.number();
  }

  private List<AdminResponse> answers(AdminPorts ports, AdminClient client) {
    List<AdminResponse> answers = ports.ask();
    if (answers.stream().noneMatch(AdminResponse.Success.class::isInstance)) {
      Optional<CommandFailedException> refusal =
          client.newest().isEmpty() ? client.refusal() : Optional.empty();
      throw refusal.orElseGet(
          () -> AdminClient.nobodyAnswers("no node answers (" + silences(answers) + ")"));
    }
    return answers;
  }

  private void print(
      List<AdminResponse> answers,
      Optional<AdminAnswer<ClusterInfo>> cluster,
      StatusWarnings warnings) {
    commandEnvironment
        .out()
        .print(
            output.isJson()
                ? json(answers, cluster, warnings) + "\n"
                : StatusTables.of(answers, warnings.members())
                    + cluster
                        .map(AdminAnswer::value)
                        .map(
                            told ->
                                ClusterTables.changes(
                                    told, NodeNames.of(answers, warnings.members(), told)))
                        .orElse("")
                    + warnings.text());
    commandEnvironment.out().flush();
  }

  private static ObjectNode json(
      List<AdminResponse> answers,
      Optional<AdminAnswer<ClusterInfo>> cluster,
      StatusWarnings warnings) {
    ObjectNode document = new ObjectMapper().createObjectNode();
    ObjectNode told = document.putObject("answers");
    ObjectNode silent = document.putObject("silent");
    for (AdminResponse answer : answers) {
      switch (answer) {
        case AdminResponse.Success from -> told.set(from.endpoint().toString(), from.document());
        case AdminResponse.Failure from -> silent.put(from.endpoint().toString(), from.why());
      }
    }
    cluster.ifPresent(newest -> document.set("cluster", newest.json()));
    warnings.json().ifPresent(all -> document.set("warnings", all));
    warnings.standbysJson().ifPresent(all -> document.set("standbys", all));
    return document;
  }

  private static String silences(List<AdminResponse> answers) {
    return answers.stream()
        .map(
            answer ->
                answer instanceof AdminResponse.Failure failure
                    ? failure.endpoint() + ": " + failure.why()
                    : "")
        .collect(Collectors.joining("; "));
  }
}
