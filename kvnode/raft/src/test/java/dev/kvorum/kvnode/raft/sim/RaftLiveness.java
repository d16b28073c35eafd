package dev.kvorum.kvnode.raft.sim;

import static dev.kvorum.kvnode.raft.sim.RaftCluster.MILLI;

import dev.kvorum.kvnode.raft.RaftCore;
import java.util.HashMap;
import java.util.Map;

/**
 * Simulates the liveness pulses between nodes, which carry a counter of restarts. A quiescent core
 * is told of a node that is silent, every core of one that has restarted.
 */
final class RaftLiveness {

  private static final long EVERY = 100 * MILLI;
  private static final long SILENCE = 450 * MILLI;

  private record Heard(long at, int life) {}

  private final RaftNode node;
  private final Map<Long, Heard> heard = new HashMap<>();

  RaftLiveness(RaftNode node) {
    this.node = node;
  }

  void begin() {
    heard.clear();
    beat();
  }

  void hear(long peer, int life) {
    Heard before = heard.put(peer, new Heard(node.clock(), life));
    if (before != null && before.life() < life) {
      node.call(core -> RaftFaults.disconnected(node, core, peer));
    }
  }

  /** As on a real node, its own stall is not the silence of the others. */
  void stalled(long nanos) {
    heard.replaceAll((_, last) -> new Heard(last.at() + nanos, last.life()));
  }

  private void beat() {
    node.cluster.nodes.values().stream()
        .filter(other -> other != node)
        .forEach(other -> node.cluster.network.pulse(node, other));
    heard.entrySet().removeIf(peer -> isSilent(peer.getKey(), peer.getValue()));
    node.later(EVERY, this::beat);
  }

  private boolean isSilent(long peer, Heard last) {
    boolean silent = node.clock() - last.at() >= SILENCE;
    if (silent) {
      node.call(core -> fallSilent(core, peer));
    }
    return silent;
  }

  private void fallSilent(RaftCore core, long peer) {
    if (core.isQuiescent()) {
      RaftFaults.disconnected(node, core, peer);
    }
  }
}
