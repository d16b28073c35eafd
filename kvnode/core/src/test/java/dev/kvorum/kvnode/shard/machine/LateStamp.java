package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import java.util.Optional;

/** Wrong code for a mutant: judges a key's deadline by a stamp that is newer than its row. */
public final class LateStamp {

  private LateStamp() {}

  public static Optional<byte[]> get(Engine engine, byte[] key, StateMachine machine) {
    return engine
        .get(key)
        .filter(row -> !StoredValue.isExpired(StoredValue.deadlineOf(row), machine.stampMillis()));
  }
}
