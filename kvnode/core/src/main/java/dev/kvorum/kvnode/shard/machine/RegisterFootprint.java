package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;

/** The footprint of a {@link RegisterMachine}. There the deletion of a missing key adds a row. */
record RegisterFootprint(Engine engine) implements Footprint {
  @Override
  public long addedRowBytes(byte[] command) {
    return switch (RegisterCommand.decode(command)) {
      case RegisterCommand.Write write -> growth(write.key(), write.value());
      // Deletions are forgotten only after all replicas have copied them.
      case RegisterCommand.Copy copy ->
          copy.value().value().isEmpty() ? 0 : growth(copy.key(), copy.value());
      case RegisterCommand.Load load ->
          load.rows().stream().mapToLong(row -> growth(row.key(), row.value())).sum();
      case RegisterCommand.Enter _,
          RegisterCommand.Compared _,
          RegisterCommand.Forget _,
          RegisterCommand.Followed _ ->
          0;
    };
  }

  @Override
  public boolean isLeaderless() {
    return true;
  }

  private long growth(byte[] key, RegisterValue value) {
    int valueBytes = value.encode().length;
    return engine
        .get(EngineKeys.data(key))
        .map(stored -> Math.max(0, valueBytes - stored.length))
        .orElse(ROW_BYTES + key.length + valueBytes);
  }
}
