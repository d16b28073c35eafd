package dev.kvorum.kvnode.sim.returns;

import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;

/**
 * A second machine boots from an old image of a node. The peers can tell its age, so it must do no
 * harm even if the original doesn't answer.
 */
final class OldClone implements Return {

  private final ReturnCluster cluster;
  private final Traffic traffic;
  private final SimNode original;
  private Optional<DiskImage> image = Optional.empty();
  private Optional<SimNode> clone = Optional.empty();

  OldClone(ReturnCluster cluster, Traffic traffic) {
    this.cluster = cluster;
    this.traffic = traffic;
    original = cluster.anyOf(cluster.nodes);
  }

  @Override
  public List<Runnable> preparation() {
    return List.of(() -> image = Optional.of(original.image()));
  }

  @Override
  public List<Runnable> departure(long returnAt) {
    return List.of();
  }

  @Override
  public List<Runnable> comeback() {
    return List.of(
        () -> {
          cluster.note("returns: old clone", List.of(original));
          clone = image.map(cluster::bootClone);
        },
        () -> clone.ifPresent(traffic::writeAt),
        () -> clone.ifPresent(traffic::readAt));
  }

  @Override
  public void repair() {
    clone.ifPresent(cluster::removeClone);
  }
}
