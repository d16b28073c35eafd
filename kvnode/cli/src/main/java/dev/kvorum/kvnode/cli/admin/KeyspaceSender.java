package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Sends a request about a keyspace, and waits until it is carried out. */
record KeyspaceSender(AdminClient client, CommandEnvironment commandEnvironment) {
  private static final Set<String> UNDER_WAY =
      Set.of("creating", "changing", "closing", "replacing");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Returns the answer; one of a resharding has the operation that was begun. */
  JsonNode put(String name, String condition, JsonNode body) {
    return settled(
        client.send(
            new Request(
                "PUT",
                path(name),
                Map.of(condition, "*"),
                body.toString().getBytes(StandardCharsets.UTF_8))));
  }

  /** The path of a keyspace by its name or id. */
  static String path(String keyspace) {
    if (keyspace.isEmpty()) {
      throw CommandFailedException.usage("the keyspace has no name", "");
    }
    return Keyspaces.PATH + "/" + encoded(keyspace);
  }

  /** A text as it may stand in a path or a query. */
  static String encoded(String text) {
    return KeyTarget.queryValue(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Waits while a keyspace is made, changed or closed. */
  JsonNode settled(JsonNode answer) {
    JsonNode now = answer;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    String phase = "";
    while (isUnderWay(now)) {
      if (!now.path("phase").asText().equals(phase)) {
        phase = now.path("phase").asText();
        commandEnvironment.err().println("keyspace " + now.path("name").asText() + ": " + phase);
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new CommandFailedException(
            ExitCode.UNKNOWN,
            "keyspace " + now.path("name").asText() + " is still " + phase,
            "It goes on by itself. 'kv status' shows what it waits for.");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      Optional<JsonNode> next = find(now.path("id").asText());
      if (next.isEmpty()) {
        return deleted(now);
      }
      now = next.get();
    }
    return now;
  }

  private Optional<JsonNode> find(String id) {
    return client
        .poll(Keyspaces.PATH, "the change", "'kv keyspaces list' shows the keyspace's phase.")
        .path("keyspaces")
        .valueStream()
        .filter(keyspace -> keyspace.path("id").asText().equals(id))
        .findFirst();
  }

  /** A keyspace that was being closed may be deleted at once. */
  private static JsonNode deleted(JsonNode last) {
    if (last.path("phase").asText().equals("closing")) {
      return last;
    }
    throw new CommandFailedException(
        ExitCode.FAILED,
        "keyspace " + last.path("name").asText() + " was dropped meanwhile",
        "'kv keyspaces list' shows what there is.");
  }

  private static boolean isUnderWay(JsonNode keyspace) {
    return UNDER_WAY.contains(keyspace.path("phase").asText());
  }
}
