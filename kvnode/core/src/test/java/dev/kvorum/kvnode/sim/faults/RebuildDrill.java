package dev.kvorum.kvnode.sim.faults;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Ends a run: one node of the healed cluster loses its disk, and its replicas take from seconds to
 * hours to install. Meanwhile their leaders change. No sound voter may be given up, and no snapshot
 * may begin again.
 */
public final class RebuildDrill {

  /** Each doubling of an installation's second is half as likely. The last takes over two hours. */
  private static final int DOUBLINGS_MAX = 13;

  /** A snapshot that is younger may begin again: its receiver has yet to tell the members. */
  private static final long NOTICE_NANOS = 60 * MILLI;

  /** Beside the installations. */
  private static final long TIMEOUT_NANOS = 180 * SECOND;

  private final SimContext context;
  private final List<SimNode> nodes;
  private final Nemesis nemesis;
  private final SplittableRandom random;

  /** When each replica was first seen with a snapshot. */
  private final Map<Long, Long> seenAt = new HashMap<>();

  /** The snapshots of which all members have heard, by replica. */
  private final Map<Long, CopyProgress> begun = new HashMap<>();

  private final Set<Long> ledByAnother = new HashSet<>();

  public RebuildDrill(
      SimContext context, List<SimNode> nodes, Nemesis nemesis, SplittableRandom random) {
    this.context = context;
    this.nodes = nodes;
    this.nemesis = nemesis;
    this.random = random;
  }

  public void run() {
    SimNode victim = nodes.get(random.nextInt(nodes.size()));
    ClusterState before = map();
    long lost = victim.id();
    List<ShardDescriptor> shards =
        before.shards().stream().filter(shard -> shard.placeOn(lost).isPresent()).toList();
    if (!isAtRest(before) || shards.stream().anyMatch(shard -> shard.voters().size() < 3)) {
      return;
    }
    long installNanos =
        SECOND << Math.min(Long.numberOfTrailingZeros(random.nextLong()), DOUBLINGS_MAX);
    victim.wipe();
    victim.disk().faults().slowSnapshots(installNanos / 2);
    nemesis.letJoin(victim, SECOND);
    long deadline = context.now() + TIMEOUT_NANOS + 2 * installNanos * before.shards().size();
    while (!map().removedNodes().contains(lost)) {
      SimFailure.check(
          context.now() < deadline,
          "a node that has lost its disk is replaced",
          nodes.stream()
              .flatMap(node -> node.clusterView().stream())
              .map(ObservedCluster::waiting)
              .toList(),
          map().operations());
      context.events().runUntil(context.now() + 20 * MILLI);
      shards.forEach(shard -> checkSoundVoters(shard, lost));
      victim.local().stream().flatMap(local -> local.replicas().stream()).forEach(this::follow);
    }
    context.totals().count("disks replaced in the end");
  }

  private boolean isAtRest(ClusterState map) {
    return map.operations().isEmpty()
        && map.nodes().size() == nodes.size()
        && map.nodes().stream().allMatch(node -> node.state().isUsable())
        && nodes.stream()
            .allMatch(node -> node.state() == SimNode.State.UP && map.node(node.id()).isPresent());
  }

  private void checkSoundVoters(ShardDescriptor before, long lost) {
    map()
        .shard(before.id())
        .filter(now -> now.votingNodes().contains(lost))
        .ifPresent(
            now ->
                SimFailure.check(
                    now.votingNodes().containsAll(before.votingNodes()),
                    "no sound voter is given up beside a lost one (safety rule 15)",
                    before,
                    now));
  }

  private void follow(RaftReplica replica) {
    Optional<CopyProgress> now = replica.snapshotProgress();
    if (now.isEmpty()) {
      return;
    }
    CopyProgress last = begun.get(replica.id());
    SimFailure.check(
        last == null || !isBefore(now.get(), last),
        "a change of leader costs no snapshot (safety rule 14)",
        last + " and then " + now.get());
    boolean hasBegun =
        now.get().kind() == CopyProgress.Kind.INSTALLATION
            || now.get().bytes().doneBytes() > 2L * context.scenario().limits().chunkBytes();
    if (hasBegun
        && context.now() - seenAt.computeIfAbsent(replica.id(), _ -> context.now())
            >= NOTICE_NANOS) {
      begun.put(replica.id(), now.get());
      if (random.nextInt(4) == 0 && ledByAnother.add(replica.id())) {
        changeLeader(replica.shard());
      }
    }
  }

  private static boolean isBefore(CopyProgress one, CopyProgress other) {
    return one.kind() == CopyProgress.Kind.SNAPSHOT
        && (other.kind() == CopyProgress.Kind.INSTALLATION
            || one.bytes().doneBytes() < other.bytes().doneBytes());
  }

  private void changeLeader(long shard) {
    nodes.stream()
        .flatMap(node -> node.replica(shard).stream())
        .filter(RaftReplica::leads)
        .forEach(leader -> leader.transferLeadership(OptionalLong.empty()));
  }

  private ClusterState map() {
    return ConvergenceChecker.newestMap(nodes);
  }
}
