package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.Batch;
import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;
import java.util.function.BooleanSupplier;

/**
 * Reports that each change leaves garbage behind until the engine is compacted. A real engine's
 * figures depend on its threads, which no seed repeats.
 */
final class EngineWithGarbage extends DelegatingEngine {

  private static final int BYTES_PER_CHANGE = 16;
  private static final int SKIPPED_VERSIONS_PER_CHANGE = 500;

  private long changes;

  EngineWithGarbage(Engine engine) {
    super(engine);
  }

  @Override
  public void apply(Batch batch) {
    super.apply(batch);
    changes += batch.changes().size();
  }

  @Override
  public void compact(BooleanSupplier isCancelled) {
    super.compact(isCancelled);
    if (!isCancelled.getAsBoolean()) {
      changes = 0;
    }
  }

  @Override
  public long allocatedBytes() {
    return liveBytes() + changes * BYTES_PER_CHANGE;
  }

  @Override
  public long skippedVersions() {
    return changes * SKIPPED_VERSIONS_PER_CHANGE;
  }
}
