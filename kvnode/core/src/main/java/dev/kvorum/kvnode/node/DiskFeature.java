package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.meta.ClusterState;

/** Keeps the cluster's map and its feature level on the disk. */
final class DiskFeature implements NodeFeature {

  private final NodeServices node;
  private final DiskMembership membership;
  private final DeferredWrites deferredWrites;

  DiskFeature(NodeServices node, DiskMembership membership) {
    this.node = node;
    this.membership = membership;
    deferredWrites =
        new DeferredWrites(node.log().wal(), node.platform().background(), node.clock().nanos());
  }

  @Override
  public void tick(long now) {
    deferredWrites.tick(now);
  }

  void saveMapsFromNowOn() {
    node.map().addListener(_ -> node.platform().background().execute(this::saveMap));
    node.platform().background().execute(this::saveMap); // the map may have changed meanwhile
  }

  /** Writes a small file in the background, as soon as the disk has room for it. */
  void write(String what, DeferredWrites.Write write) {
    node.platform().background().execute(() -> deferredWrites.write(what, write));
  }

  /** The cluster has raised its feature level while this node was away. */
  void followLevel(ClusterState state) {
    if (state.level() > membership.level()) {
      prepareLevel(state.level(), () -> {}, () -> {});
    }
  }

  /** The disk comes first: an older version must not open it once new formats may arrive. */
  void prepareLevel(int level, Runnable then, Runnable ifNoRoom) {
    DeferredWrites.Write write =
        () -> {
          membership.raiseLevel(level);
          enforceLevel(membership.level()); // a late request must not lower it
          then.run();
        };
    node.platform()
        .background()
        .execute(
            () -> {
              if (!deferredWrites.write("feature level " + level, write)) {
                ifNoRoom.run();
              }
            });
  }

  boolean isFoundedByThisBuild() {
    return membership.isFoundedByThisBuild();
  }

  void recordBuildOfPeer(int level) {
    if (membership.isFoundedByThisBuild()) {
      write("the version of another node", () -> membership.recordBuildOfPeer(level));
    }
  }

  void enforceLevel(int level) {
    node.peers().requireLevel(level);
    node.map().setEnforcedLevel(level);
  }

  /** A fenced node keeps its old map, by which a salvage finds the lost shard. */
  private void saveMap() {
    deferredWrites.write(
        "the cluster's map",
        () -> {
          ClusterState state = node.map().state().orElseThrow();
          if (!state.isFencedNode(node.self().node())) {
            membership.saveClusterState(state);
            node.map().saved(state);
          }
        });
  }
}
