package dev.kvorum.kvnode.peer.tcp;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The nodes that this one has lately refused because their version is too old. Thread-safe. */
final class RefusedLevels {

  /** A running node dials again at least once a second. */
  private static final long KEPT_NANOS = Duration.ofSeconds(10).toNanos();

  /** Anybody who reaches the port can claim to be another node each time. */
  private static final int NODES_MAX = 256;

  private final LongSupplier nanos;
  private final Map<Long, Refusal> byNode = new HashMap<>();

  private record Refusal(int level, long atNanos) {}

  RefusedLevels(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized void add(long node, int level) {
    forgetOld();
    if (byNode.size() < NODES_MAX) {
      byNode.put(node, new Refusal(level, nanos.getAsLong()));
    }
  }

  /** The newest level that each of these nodes knows. */
  synchronized Map<Long, Integer> recent() {
    forgetOld();
    return byNode.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, node -> node.getValue().level()));
  }

  private void forgetOld() {
    long now = nanos.getAsLong();
    byNode.values().removeIf(refusal -> now - refusal.atNanos() > KEPT_NANOS);
  }
}
