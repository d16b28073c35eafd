package dev.kvorum.kvnode.peer.tcp;

import dev.kvorum.kvnode.peer.PeerRefusal;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The latest refusal of each node, so that one that repeats every second is logged once. */
final class RefusalLog {

  /** Unknown clients can claim any number of node ids; beyond this many no new ones are stored. */
  private static final int NODES_MAX = 256;

  private final Map<Long, PeerRefusal> latest = new ConcurrentHashMap<>();

  /** Stores the refusal and returns whether it differs from the previous one. */
  boolean isNews(long node, PeerRefusal peerRefusal) {
    boolean kept = latest.containsKey(node) || latest.size() < NODES_MAX;
    return kept && !peerRefusal.equals(latest.put(node, peerRefusal));
  }

  void forget(long node) {
    latest.remove(node);
  }

  Optional<PeerRefusal> latest(long node) {
    return Optional.ofNullable(latest.get(node));
  }
}
