package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.format.RowReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads rows on the calling thread, and sends them over several connections. It keeps only a few
 * requests in memory for each connection, whatever the size of the file.
 */
final class RowDistributor {

  private final ImportState state;
  private final Rejects rejects;
  private final KeyPartition partition;
  private final List<ImportBatchBuilder> builders = new ArrayList<>();
  private final List<BatchSender> senders = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /**
   * @param ttlMillis of rows that have none; 0: for ever
   */
  RowDistributor(
      Endpoints endpoints,
      String keyspace,
      OptionalLong ttlMillis,
      int connections,
      ImportState state,
      Rejects rejects) {
    this.state = state;
    this.rejects = rejects;
    this.partition = new KeyPartition(connections);
    for (int i = 0; i < connections; i++) {
      BatchSender sender =
          new BatchSender(new BatchConnection(endpoints, keyspace, i), state, rejects);
      builders.add(new ImportBatchBuilder(ttlMillis));
      senders.add(sender);
      threads.add(Thread.ofPlatform().daemon().name("kv-import-" + i).start(sender));
    }
  }

  /**
   * Returns when each line is written or rejected, or the import was stopped.
   *
   * @throws IOException where the file can't be read; all lines before are written
   */
  void write(RowReader rows, long firstLine) throws IOException {
    try {
      for (Optional<Row> next = rows.next();
          next.isPresent() && !state.isStopped();
          next = rows.next()) {
        if (next.get().line() >= firstLine) {
          write(next.get());
          state.checkpoint().readTo(rows.resumeLine());
        }
      }
    } finally {
      for (int i = 0; i < senders.size(); i++) {
        builders.get(i).take().ifPresent(senders.get(i)::offer);
        senders.get(i).end();
      }
      awaitAnswers();
    }
  }

  /** Waits for the threads that send. */
  void awaitAnswers() {
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the threads of an import", e);
    }
  }

  private void write(Row row) throws IOException {
    state.checkpoint().readTo(row.line());
    switch (row) {
      case Row.Malformed(long line, String reason, String content) ->
          rejects.add(line, reason, content);
      case Row.Pair pair -> {
        int keyHash = KeyPartition.hash(pair.key());
        int connection = partition.of(keyHash);
        ImportBatchBuilder builder = builders.get(connection);
        Optional<ImportBatch> full = builder.add(pair, keyHash);
        if (builder.size() == 1) {
          state.checkpoint().begin(pair.line());
        }
        full.ifPresent(senders.get(connection)::offer);
      }
    }
  }
}
