package dev.kvorum.kvnode.cli.bulk;

import dev.kvorum.client.http.Endpoints;
import dev.kvorum.client.route.Murmur3;
import dev.kvorum.kvnode.cli.format.Row;
import dev.kvorum.kvnode.cli.shell.StopAtSignal;
import dev.kvorum.kvnode.meta.shards.HashRange;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Takes rows on the calling thread, and sends them over several connections. It keeps only a few
 * requests in memory for each connection, whatever the size of the file.
 */
final class RowDistributor {

  private final ImportState state;
  private final List<ImportBatchBuilder> builders = new ArrayList<>();
  private final List<BatchSender> senders = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  RowDistributor(
      Endpoints endpoints,
      String keyspace,
      LineKind kind,
      int connections,
      ImportState state,
      LineListener listener) {
    this.state = state;
    for (int i = 0; i < connections; i++) {
      BatchSender sender =
          new BatchSender(
              new BatchConnection(endpoints, keyspace, i),
              state,
              listener,
              new RepeatWindow(System::nanoTime, System::currentTimeMillis));
      builders.add(new ImportBatchBuilder(kind));
      senders.add(sender);
      threads.add(Thread.ofPlatform().daemon().name("kv-import-" + i).start(sender));
    }
  }

  /**
   * Returns when each line has its answer. If the producer fails, the lines before are still sent.
   *
   * @param producer calls {@link #add} until the state is stopped
   * @param progress says at an early end what is done, and how to go on
   */
  void run(Runnable producer, Supplier<String> progress, PrintStream err) {
    try (var signal = new StopAtSignal(() -> interrupt(progress, err))) {
      try {
        producer.run();
      } finally {
        flush();
        senders.forEach(BatchSender::end);
        awaitAnswers();
      }
      signal.awaitEndIfSignalled();
    } catch (RuntimeException failed) {
      state.fail(failed);
    } finally {
      state.stop();
    }
    state.throwIfFailed(describe(progress));
  }

  /**
   * Each connection has a range of the hashes of the keys, so all lines of a key go over the same
   * one, in order. For a key without a tag that hash also chooses the shard, so a request becomes
   * few entries of logs. The keys of one tag are spread over all connections.
   */
  void add(Row.Pair pair) throws IOException {
    byte[] key = pair.key().bytes();
    int keyHash = Murmur3.hash(key, 0, key.length);
    int connection = HashRange.indexAmongEven(builders.size(), keyHash);
    ImportBatchBuilder builder = builders.get(connection);
    Optional<ImportBatch> full = builder.add(pair, keyHash);
    if (builder.size() == 1) {
      state.checkpoint().begin(pair.line());
    }
    full.ifPresent(senders.get(connection)::offer);
  }

  /** Sends the requests that aren't full yet. */
  void flush() {
    for (int i = 0; i < senders.size(); i++) {
      builders.get(i).take().ifPresent(senders.get(i)::offer);
    }
  }

  private void interrupt(Supplier<String> progress, PrintStream err) {
    err.println("\nending when the requests under way are answered ...");
    state.stop();
    awaitAnswers();
    err.println("interrupted; " + describe(progress));
  }

  private String describe(Supplier<String> progress) {
    return state.waitsFor().map(reason -> "It waited: " + reason + "\n").orElse("")
        + progress.get();
  }

  private void awaitAnswers() {
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts the threads of an import", e);
    }
  }
}
