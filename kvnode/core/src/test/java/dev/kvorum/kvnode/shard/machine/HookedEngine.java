package dev.kvorum.kvnode.shard.machine;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import java.util.Optional;

/**
 * An engine that runs a test's hook in its reads and writes, usually to let time pass, and can
 * report that it has no room.
 */
public final class HookedEngine extends DelegatingEngine {

  public Runnable afterGet = () -> {};
  public Runnable afterApply = () -> {};
  public boolean hasRoom = true;

  public HookedEngine(Engine engine) {
    super(engine);
  }

  @Override
  public boolean hasRoom() {
    return hasRoom && super.hasRoom();
  }

  @Override
  public void apply(Batch batch) {
    if (!hasRoom) {
      throw new AssertionError("an apply that would have to wait");
    }
    super.apply(batch);
    afterApply.run();
  }

  @Override
  public Optional<byte[]> get(byte[] key) {
    Optional<byte[]> found = super.get(key);
    afterGet.run();
    return found;
  }
}
