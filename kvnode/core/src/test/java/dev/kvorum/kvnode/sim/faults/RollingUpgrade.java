package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Begins a run with older versions, and upgrades node by node. Some nodes go back in between. */
public record RollingUpgrade(
    SimContext context, List<SimNode> nodes, Nemesis nemesis, SplittableRandom random) {

  /** To be called before the nodes start. */
  public void begin() {
    List<SimNode> order = new ArrayList<>(nodes);
    Collections.shuffle(order, random);
    long nanos = context.scenario().nanos();
    int oldest = random.nextInt(FeatureLevel.FIRST, FeatureLevel.NEWEST);
    if (oldest == FeatureLevel.FIRST) {
      // Most clients need a higher level, so this upgrade is short.
      schedule(order.getFirst(), oldest, nanos / 4);
      if (order.size() > 1 && random.nextBoolean()) {
        schedule(order.getLast(), oldest + 1, nanos / 2);
      }
    } else {
      order.forEach(node -> schedule(node, oldest, nanos / 2));
    }
  }

  private void schedule(SimNode node, int old, long withinNanos) {
    node.install(old);
    long[] moments = random.longs(3, withinNanos / 4, withinNanos).sorted().toArray();
    context.events().after(moments[0], () -> restart(node, FeatureLevel.NEWEST));
    if (random.nextInt(3) == 0) {
      context.events().after(moments[1], () -> goBack(node, old));
      context.events().after(moments[2], () -> restart(node, FeatureLevel.NEWEST));
    }
  }

  private void goBack(SimNode node, int old) {
    if (context.history().level() <= old && node.mayGoBackTo(old)) {
      context.totals().count("back to level " + old);
      restart(node, old);
    }
  }

  /** A node that is down gets the version at its next start. */
  private void restart(SimNode node, int level) {
    boolean needsRestart = node.runs() && node.level() != level;
    node.install(level);
    if (needsRestart) {
      node.die(node.disk()::kill);
      nemesis.start(node);
    }
  }
}
