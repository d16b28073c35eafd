package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.call.CallFailedException;
import dev.kvorum.client.call.Repetition;
import dev.kvorum.client.http.JsonLines;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the keyspace of an import does with TTLs. It asks a node once, and only when a row depends
 * on the answer, so that a dry run of plain rows needs no cluster.
 */
final class TargetKeyspace {

  private static final Duration NOTICE_TIME = Duration.ofSeconds(2);

  private final EndpointOptions endpointOptions;
  private final CommandEnvironment commandEnvironment;

  /** The first line of the keyspace's routes. */
  private @Nullable Map<String, String> settings;

  enum DefaultTtl {
    NONE,
    SET,
    /** Nodes before 0.8.0 don't tell it on their client ports. */
    UNKNOWN
  }

  TargetKeyspace(EndpointOptions endpointOptions, CommandEnvironment commandEnvironment) {
    this.endpointOptions = endpointOptions;
    this.commandEnvironment = commandEnvironment;
  }

  String name() {
    return endpointOptions.keyspace();
  }

  boolean isLeaderless() {
    return "leaderless".equals(settings().get("mode"));
  }

  DefaultTtl defaultTtl() {
    String millis = settings().get("defaultTtlMs");
    if (millis == null) {
      return isLeaderless() ? DefaultTtl.NONE : DefaultTtl.UNKNOWN;
    }
    return millis.equals("0") ? DefaultTtl.NONE : DefaultTtl.SET;
  }

  /** For a mere notice, which is worth neither a long wait nor a failure. */
  boolean isKnownToHaveDefaultTtl() {
    try {
      settings = settings == null ? ask(NOTICE_TIME) : settings;
    } catch (CommandFailedException _) {
      return false;
    }
    return defaultTtl() == DefaultTtl.SET;
  }

  private Map<String, String> settings() {
    if (settings == null) {
      settings = ask(endpointOptions.callTimeout());
    }
    return settings;
  }

  private Map<String, String> ask(Duration time) {
    Request routes = Request.get(KeyTarget.ofKeyspace(name())).withParameter("routes=true");
    try {
      return endpointOptions.send(
          routes, Repetition.ALWAYS, TargetKeyspace::firstLine, time, commandEnvironment);
    } catch (CallFailedException failed) {
      CommandFailedException cause = CallFailures.notDone(failed);
      throw new CommandFailedException(
          cause.exitCode(),
          "cannot learn how keyspace %s treats TTLs: %s".formatted(name(), cause.getMessage()),
          cause.advice());
    }
  }

  private static Map<String, String> firstLine(Response response) throws IOException {
    try (var lines = new JsonLines(new ByteArrayInputStream(response.bytes()))) {
      return lines.next();
    }
  }
}
