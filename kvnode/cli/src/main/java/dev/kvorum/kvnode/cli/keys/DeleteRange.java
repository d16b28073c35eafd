package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.client.Keyspace;
import dev.kvorum.client.KvorumException;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Range;
import dev.kvorum.kvnode.cli.shell.CallFailures;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.cli.shell.TextArguments;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Option;

/** The part of {@code kv delete} that removes many keys. */
final class DeleteRange {

  private static final String CLEAR_LINE = "\r\u001b[K";

  @Option(names = "--prefix", paramLabel = "TEXT", description = "All keys that begin with this.")
  private Optional<String> prefix = Optional.empty();

  @Option(names = "--start", paramLabel = "KEY", description = "From this key on, inclusive.")
  private Optional<String> start = Optional.empty();

  @Option(names = "--end", paramLabel = "KEY", description = "Up to this key, exclusive.")
  private Optional<String> end = Optional.empty();

  @Option(names = "--all", description = "All keys of the keyspace.")
  private boolean isAll;

  @Option(names = "--yes", description = "Don't count the keys and ask.")
  private boolean isConfirmed;

  /** Returns nothing if no option names a range. */
  Optional<Range> range() {
    boolean isBounded = prefix.isPresent() || start.isPresent() || end.isPresent();
    if (!isBounded) {
      return isAll ? Optional.of(Range.all()) : Optional.empty();
    }
    if (isAll) {
      throw CommandFailedException.usage("--all takes no --prefix, --start or --end", "");
    }
    if (prefix.isEmpty() && (start.isEmpty() || end.isEmpty())) {
      throw CommandFailedException.usage(
          "a range needs --prefix, or both --start and --end", "Nothing was deleted.");
    }
    Range range = prefix.map(text -> Range.prefix(bound("--prefix", text))).orElse(Range.all());
    range = start.isPresent() ? range.from(bound("--start", start.get())) : range;
    return Optional.of(end.isPresent() ? range.to(bound("--end", end.get())) : range);
  }

  /** An unset variable must not empty a keyspace, nor a replaced byte name other keys. */
  private static String bound(String option, String text) {
    if (text.isEmpty()) {
      throw CommandFailedException.usage(
          option + " is empty", "Nothing was deleted. --all deletes all keys of the keyspace.");
    }
    return TextArguments.checked(option, text);
  }

  /** Returns how many keys it has deleted. */
  long delete(Keyspace keyspace, Range range, CommandEnvironment terminal) {
    if (!isConfirmed) {
      if (!terminal.inIsTerminal()) {
        throw CommandFailedException.usage(
            "there is no terminal at which to ask, so nothing was deleted",
            "--yes deletes the keys without the question; 'kv scan --count' counts them.");
      }
      long keys = count(keyspace, range);
      if (keys == 0) {
        return 0;
      }
      confirm(keys, keyspace, terminal);
    }
    var deleted = new AtomicLong();
    try {
      return keyspace.deleteAll(
          range,
          soFar -> {
            deleted.set(soFar);
            show(soFar + " keys are deleted so far", terminal);
          });
    } catch (KvorumException failed) {
      throw CallFailures.ofWrite(
          failed,
          "At least %d keys are deleted. Repeat the command to delete the rest."
              .formatted(deleted.get()));
    } finally {
      show("", terminal);
    }
  }

  private static long count(Keyspace keyspace, Range range) {
    try {
      return keyspace.count(range).keys();
    } catch (NotDoneException failed) {
      throw CallFailures.notDone(failed);
    }
  }

  private static void confirm(long keys, Keyspace keyspace, CommandEnvironment terminal) {
    String answer =
        terminal.ask(
            "This deletes %d %s of keyspace %s for good. Go on? [y/N] "
                .formatted(keys, keys == 1 ? "key" : "keys", keyspace.name()));
    if (!answer.equalsIgnoreCase("y") && !answer.equalsIgnoreCase("yes")) {
      throw new CommandFailedException(
          ExitCode.FAILED, "nothing was deleted", "--yes deletes the keys without this question.");
    }
  }

  private static void show(String progress, CommandEnvironment terminal) {
    if (terminal.outIsScreen()) {
      terminal.err().print(CLEAR_LINE + progress);
      terminal.err().flush();
    }
  }
}
