package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.clients.LockClient;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Lets entries be applied while a request reads, and between the search for a slice and its use.
 */
record SlowReads(SimNode node, Scenario scenario, SplittableRandom random)
    implements SimEngine.ReadDelays {

  static final String TRANSFER_THREAD = "transfers";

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

  @Override
  public void afterView() {
    if (Thread.currentThread().getName().equals(TRANSFER_THREAD) && random.nextInt(4) == 0) {
      node.clock().sleepNanos(this, random.nextLong(50 * MILLI));
    }
  }

  private boolean isSlow() {
    return scenario.has(Feature.SLOW_READS) && Thread.currentThread().isVirtual();
  }
}
