package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.LockClient;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Lets entries be applied while a request reads. */
record SlowReads(SimNode node, Scenario scenario, SplittableRandom random)
    implements SimEngine.ReadDelays {

  @Override
  public void beforeRead() {
    if (isSlow()) {
      node.clock().parkNanos(this, node.shortly());
    }
  }

  /** The row of a lock may be renewed meanwhile, and its old deadline may pass. */
  @Override
  public void afterRead(byte[] key) {
    if (isSlow() && LockClient.isLock(Arrays.copyOfRange(key, 1, key.length))) {
      node.clock().parkNanos(this, random.nextLong(3_000 * MILLI));
    }
  }

  private boolean isSlow() {
    return scenario.has(Feature.SLOW_READS) && Thread.currentThread().isVirtual();
  }
}
