package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.WriteOutcome;
import dev.kvorum.kvnode.cli.format.Content;
import dev.kvorum.kvnode.cli.format.Lifetime;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;

/** Sends the rows of a backup as an import sends lines, and counts the answers. */
final class PrefixWriter implements LineListener {

  /** Admin ports answer only a few requests for keys at a time. */
  private static final int CONNECTIONS = 4;

  /** A key lives longer by the time that its line waits for a request to fill. */
  private static final long LINGER_MILLIS = 1000;

  private static final int REPLACED = 200;
  private static final int PRECONDITION_FAILED = 412;

  private final LiveKeyspace keyspace;
  private final LineKind kind;
  private final InstantSource clock;
  private final ImportState state = new ImportState(1);
  private final AtomicLong existing = new AtomicLong();
  private long sent;
  private long expired;
  private long flushedAtMillis;

  /** Each row is in one of them. */
  record Counts(long missing, long existing, long expired) {}

  PrefixWriter(LiveKeyspace keyspace, LineKind kind, InstantSource clock) {
    this.keyspace = keyspace;
    this.kind = kind;
    this.clock = clock;
  }

  Counts write(PrefixCopy.Source source, PrintStream err) {
    var distributor =
        new RowDistributor(keyspace.ports(), keyspace.name(), kind, CONNECTIONS, state, this);
    distributor.run(() -> source.read(rows -> send(rows, distributor)), this::progress, err);
    return new Counts(sent - existing.get(), existing.get(), expired);
  }

  private void send(List<BackupRow> rows, RowDistributor distributor) {
    if (state.isStopped()) {
      throw new CancellationException(); // ends the reading; the state has the cause
    }
    long nowMillis = clock.millis();
    try {
      for (BackupRow row : rows) {
        boolean isPermanent = row.expiresAtMillis() == StoredValue.NEVER;
        long ttlMillis = isPermanent ? 0 : row.expiresAtMillis() - nowMillis;
        if (isPermanent || ttlMillis > 0) {
          distributor.add(
              new Row.Pair(
                  ++sent,
                  new Content.Binary(row.key()),
                  new Content.Binary(row.value()),
                  keyspace.isLeaderless()
                      ? new Lifetime.KeyspaceDefault()
                      : new Lifetime.For(ttlMillis)));
        } else {
          expired++;
        }
      }
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    if (nowMillis - flushedAtMillis >= LINGER_MILLIS) {
      distributor.flush();
      flushedAtMillis = clock.millis();
    }
  }

  private String progress() {
    return kind == LineKind.CHECK_ABSENT
        ? "Nothing was written."
        : "%d keys are known to be written. It is safe to repeat the restore."
            .formatted(state.written());
  }

  @Override
  public void ended(ImportBatch batch, int index, LineAnswer answer) {
    if (answer.status() == (kind == LineKind.PUT ? REPLACED : PRECONDITION_FAILED)) {
      existing.incrementAndGet();
    } else if (answer.outcome() != WriteOutcome.WRITTEN) {
      throw new CommandFailedException(
          ExitCode.FAILED, "a key was refused: " + answer.reason(), "");
    }
  }

  @Override
  public String name(ImportBatch batch, int index) {
    return "a key";
  }
}
