package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/** Copies the rows of a backup that begin with a prefix into a live keyspace. It deletes no key. */
public record PrefixCopy(byte[] prefix, boolean overwrites, boolean isDryRun) {

  /** The rows of one keyspace at one point. */
  public interface Source {
    /** Gives each key once, on the calling thread. */
    void read(Consumer<List<BackupRow>> sink);
  }

  /** Reads the source, which must be known as undamaged. */
  public PrefixResult run(
      Source source, LiveKeyspace keyspace, InstantSource clock, PrintStream err) {
    KeyRange range = KeyRange.prefix(prefix);
    Source selected =
        sink ->
            source.read(
                rows ->
                    sink.accept(rows.stream().filter(row -> range.contains(row.key())).toList()));
    if (keyspace.isLeaderless()) {
      checkFitsLeaderless(selected, keyspace.name(), clock.millis());
    }
    LineKind kind =
        isDryRun ? LineKind.CHECK_ABSENT : overwrites ? LineKind.PUT : LineKind.PUT_IF_ABSENT;
    try {
      return new PrefixResult(
          this, keyspace, new PrefixWriter(keyspace, kind, clock).write(selected, err));
    } catch (CommandFailedException failed) {
      throw isDryRun && failed.exitCode() == ExitCode.UNKNOWN
          ? new CommandFailedException(
              ExitCode.FAILED,
              "the nodes have not said which keys exist",
              "Nothing was written. Try again.")
          : failed;
    }
  }

  private void checkFitsLeaderless(Source selected, String keyspace, long nowMillis) {
    if (!overwrites) {
      throw CommandFailedException.usage(
          "keyspace %s is leaderless, and has no conditional writes to leave existing keys alone"
              .formatted(keyspace),
          "--overwrite writes all keys of the prefix; a dry run of that counts those that exist.");
    }
    selected.read(
        rows -> {
          if (rows.stream()
              .mapToLong(BackupRow::expiresAtMillis)
              .anyMatch(end -> end != StoredValue.NEVER && end > nowMillis)) {
            throw CommandFailedException.usage(
                "keyspace %s is leaderless, and can't keep the TTLs of these keys"
                    .formatted(keyspace),
                "Copy them into a keyspace with mode raft.");
          }
        });
  }
}
