package dev.kvorum.kvnode.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.FailedAttempt;
import dev.kvorum.client.http.Failure;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.RequestFailedException;
import dev.kvorum.client.http.Response;
import dev.kvorum.client.http.RetryLoop;
import dev.kvorum.client.http.RetryPolicies;
import dev.kvorum.client.http.RetryPolicy;
import dev.kvorum.client.http.ServerEvents;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.HelpOption;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.RequestFailures;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv watch}: prints changes as they happen, whichever node it is connected to. */
@Command(
    name = "watch",
    description = "Print the changes of keys as they happen, until Ctrl-C.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kv keyspaces set default --history 1h      once: a watch needs a history",
      "  kv watch --prefix orders/",
      "  kv watch --from start                      all keys that are there, then changes",
      "  kv watch --json | jq -r 'select(.type == \"put\").key'",
      "",
      "Text is one change a line: put, delete or expire, then key and value, between tabs. Two"
          + " quick",
      "changes of a key may be one line; the last state always comes."
    })
public final class Watch implements Callable<Integer> {
  private static final String START = "start";

  /** A node sends something at least every 5 seconds. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  private final CommandEnvironment commandEnvironment;
  private final ObjectMapper json = new ObjectMapper();

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys that begin with this.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "WHEN",
      defaultValue = "now",
      description =
          "now, start, or the cursor that an earlier watch has printed. Default:"
              + " ${DEFAULT-VALUE}.")
  private String from;

  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;
  @Mixin private HelpOption help;

  private volatile Optional<String> cursor = Optional.empty();

  /** The reason for waiting, as it was printed last. */
  private String said = "";

  public Watch(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() {
    List<Endpoint> endpoints = endpointOptions.reachableEndpoints(commandEnvironment).all();
    RetryPolicy policy = RetryPolicies.watch(() -> cursor.isPresent()).reporting(this::resuming);
    try (var _ = new StopAtSignal(this::printCursor)) {
      return new RetryLoop(new Endpoints(endpoints, SILENCE_MAX))
          .send(this::request, policy, this::follow)
          .number();
    } catch (RequestFailedException refused) {
      if (refused.is("keyspace-not-found") && cursor.isPresent()) {
        throw dropped();
      }
      printCursor();
      throw RequestFailures.of(refused.failure().problem().orElseThrow());
    }
  }

  private void printCursor() {
    cursor.ifPresent(last -> commandEnvironment.err().println("To go on here: --from " + last));
  }

  private Request request() {
    List<String> query = new ArrayList<>();
    query.add("from=" + encoded(cursor.orElse(from)));
    prefix.ifPresent(text -> query.add("prefix=" + encoded(text)));
    return Request.get(
        "/watch/" + encoded(endpointOptions.keyspace()) + "?" + String.join("&", query));
  }

  private static String encoded(String text) {
    return KeyTarget.queryValue(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns only when the output is closed. */
  private ExitCode follow(Response response) throws IOException {
    said = "";
    if (output.isJson() && cursor.isEmpty() && from.equals(START)) {
      commandEnvironment.out().println("{\"type\":\"start\"}");
    }
    var events = new ServerEvents(response.body());
    while (!commandEnvironment.out().checkError()) {
      take(events.next().orElseThrow(StreamEndedException::new));
    }
    return ExitCode.OK;
  }

  private void resuming(FailedAttempt attempt) {
    PrintStream err = commandEnvironment.err();
    switch (attempt.failure()) {
      case Failure.Unreachable nobody ->
          err.println("no node can be reached: trying again (" + nobody.cause().getMessage() + ")");
      case Failure.Lost lost -> {
        if (!(lost.cause() instanceof StreamEndedException)) {
          err.println("lost the connection to " + lost.endpoint() + ": going on elsewhere");
        }
      }
      case Failure.Answered answered -> {
        if (answered.detail().is("history-gone")) {
          beginAnew(answered.reason());
        } else if (!answered.reason().equals(said)) {
          said = answered.reason();
          err.println("waiting: " + said);
        }
      }
    }
  }

  private void take(ServerEvents.Event event) throws IOException {
    switch (event.name()) {
      case "" -> {
        if (!event.data().isEmpty()) {
          print(event.data());
        }
      }
      case "gone" -> {
        String why = json.readTree(event.data()).path("reason").asText("gone");
        if (why.equals("keyspace-not-found")) {
          throw dropped();
        }
        beginAnew(why);
      }
      case "listed" -> {
        if (output.isJson()) {
          commandEnvironment.out().println("{\"type\":\"listed\"}");
        }
      }
      default -> {
        // Heartbeats and the events of newer nodes only move the cursor.
      }
    }
    event.id().ifPresent(next -> cursor = Optional.of(next));
  }

  private void print(String data) throws IOException {
    if (output.isJson()) {
      commandEnvironment.out().println(data);
    } else {
      JsonNode change = json.readTree(data);
      String type = change.path("type").asText();
      String key = RowPrinter.field(change, "key");
      commandEnvironment
          .out()
          .println(
              type.equals("put")
                  ? type + '\t' + key + '\t' + RowPrinter.field(change, "value")
                  : type + '\t' + key);
    }
    commandEnvironment.out().flush();
  }

  private CommandFailedException dropped() {
    return new CommandFailedException(
        ExitCode.NOT_FOUND,
        "keyspace '%s' was dropped".formatted(endpointOptions.keyspace()),
        cursor
            .map(last -> "If 'kv keyspaces undrop' brings it back, go on with --from " + last)
            .orElse(""));
  }

  private void beginAnew(String why) {
    if (!from.equals(START)) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          "changes were missed: %s".formatted(why),
          "With --from start, all keys that are there come first, again if this happens.");
    }
    cursor = Optional.empty();
    commandEnvironment.err().println("changes were missed: all keys follow again");
  }

  /** A node has ended its stream in order, which needs no message. */
  private static final class StreamEndedException extends IOException {
    private static final long serialVersionUID = 1;
  }
}
