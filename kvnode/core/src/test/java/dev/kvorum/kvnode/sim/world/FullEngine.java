package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.engine.DelegatingEngine;
import dev.kvorum.kvnode.engine.Engine;

/**
 * An engine that has no room now and then, for a few calls in a row. In a real engine that depends
 * on a thread and a disk, which no seed repeats. So this class hides the engine's own answer, and
 * its writes wait instead.
 */
final class FullEngine extends DelegatingEngine {

  private static final int ROW = 8;
  private static final int ROWS = 6;

  private int asked;

  FullEngine(Engine engine) {
    super(engine);
  }

  @Override
  public boolean hasRoom() {
    return asked++ / ROW % ROWS != 0;
  }
}
