package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.ShellQuoting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Waits for the end of an operation, and prints its progress. */
final class OperationWaiter {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  /** Nodes may restart meanwhile, and a restarted one may not know the operation yet. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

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
      JsonNode now = poll(operation);
      if (!now.path("state").asText().equals("running")) {
        return now;
      }
      String line =
          "operation %s: %s, %s%n%s"
              .formatted(
                  operation,
                  now.path("phase").asText(),
                  now.path("progress").asText(),
                  ClusterTables.waiting(now.path("waiting")));
      if (!line.equals(said)) {
        commandEnvironment.err().print(line);
        said = line;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private JsonNode poll(String operation) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Optional<CommandFailedException> last = Optional.empty();
    while (last.isEmpty() || System.nanoTime() - deadline < 0) {
      try {
        return client.get("/admin/operations/" + operation);
      } catch (CommandFailedException trouble) {
        last = Optional.of(trouble);
        client.newest();
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
    throw new CommandFailedException(
        ExitCode.UNKNOWN,
        "operation " + operation + " may still be running: " + last.get().getMessage(),
        "See: " + ShellQuoting.kv(commandEnvironment) + " operations " + operation);
  }
}
