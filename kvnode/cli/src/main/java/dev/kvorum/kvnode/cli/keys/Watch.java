package dev.kvorum.kvnode.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.http.Endpoint;
import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.http.HttpConnection;
import dev.kvorum.client.http.KeyTarget;
import dev.kvorum.client.http.ProblemDetail;
import dev.kvorum.client.http.Request;
import dev.kvorum.client.http.Response;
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
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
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
  private static final Duration PAUSE = Duration.ofMillis(500);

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
    Endpoints nodes =
        new Endpoints(endpointOptions.reachableEndpoints(commandEnvironment).all(), SILENCE_MAX);
    try (var _ = new StopAtSignal(this::printCursor)) {
      while (!commandEnvironment.out().checkError()) {
        nodes = watch(nodes);
      }
    }
    return ExitCode.OK.number();
  }

  private void printCursor() {
    cursor.ifPresent(last -> commandEnvironment.err().println("To go on here: --from " + last));
  }

  /** Watches through the first node that takes a connection; returns the nodes to try next. */
  private Endpoints watch(Endpoints nodes) {
    try (HttpConnection connection = nodes.connect()) {
      Endpoints others = lastIs(connection.endpoint(), nodes);
      long begun = System.nanoTime();
      try {
        follow(connection.exchange(request()));
      } catch (IOException lost) {
        commandEnvironment
            .err()
            .println("lost the connection to " + connection.endpoint() + ": going on elsewhere");
      }
      if (System.nanoTime() - begun < PAUSE.toNanos()) {
        LockSupport.parkNanos(PAUSE.toNanos());
      }
      return others;
    } catch (Endpoints.NoneReachable nobody) {
      commandEnvironment
          .err()
          .println("no node can be reached: trying again (" + nobody.getMessage() + ")");
      LockSupport.parkNanos(PAUSE.toNanos());
      return nodes;
    }
  }

  private static Endpoints lastIs(Endpoint last, Endpoints nodes) {
    List<Endpoint> inOrder = new ArrayList<>(nodes.all());
    inOrder.remove(last);
    inOrder.add(last);
    return new Endpoints(inOrder, nodes.timeout());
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

  private void follow(Response response) throws IOException {
    Optional<ProblemDetail> problem = response.problem();
    if (problem.isPresent()) {
      refused(problem.get());
      return;
    }
    said = "";
    if (output.isJson() && cursor.isEmpty() && from.equals(START)) {
      commandEnvironment.out().println("{\"type\":\"start\"}");
    }
    var events = new ServerEvents(response.body());
    for (Optional<ServerEvents.Event> event = events.next();
        event.isPresent() && !commandEnvironment.out().checkError();
        event = events.next()) {
      take(event.get());
    }
  }

  private void refused(ProblemDetail problem) {
    if (problem.is("history-gone")) {
      beginAnew(problem.summary());
    } else if (problem.is("keyspace-not-found") && cursor.isPresent()) {
      throw dropped();
    } else if (!isWorthWaiting(problem)) {
      printCursor();
      throw RequestFailures.of(problem);
    } else if (!problem.summary().equals(said)) {
      said = problem.summary();
      commandEnvironment.err().println("waiting: " + said);
    }
  }

  /** A proxy answers 502 or 504 while a node restarts, but also if its route has never worked. */
  private boolean isWorthWaiting(ProblemDetail problem) {
    return cursor.isPresent() ? problem.isOutage() : problem.status() == 503;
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
}
