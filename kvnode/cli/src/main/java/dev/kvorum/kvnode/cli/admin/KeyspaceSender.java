package dev.kvorum.kvnode.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.KeyspaceInfo;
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
    JsonNode json = answer;
    KeyspaceInfo now = AdminJson.read(json, KeyspaceInfo.class);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    String phase = "";
    while (UNDER_WAY.contains(now.phase())) {
      if (!now.phase().equals(phase)) {
        phase = now.phase();
        commandEnvironment.err().println("keyspace " + now.name() + ": " + phase);
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new CommandFailedException(
            ExitCode.UNKNOWN,
            "keyspace " + now.name() + " is still " + phase,
            "It goes on by itself. 'kv status' shows what it waits for.");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      Optional<JsonNode> next = find(now.id());
      if (next.isEmpty()) {
        checkMayBeDeleted(now);
        return json;
      }
      json = next.get();
      now = AdminJson.read(json, KeyspaceInfo.class);
    }
    return json;
  }

  /** Returns the node's own JSON, for {@code --json}. */
  private Optional<JsonNode> find(String id) {
    return client
        .poll(Keyspaces.PATH, "the change", "'kv keyspaces list' shows the keyspace's phase.")
        .path("keyspaces")
        .valueStream()
        .filter(keyspace -> AdminJson.read(keyspace, KeyspaceInfo.class).id().equals(id))
        .findFirst();
  }

  /** A keyspace that was being closed may be deleted at once. */
  private static void checkMayBeDeleted(KeyspaceInfo last) {
    if (!last.phase().equals("closing")) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "keyspace " + last.name() + " was dropped meanwhile",
          "'kv keyspaces list' shows what there is.");
    }
  }
}
