package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Cursor;
import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.View;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.meta.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state and the keys of a shard at one index of its log, for a backup. It pins files or memory
 * of the engine until it is closed. One thread at a time uses it.
 */
public final class ShardView implements AutoCloseable {

  private final View view;
  private final ShardState state;
  private final Counters counters;
  private final long index;

  private ShardView(View view, ShardState state) {
    this.view = view;
    this.state = state;
    counters = Counters.decode(view.get(EngineKeys.COUNTERS));
    index = view.appliedIndex();
  }

  /** Empty for a replica that has no state yet. */
  public static Optional<ShardView> of(Engine engine) {
    View view = engine.view();
    Optional<ShardState> state = view.get(EngineKeys.SHARD).map(ShardState::decode);
    if (state.isEmpty()) {
      view.close();
    }
    return state.map(found -> new ShardView(view, found));
  }

  public ShardState state() {
    return state;
  }

  public Counters counters() {
    return counters;
  }

  public long index() {
    return index;
  }

  /**
   * The keys to read.
   *
   * @param hashes a part of the shard's range, or all of it
   * @param wallAheadMillis how far the wall clock is ahead of the shard's time
   */
  public record Selection(HashRange hashes, long wallAheadMillis) {}

  /**
   * @param next the key at which the next rows begin; empty after the last
   */
  public record Rows(List<BackupRow> rows, Optional<byte[]> next) {}

  /**
   * Reads rows in key order, without those that have expired. A loading shard shows all rows as
   * they were loaded.
   *
   * @param bytesMax how much to read, with the keys that are left out; a larger row comes alone
   */
  public Rows read(Selection selection, byte[] from, int bytesMax) {
    List<BackupRow> rows = new ArrayList<>();
    long bytes = 0;
    try (Cursor pairs =
        view.scan(EngineKeys.data(new KeyRange(from, new byte[0])), Direction.FORWARD)) {
      while (pairs.hasNext()) {
        KeyValue pair = pairs.next();
        byte[] key = EngineKeys.userKeyOf(pair.key());
        int size = pair.key().length + pair.value().length;
        if (bytes > 0 && bytes + size > bytesMax) {
          return new Rows(rows, Optional.of(key));
        }
        bytes += size;
        if (selection.hashes().contains(PartitionKey.hash(key))) {
          row(key, StoredValue.decode(pair.value()), selection).ifPresent(rows::add);
        }
      }
    }
    return new Rows(rows, Optional.empty());
  }

  private Optional<BackupRow> row(byte[] key, StoredValue stored, Selection selection) {
    long deadline = stored.deadlineMillis();
    if (deadline == StoredValue.NEVER || state.settings().loading()) {
      return Optional.of(new BackupRow(key, stored.value(), stored.version(), deadline));
    }
    return StoredValue.isExpired(deadline, counters.stampMillis())
        ? Optional.empty()
        : Optional.of(
            new BackupRow(
                key, stored.value(), stored.version(), deadline + selection.wallAheadMillis()));
  }

  @Override
  public void close() {
    view.close();
  }
}
