package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.client.admin.StartedOperation;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.ProgressPoller;
import dev.kvorum.kvnode.cli.shell.ShellQuoting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --no-wait} of verbs that begin an operation. */
final class WaitingCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  @Option(
      names = "--no-wait",
      description = "Return when it has begun; 'kv operations' and 'kv status' show how it goes.")
  private boolean noWait;

  boolean waits() {
    return !noWait;
  }

  /**
   * Prints that an operation has begun, or waits for it and prints its end.
   *
   * @param answer the response to the request that began it
   */
  ExitCode follow(
      JsonNode answer,
      NodeNames names,
      AdminClient client,
      Output output,
      CommandEnvironment commandEnvironment) {
    String operation = operationIn(answer).orElse("");
    if (noWait) {
      commandEnvironment
          .out()
          .println(output.isJson() ? answer.toString() : "operation " + operation + " has begun");
      return ExitCode.OK;
    }
    String advice = "See: " + ShellQuoting.kv(commandEnvironment) + " operations " + operation;
    AdminAnswer<OperationInfo> last =
        new ProgressPoller(commandEnvironment.err(), POLL_INTERVAL)
            .until(
                poller ->
                    onceEnded(
                        client.poll(
                            AdminRoutes.OPERATION.of(operation), "operation " + operation, advice),
                        poller));
    OperationInfo ended = last.value();
    commandEnvironment
        .out()
        .print(output.isJson() ? last.json() + "\n" : ClusterTables.receipt(ended, names));
    return ended.state().equals("done") ? ExitCode.OK : ExitCode.FAILED;
  }

  private static Optional<AdminAnswer<OperationInfo>> onceEnded(
      AdminAnswer<OperationInfo> answer, ProgressPoller poller) {
    OperationInfo now = answer.value();
    if (!now.state().equals("running")) {
      return Optional.of(answer);
    }
    poller.print(
        "operation %s: %s, %s%n%s"
            .formatted(
                now.id(),
                now.phase(),
                now.progress().orElse(""),
                ClusterTables.waiting(now.waiting().orElse(List.of()))));
    return Optional.empty();
  }

  /** The id of the operation that a request has begun, if any. */
  static Optional<String> operationIn(JsonNode answer) {
    return AdminJson.read(answer, StartedOperation.class).operation();
  }
}
