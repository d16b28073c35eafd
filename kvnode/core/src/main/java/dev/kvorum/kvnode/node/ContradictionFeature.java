package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.replica.context.Contradictions;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Acts on the proofs that a disk has gone back (safety rule 3b). If it is this node's disk, the
 * node withdraws for good. If the replicas of a shard contradict each other, the node notes that on
 * its disk and tells the others, so that all replicas of the shard stop and keep their files.
 */
final class ContradictionFeature implements NodeFeature {

  private static final System.Logger LOG = System.getLogger(ContradictionFeature.class.getName());
  private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

  private final NodeServices node;
  private final DiskMembership membership;
  private final DiskFeature disk;
  private final Contradictions contradictions;
  private final Set<Long> notedForks = new HashSet<>();
  private Set<Long> knownForks = Set.of();
  private boolean hasWithdrawn;
  private long nextCheck;

  ContradictionFeature(
      NodeServices node, DiskMembership membership, DiskFeature disk, Contradictions contradictions)
      throws IOException {
    this.node = node;
    this.membership = membership;
    this.disk = disk;
    this.contradictions = contradictions;
    nextCheck = node.clock().nanos();
    for (long shard : membership.forkedShards()) {
      contradictions.forked(shard, "an earlier run of this node has found that");
    }
  }

  @Override
  public void tick(long now) {
    if (!hasWithdrawn) {
      contradictions.lostWrites().ifPresent(this::withdraw);
    }
    if (now - nextCheck >= 0) {
      nextCheck = now + CHECK_NANOS;
      contradictions.forks().forEach(this::noteFork);
      node.map().state().ifPresent(this::endForksOfFormerReplicas);
      node.map().state().ifPresent(this::followReportedForks);
    }
  }

  /** The shards for this node's health. */
  List<Long> reportedForks() {
    return List.copyOf(contradictions.forks().keySet());
  }

  private void withdraw(String because) {
    hasWithdrawn = true;
    node.peers().withdraw();
    node.platform().termination().lostWrites(because);
  }

  private void noteFork(long shard, String because) {
    if (notedForks.add(shard)) {
      LOG.log(
          Level.ERROR,
          "the replicas of shard %d contradict each other, because a node has started from an old copy of its disk: %s. This replica stops serving and keeps its files. Salvage the disks as docs/operate/disk-copies.md says"
              .formatted(shard, because));
      disk.write("the fork of shard " + shard, () -> membership.markForked(shard));
    }
  }

  /** Otherwise a node whose replica was replaced stops the sound ones whenever it runs. */
  private void endForksOfFormerReplicas(ClusterState state) {
    for (long shard : contradictions.forks().keySet()) {
      if (state.shard(shard).flatMap(found -> found.placeOn(node.self().node())).isEmpty()
          && node.local().replicaOfShard(shard).isEmpty()
          && notedForks.remove(shard)) {
        contradictions.endFork(shard);
        disk.write("the end of the fork of shard " + shard, () -> membership.unmarkForked(shard));
      }
    }
  }

  private void followReportedForks(ClusterState state) {
    Set<Long> reported =
        node.local().health().byNode().values().stream()
            .flatMap(health -> health.forked().stream())
            .collect(Collectors.toSet());
    if (!reported.equals(knownForks)) {
      knownForks = reported;
      contradictions.setForksElsewhere(reported);
      // A quiescent group would not notice that it no longer hears anything.
      reported.stream()
          .flatMap(shard -> node.local().replicaOfShard(shard).stream())
          .forEach(replica -> state.nodes().forEach(other -> replica.disconnected(other.id())));
    }
  }
}
