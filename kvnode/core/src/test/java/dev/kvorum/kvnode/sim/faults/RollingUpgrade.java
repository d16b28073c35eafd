package dev.kvorum.kvnode.sim.faults;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Begins a run with an older release, and upgrades node by node. Some nodes go back in between. */
public record RollingUpgrade(
    SimContext context, List<SimNode> nodes, Nemesis nemesis, SplittableRandom random) {

  /** To be called before the nodes start. */
  public void begin(ClusterState first) {
    if (first.level() == FeatureLevel.OLDEST) {
      nodes.forEach(this::schedule);
    } else {
      context.totals().count("clusters that began below the floor");
      first.nodes().forEach(member -> scheduleBelowFloor(nodes.get(member.ordinal()), first));
    }
  }

  /**
   * The cluster serves only after the last restart, so all come early. If nodes may be lost, their
   * administrator confirms beforehand that any may be missing.
   */
  private void scheduleBelowFloor(SimNode node, ClusterState first) {
    node.formWithOldRelease(first);
    node.install(random.nextInt(first.level(), FeatureLevel.NEWEST));
    if (context.scenario().mayLoseNodes()) {
      node.upgradeWithout =
          first.nodes().stream().map(NodeInfo::ordinal).collect(Collectors.toSet());
    }
    long moment = random.nextLong(context.scenario().nanos() / 4);
    context.events().after(moment, () -> restart(node, FeatureLevel.NEWEST));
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
