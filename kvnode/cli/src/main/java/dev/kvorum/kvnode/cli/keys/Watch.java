package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.From;
import dev.kvorum.client.Keyspace;
import dev.kvorum.client.Kvorum;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.EndpointOptions;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.Output;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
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
      "  kv watch --changes all --json              each change, and cursors to store",
      "",
      "Text is one change a line: put, delete or expire, then key and value, between tabs. Two"
          + " quick",
      "changes of a key may be one line; the last state always comes. With --changes all each",
      "change comes, and may come again: --json has the etag by which a consumer drops repeats."
    })
public final class Watch implements Callable<Integer> {
  private static final Set<Integer> PASSING = Set.of(429, 503);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final CommandEnvironment commandEnvironment;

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

  @Option(
      names = "--changes",
      paramLabel = "WHICH",
      defaultValue = "latest",
      description =
          "latest, or all, which needs --history-keeps values. Default: ${DEFAULT-VALUE}.")
  private String changes;

  @Mixin private EndpointOptions endpointOptions;
  @Mixin private Output output;

  public Watch(CommandEnvironment commandEnvironment) {
    this.commandEnvironment = commandEnvironment;
  }

  @Override
  public Integer call() throws IOException {
    if (!isOfAllChanges() && !changes.equals("latest")) {
      throw CommandFailedException.usage("--changes takes latest or all", "");
    }
    endpointOptions.reachableEndpoints(commandEnvironment);
    var printer = new WatchPrinter(commandEnvironment, output, From.cursor(from), isOfAllChanges());
    try (Kvorum client = endpointOptions.client(commandEnvironment);
        var watch = begin(client.keyspace(endpointOptions.keyspace()), printer);
        var _ = new StopAtSignal(() -> printCursor(watch.cursor()))) {
      printer.begin();
      return switch (printer.awaitEnd().orElse(null)) {
        case null -> ExitCode.OK.number();
        case KvorumException failed -> throw failure(failed, watch.cursor());
        case Throwable bug -> throw new IllegalStateException(bug);
      };
    }
  }

  private boolean isOfAllChanges() {
    return changes.equals("all");
  }

  /** Unlike a call, the command waits as long as a cluster starts or its user is limited. */
  private dev.kvorum.client.Watch begin(Keyspace keyspace, WatchPrinter printer) {
    while (true) {
      try {
        String keys = TextArguments.checked("--prefix", prefix.orElse(""));
        return isOfAllChanges()
            ? keyspace.watchAll(keys, From.cursor(from), printer)
            : keyspace.watch(keys, From.cursor(from), printer);
      } catch (NotDoneException failed) {
        if (CallFailures.last(failed).isEmpty()
            || failed
                .problem()
                .filter(problem -> !PASSING.contains(problem.status()))
                .isPresent()) {
          throw failure(failed, Optional.empty());
        }
        printer.onRetry(failed);
        LockSupport.parkNanos(PAUSE.toNanos()); // a long Retry-After ends a call at once
      }
    }
  }

  private CommandFailedException failure(KvorumException failed, Optional<String> cursor) {
    boolean hasMissed = WatchPrinter.hasMissedChanges(failed);
    if (failed.is("keyspace-not-found") && (hasMissed || cursor.isPresent())) {
      return new CommandFailedException(
          ExitCode.NOT_FOUND,
          "keyspace '%s' was dropped".formatted(endpointOptions.keyspace()),
          cursor
              .map(last -> "If 'kv keyspaces undrop' brings it back, go on with --from " + last)
              .orElse(""));
    }
    if (hasMissed) {
      return new CommandFailedException(
          ExitCode.FAILED,
          "changes were missed: " + CallFailures.reason(failed),
          isOfAllChanges()
              ? "Begin anew with --from start, which prints all keys first."
              : "With --from start, all keys that are there come first, again if this happens.");
    }
    printCursor(cursor);
    return CallFailures.notDone(failed);
  }

  private void printCursor(Optional<String> cursor) {
    cursor.ifPresent(last -> commandEnvironment.err().println("To go on here: --from " + last));
  }
}
