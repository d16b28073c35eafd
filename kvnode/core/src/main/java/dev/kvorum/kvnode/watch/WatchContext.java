package dev.kvorum.kvnode.watch;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * What the watches of a node work with.
 *
 * @param threads runs each task on a thread of its own
 */
public record WatchContext(
    KeyValueStore store,
    Executor threads,
    Clock clock,
    Function<WatchedChanges, Format> formats,
    Limits limits) {

  /** Encodes a change for clients, the same way each time. Any thread. */
  public interface Format {
    void write(KeyChange change, OutputStream out) throws IOException;
  }

  /**
   * @param rowsMax changes that are read at once
   * @param queuedBytesMax of shared pages that wait for one client; beyond it the watch reads for
   *     itself
   */
  public record Limits(int rowsMax, long queuedBytesMax) {
    public static Limits of(HeapAccount account) {
      return new Limits(256, account.limitBytes() / 8);
    }
  }
}
