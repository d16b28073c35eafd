package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;

/** A node starts from an image of its disk, after all peers have seen it run for much longer. */
final class OldDisk implements Return {

  private final ReturnCluster cluster;
  private final Traffic traffic;
  private final SimNode node;
  private final boolean isPutBackEarly;
  private Optional<DiskImage> image = Optional.empty();

  OldDisk(ReturnCluster cluster, Traffic traffic) {
    this.cluster = cluster;
    this.traffic = traffic;
    node = cluster.anyOf(cluster.nodes);
    isPutBackEarly = cluster.random.nextInt(4) == 0;
  }

  @Override
  public List<Runnable> preparation() {
    return List.of(() -> image = Optional.of(node.image()));
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    return isPutBackEarly ? steps() : List.of();
  }

  @Override
  public List<Runnable> comeback() {
    return isPutBackEarly ? List.of() : steps();
  }

  private List<Runnable> steps() {
    return List.of(
        () -> {
          cluster.note("returns: old disk", List.of(node));
          traffic.avoid(node, KnownLimit.OLD_DISK_ALONE);
          traffic.diskIsLost();
          cluster.putBack(node, image.orElseThrow());
        },
        () -> traffic.writeAt(node),
        () -> traffic.readAt(node));
  }

  @Override
  public void repair() {
    cluster.await("an old disk is recognised", () -> isMarkedAsOld(node));
    cluster.replaceDisk(node);
  }

  static boolean isMarkedAsOld(SimNode node) {
    return node.disk().exists("outdated");
  }
}
