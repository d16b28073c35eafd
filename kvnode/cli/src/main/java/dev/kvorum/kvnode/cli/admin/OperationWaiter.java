package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.ShellQuoting;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for the end of an operation, and prints its progress. */
final class OperationWaiter {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private final AdminClient client;
  private final CommandEnvironment commandEnvironment;

  OperationWaiter(AdminClient client, CommandEnvironment commandEnvironment) {
    this.client = client;
    this.commandEnvironment = commandEnvironment;
  }

  /** The operation after its end. */
  JsonNode await(String operation) {
    String said = "";
    while (true) {
      JsonNode answer = poll(operation);
      OperationInfo now = AdminJson.read(answer, OperationInfo.class);
      if (!now.state().equals("running")) {
        return answer;
      }
      String line =
          "operation %s: %s, %s%n%s"
              .formatted(
                  operation,
                  now.phase(),
                  now.progress().orElse(""),
                  ClusterTables.waiting(now.waiting()));
      if (!line.equals(said)) {
        commandEnvironment.err().print(line);
        said = line;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private JsonNode poll(String operation) {
    return client.poll(
        "/admin/operations/" + operation,
        "operation " + operation,
        "See: " + ShellQuoting.kv(commandEnvironment) + " operations " + operation);
  }
}
