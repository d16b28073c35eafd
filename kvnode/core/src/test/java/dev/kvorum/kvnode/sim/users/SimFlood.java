package dev.kvorum.kvnode.sim.users;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The heavy user keeps many requests under way at one node. The requests come in waves, and each
 * wave replaces those that have ended. So requests that take a millisecond meet as well, and the
 * cost of a flood doesn't depend on how quickly the node refuses.
 */
final class SimFlood {

  static final long WAVE_NANOS = 250 * MILLI;

  /** What a scarce share has free at least. */
  private static final int ROOM_BYTES = 128 << 10;

  private final SimContext context;
  private final SimNode node;
  private final SimUser heavy;
  private final Load load;
  private final List<Runnable> repairs = new ArrayList<>();
  private int underWay;
  private boolean hasRefusals;
  private boolean hasEnded;

  SimFlood(SimContext context, SimNode node, SimUser heavy, Load load) {
    this.context = context;
    this.node = node;
    this.heavy = heavy;
    this.load = load;
  }

  /**
   * Makes the load's resource scarce on all nodes, and sends waves until {@link #end}.
   *
   * @param afterWave runs when a wave has been sent
   */
  void begin(List<SimNode> nodes, Runnable afterWave) {
    for (SimNode each : SimNode.thoseUp(nodes)) {
      each.disk().faults().slowLog(load.logMillis * MILLI);
      repairs.add(() -> each.disk().faults().slowLog(0));
      load.scarce.ifPresent(share -> occupy(each, share));
    }
    heavy.putWideRow(node);
    sendWave(afterWave);
  }

  /**
   * Takes most of a share, as other work would. Filling the share with requests would take too
   * long. A shard keeps room in proportion to the records that it has, so that room stays free.
   */
  private void occupy(SimNode each, HeapShare share) {
    HeapAccount account = each.heap.account(share);
    long kept = ROOM_BYTES + (share == HeapShare.IDEMPOTENCY ? account.usedBytes() / 2 : 0);
    long bytes = Math.max(0, account.freeBytes() - kept);
    account.add(bytes);
    repairs.add(() -> account.release(bytes));
  }

  private void sendWave(Runnable afterWave) {
    if (hasEnded) {
      return;
    }
    for (int missing = load.requests - underWay; missing > 0; missing--) {
      underWay++;
      heavy.send(
          node,
          load,
          failure -> {
            underWay--;
            hasRefusals |= failure.filter(why -> !why.equals("Unknown")).isPresent();
          });
    }
    afterWave.run();
    context.events().after(WAVE_NANOS, () -> sendWave(afterWave));
  }

  void end() {
    hasEnded = true;
    repairs.forEach(Runnable::run);
  }

  boolean hasRequestsUnderWay() {
    return underWay > 0;
  }

  boolean hasRefusals() {
    return hasRefusals;
  }
}
