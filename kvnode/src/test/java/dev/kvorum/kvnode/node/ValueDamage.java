package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotDamage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Flips one bit of a value in the data directory of a stopped node, unnoticed by any checksum. */
public final class ValueDamage {
  private static final long CACHE_BYTES = 8 << 20;

  private ValueDamage() {}

  public static void flip(Path data, EngineKind kind, long replica, String key) throws IOException {
    if (kind == EngineKind.MEMORY) {
      try (var directory = DataDirectory.open(data)) {
        SnapshotDamage.change(directory.disk(), replica, engine -> flip(engine, key));
      }
      return;
    }
    try (var engines = new Engines(data, CACHE_BYTES, CACHE_BYTES, new NodeThreads());
        Engine engine = engines.open(kind, replica)) {
      flip(engine, key);
    }
  }

  private static void flip(Engine engine, String key) {
    byte[] row = EngineKeys.data(key.getBytes(StandardCharsets.UTF_8));
    byte[] stored = engine.get(row).orElseThrow().clone();
    stored[stored.length - 1] ^= 1;
    engine.apply(new Batch(engine.appliedIndex()).put(row, stored));
    engine.flush();
  }
}
