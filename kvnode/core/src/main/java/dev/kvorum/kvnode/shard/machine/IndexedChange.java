package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.Optional;

/** A row of the change index with what its key in the engine says. */
public record IndexedChange(long version, int hash, ChangedRow row) {

  public static IndexedChange decode(KeyValue row) {
    return new IndexedChange(
        EngineKeys.versionOfChange(row.key()),
        EngineKeys.hashOfChange(row.key()),
        ChangedRow.decode(row.value()));
  }

  /** The version that its write has answered. */
  long etag() {
    return switch (row.change()) {
      case ChangedRow.Put put -> put.reserved().orElse(version);
      case ChangedRow.Removal removal -> removal.reserved().orElse(version);
      case ChangedRow.Renewal _ -> version;
    };
  }

  /** Whether the key is as this change has left it. That holds for its last change at least. */
  public boolean isCurrent(Optional<byte[]> stored) {
    return switch (row.change()) {
      case ChangedRow.Put _ -> stored.isPresent() && StoredValue.versionOf(stored.get()) == etag();
      case ChangedRow.Removal _ -> stored.isEmpty();
      case ChangedRow.Renewal(long deadline) ->
          stored.isPresent() && StoredValue.deadlineOf(stored.get()) == deadline;
    };
  }
}
