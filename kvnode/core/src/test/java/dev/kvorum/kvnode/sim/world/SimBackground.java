package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.Scenario;
import java.util.SplittableRandom;

/**
 * The background threads of a node. Their work takes time in proportion to its bytes, so a small
 * shard behaves like one of any size: {@link SimFaults#pretendSize}.
 */
record SimBackground(SimNode node, Scenario scenario, SplittableRandom random) {

  /** A slice is counted as full, although it may be far larger than any shard here. */
  private static final long STEP_BYTES_MAX = 4 << 10;

  /**
   * @param afterwards runs after each task
   */
  BackgroundQueues queues(Runnable afterwards) {
    var transfers =
        new SimThread(node, () -> node.shortly() + faults().backgroundNanos() / 16, afterwards);
    if (scenario.has(Feature.LATE_SLICES)) {
      transfers.letTasksWait(SlowReads.TRANSFER_THREAD);
    }
    return new BackgroundQueues(
        new SimThread(node, this::taskNanos, afterwards),
        new SimThread(node, () -> taskNanos() + snapshotNanos(), afterwards),
        transfers,
        (bytes, _) -> transfers.rest(nanosFor(Math.min(bytes, STEP_BYTES_MAX))));
  }

  private long taskNanos() {
    boolean isSlow = random.nextInt(10) == 0 && !faults().hasPromptBackground();
    return random.nextLong(isSlow ? 500 * MILLI : 10 * MILLI) + faults().backgroundNanos();
  }

  private long snapshotNanos() {
    long bytes = receivedBytes();
    return bytes == 0 ? 0 : nanosFor(bytes) + faults().snapshotNanos();
  }

  /** What the checks and restores of snapshots have to read. */
  private long receivedBytes() {
    return faults().nanosPerByte() == 0
        ? 0
        : node.disk().list("snapshots").stream()
            .mapToLong(name -> node.disk().bytes("snapshots/" + name).length)
            .max()
            .orElse(0);
  }

  private long nanosFor(long bytes) {
    return bytes * faults().nanosPerByte();
  }

  private SimFaults faults() {
    return node.disk().faults();
  }
}
