package dev.kvorum.kvnode.shard.machine.register;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.shard.machine.Footprint;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;

/** The footprint of a {@link RegisterMachine}. There the deletion of a missing key adds a row. */
record RegisterFootprint(Engine engine) implements Footprint {
  @Override
  public long addedRowBytes(byte[] command) {
    return switch (RegisterCommand.decode(command)) {
      case RegisterCommand.Write write -> write.rows().stream().mapToLong(this::growth).sum();
      // Deletions are forgotten only after all replicas have copied them.
      case RegisterCommand.Copy copy ->
          copy.rows().stream().filter(row -> !row.isDeletion()).mapToLong(this::growth).sum();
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

  private long growth(RegisterPage.Row row) {
    int valueBytes = row.value().encode().length;
    return engine
        .get(EngineKeys.data(row.key()))
        .map(stored -> Math.max(0, valueBytes - stored.length))
        .orElse(ROW_BYTES + row.key().length + valueBytes);
  }
}
