package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;

/**
 * Copies of disks that are only seconds old. Peers can't tell their age, so each meets a healed
 * cluster without other faults.
 */
record RecentCopies(ReturnCluster cluster, Traffic traffic) {

  /** Within this time a node repeats a ping that the last fault has lost. */
  private static final long LOST_PING_MILLIS = 2_500;

  /** A leader's message may prove that the disk is old. The node must not crash at that. */
  void putBack() {
    SimNode node = cluster.anyOf(cluster.nodes);
    DiskImage image = takeImage(node);
    cluster.note("returns: recent disk", List.of(node));
    traffic.diskIsLost();
    cluster.putBack(node, image);
    cluster.pass(1_500);
    traffic.stop();
    if (OldDisk.isMarkedAsOld(node)) {
      cluster.note("recent disks that were proved old", List.of(node));
    }
    cluster.replaceDisk(node);
  }

  /** The original answers all the time, so it must keep its place. */
  void bootClone() {
    KnownLimit.ORIGINAL_UNHEARD.excuse(cluster.context);
    cluster.pass(LOST_PING_MILLIS);
    SimNode original = cluster.anyOf(cluster.nodes);
    DiskImage image = takeImage(original);
    cluster.note("returns: recent clone", List.of(original));
    SimNode clone = cluster.bootClone(image);
    cluster.pass(cluster.random.nextLong(2_000));
    traffic.writeAt(clone);
    traffic.readAt(clone);
    cluster.pass(500);
    traffic.stop();
    cluster.removeClone(clone);
  }

  private DiskImage takeImage(SimNode node) {
    KnownLimit.RECENT_COPY.excuse(cluster.context);
    traffic.beginWithRaft();
    cluster.pass(cluster.random.nextLong(500));
    DiskImage image = node.image();
    cluster.pass(cluster.random.nextLong(1_000));
    return image;
  }
}
