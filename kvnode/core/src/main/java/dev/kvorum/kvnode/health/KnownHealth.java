package dev.kvorum.kvnode.health;

import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/** The health of this node, and of those that answer its pings. Thread-safe. */
public final class KnownHealth {
  private final Map<Long, NodeHealth> byNode = new ConcurrentHashMap<>();
  private volatile NodeHealth own = NodeHealth.SOUND;

  public NodeHealth own() {
    return own;
  }

  /** {@link NodeHealth#SOUND} for a node that doesn't tell. */
  public NodeHealth of(long node) {
    return byNode.getOrDefault(node, NodeHealth.SOUND);
  }

  /** With this node. */
  public Map<Long, NodeHealth> byNode() {
    return Map.copyOf(byNode);
  }

  void setOwn(long self, NodeHealth health) {
    own = health;
    byNode.put(self, health);
  }

  void set(long node, NodeHealth health) {
    byNode.put(node, health);
  }

  void retain(LongPredicate isKept) {
    byNode.keySet().removeIf(node -> !isKept.test(node));
  }
}
