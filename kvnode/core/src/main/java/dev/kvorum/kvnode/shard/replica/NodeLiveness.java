package dev.kvorum.kvnode.shard.replica;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Detects dead nodes for quiescent replicas, whose leaders send no heartbeats. Sends a pulse to
 * each other node a few times per election timeout, and reports a node that has been silent for so
 * long that its leaders may be dead (safety rule 6).
 *
 * <p>A pulse never counts for a shard, not for a lease, a read or a quorum check: its sender may
 * have voted for another leader meanwhile. Used on the replica thread, except {@link #heard},
 * {@link #isSilent} and {@link #silentSinceNanos}.
 */
public final class NodeLiveness {

  private final long self;
  private final ClusterMap map;
  private final EventLog events;
  private final long everyNanos;
  private final long silenceNanos;

  /** Nodes heard from since the last tick. */
  private final Set<Long> heard = ConcurrentHashMap.newKeySet();

  /** In {@link #unpausedNanos}, when each node was last heard; not those reported as silent. */
  private final Map<Long, Long> heardAt = new HashMap<>();

  private final Map<Long, Long> silentSinceNanos = new ConcurrentHashMap<>();

  private long nextPulse;
  private long lastTick;

  /**
   * The time that this node has run. It receives nothing during a pause, so of that only the
   * interval of the pulses counts as silence. The silence before a pause still counts: otherwise a
   * node that pauses twice a second never notices a dead leader.
   */
  private long unpausedNanos;

  public NodeLiveness(
      long self, ClusterMap map, EventLog events, RaftOptions timing, long nowNanos) {
    this.self = self;
    this.map = map;
    this.events = events;
    everyNanos = 2 * timing.heartbeatNanos();
    silenceNanos = (timing.electionMinNanos() + timing.electionMaxNanos()) / 2;
    nextPulse = nowNanos;
    lastTick = nowNanos;
  }

  /** A message from a node has arrived. Thread-safe. */
  public void heard(long node) {
    if (!heard.contains(node)) {
      heard.add(node);
    }
  }

  /** Whether a member was heard before, and has fallen silent since. Thread-safe. */
  public boolean isSilent(long node) {
    return !silentSinceNanos.isEmpty() && silentSinceNanos.containsKey(node);
  }

  /** Whether a node has been heard lately. */
  public boolean isHeard(long node) {
    return heardAt.containsKey(node);
  }

  /** When each silent member was last heard; without those that never were. Thread-safe. */
  public Map<Long, Long> silentSinceNanos() {
    return Map.copyOf(silentSinceNanos);
  }

  /**
   * @param silent called with each node that has fallen silent, once until it is heard from again
   */
  @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // a concurrent set allows it
  public void tick(long nowNanos, Peers peers, LongConsumer silent) {
    unpausedNanos += Math.min(nowNanos - lastTick, everyNanos);
    lastTick = nowNanos;
    for (long node : heard) {
      heard.remove(node);
      heardAt.put(node, unpausedNanos);
      Long since = silentSinceNanos.remove(node);
      if (since != null) {
        events.nodeBack(node, nowNanos - since);
      }
    }
    if (nowNanos - nextPulse >= 0) {
      nextPulse = nowNanos + everyNanos;
      map.state().map(ClusterState::nodes).orElse(List.of()).stream()
          .filter(node -> node.id() != self)
          .forEach(node -> peers.pulse(node.id()));
      silentSinceNanos.keySet().removeIf(node -> !isMember(node));
      tellSilent(silent);
    }
  }

  private void tellSilent(LongConsumer silent) {
    for (var node : List.copyOf(heardAt.entrySet())) {
      if (unpausedNanos - node.getValue() >= silenceNanos) {
        heardAt.remove(node.getKey());
        if (isMember(node.getKey())) {
          silentSinceNanos.put(node.getKey(), lastTick - (unpausedNanos - node.getValue()));
          events.nodeSilent(node.getKey());
        }
        silent.accept(node.getKey());
      }
    }
  }

  private boolean isMember(long node) {
    return map.state().flatMap(state -> state.node(node)).isPresent();
  }
}
