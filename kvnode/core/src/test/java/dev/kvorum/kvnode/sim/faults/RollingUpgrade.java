package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Begins a run with the release before, and upgrades node by node. Some nodes go back in between.
 */
public record RollingUpgrade(
    SimContext context, List<SimNode> nodes, Nemesis nemesis, SplittableRandom random) {

  /** To be called before the nodes start. */
  public void begin() {
    nodes.forEach(this::schedule);
  }

  private void schedule(SimNode node) {
    node.install(FeatureLevel.OLDEST);
    long withinNanos = context.scenario().nanos() / 2;
    long[] moments = random.longs(3, withinNanos / 4, withinNanos).sorted().toArray();
    context.events().after(moments[0], () -> restart(node, FeatureLevel.NEWEST));
    if (random.nextInt(3) == 0) {
      context.events().after(moments[1], () -> goBack(node));
      context.events().after(moments[2], () -> restart(node, FeatureLevel.NEWEST));
    }
  }

  private void goBack(SimNode node) {
    if (context.history().level() == FeatureLevel.OLDEST && node.mayGoBackTo(FeatureLevel.OLDEST)) {
      context.totals().count("nodes that went back");
      restart(node, FeatureLevel.OLDEST);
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
