package dev.kvorum.kvnode.admission;

import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.util.List;

/**
 * Finds out how many bytes the touches of a write make each replica write again. A touch is a
 * command of a few bytes, but a value is stored together with its deadline. Any thread.
 */
final class RewrittenValues {

  /** Each read takes time, so the first touches of a transaction stand for all of them. */
  private static final int READS_MAX = 32;

  /** Reads a key from any replica, however stale its value is. */
  interface Reader {
    Outcome.OfRead read(String keyspace, byte[] key, long deadlineNanos);
  }

  private final Reader reader;

  RewrittenValues(Reader reader) {
    this.reader = reader;
  }

  static boolean hasTouch(Command command) {
    return !touches(command).isEmpty();
  }

  /** The size of the touched values now. It may have changed when the write is applied. */
  int bytes(WriteStage.Write write) {
    List<? extends Transaction.Op> touches = touches(write.command());
    int reads = Math.min(touches.size(), READS_MAX);
    long bytes = 0;
    for (int i = 0; i < reads && bytes < Transaction.VALUE_BYTES_MAX; i++) {
      bytes += bytes(reader.read(write.keyspace(), touches.get(i).key(), write.waitUntilNanos()));
    }
    return (int) Math.min(Transaction.VALUE_BYTES_MAX, bytes * touches.size() / reads);
  }

  /** A flood must not pass uncounted because it has made the node too busy to read. */
  private static int bytes(Outcome.OfRead read) {
    if (read instanceof Outcome.Busy) {
      return Transaction.VALUE_BYTES_MAX;
    }
    return read instanceof Outcome.Found found ? found.value().length : 0;
  }

  private static List<? extends Transaction.Op> touches(Command command) {
    return switch (command) {
      case Command.Touch touch -> List.of(touch);
      case Command.Write _, WriteGroup _ -> List.of();
      case Transaction transaction ->
          transaction.operations().stream().filter(Command.Touch.class::isInstance).toList();
    };
  }
}
