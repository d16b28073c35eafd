package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.log.PeerTimes;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.peer.RunningTimes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts this node's running time, and writes it to the disk before another node sees it. An old
 * copy of the disk therefore shows less than the others have seen (safety rule 3).
 *
 * <p>The time that is shown to a node advances only while that node admits this one. Otherwise an
 * old copy would pass after it has run alone for as long as it is old.
 */
final class RunningTimeFeature implements NodeFeature {

  /**
   * A shown time lags by up to one step, and a seen time reaches the disk up to two steps later. So
   * a copy is recognized at an age of three steps, even if both nodes have restarted. The property
   * is for tests with real processes.
   */
  private static final StepSize STEP_SECONDS =
      new StepSize(
          "seconds of running time between two writes",
          Integer.getInteger("kvorum.test.runningTimeStepSeconds", 60),
          1);

  private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

  private final NodeServices node;
  private final DiskMembership membership;
  private final DiskFeature disk;
  private final RunningTimes times;
  private final long startNanos;
  private final long secondsAtStart;
  private long nextCheck;
  private volatile boolean isWriting;

  RunningTimeFeature(NodeServices node, DiskMembership membership, DiskFeature disk) {
    this.node = node;
    this.membership = membership;
    this.disk = disk;
    times = node.peers().runningTimes();
    times.saved(membership.peerTimes());
    startNanos = node.clock().nanos();
    nextCheck = startNanos;
    // The last run may have lasted for a step after its last write. If that didn't count, the time
    // of a node that keeps restarting would stand still.
    secondsAtStart =
        membership.peerTimes().values().stream().mapToLong(PeerTimes::shown).max().orElse(0)
            + STEP_SECONDS.get();
  }

  @Override
  public void tick(long now) {
    if (now - nextCheck < 0 || isWriting || !node.map().allows(FeatureLevel.OLDEST)) {
      return;
    }
    nextCheck = now + CHECK_NANOS;
    Map<Long, PeerTimes> next = timesAt(now);
    if (next.entrySet().stream().anyMatch(peer -> isDue(peer.getKey(), peer.getValue()))) {
      isWriting = true;
      disk.write("the running time", () -> save(next));
    }
  }

  private Map<Long, PeerTimes> timesAt(long now) {
    var running =
        new PeerTimes(secondsAtStart + TimeUnit.NANOSECONDS.toSeconds(now - startNanos), 0);
    Map<Long, PeerTimes> next = new HashMap<>(membership.peerTimes());
    ClusterState state = node.map().state().orElseThrow();
    for (NodeInfo other : state.nodes()) {
      if (other.id() != node.self().node()) {
        PeerTimes known = times.with(other.id());
        next.put(other.id(), isAdmittedBy(other.id()) ? known.max(running) : known);
      }
    }
    // After a restart, the map may be older than these times. So only removed nodes are dropped.
    // A given-up node is removed while the map still lists it, and its times are zero by now.
    next.keySet().removeIf(state.removedNodes()::contains);
    return next;
  }

  private boolean isAdmittedBy(long other) {
    return node.dispatcher().reachable().contains(other);
  }

  private boolean isDue(long other, PeerTimes next) {
    PeerTimes saved = membership.peerTimes().getOrDefault(other, PeerTimes.NONE);
    long step = STEP_SECONDS.get();
    return next.shown() - saved.shown() >= step || next.seen() - saved.seen() >= 2 * step;
  }

  private void save(Map<Long, PeerTimes> next) throws IOException {
    membership.savePeerTimes(next);
    times.saved(next);
    isWriting = false;
  }
}
