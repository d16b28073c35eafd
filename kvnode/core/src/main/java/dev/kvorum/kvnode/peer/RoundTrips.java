package dev.kvorum.kvnode.peer;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network's round trips from this node to the others. Each is the shortest of the latest
 * samples, so that it tells the distance and not how busy the nodes are. Thread-safe.
 */
public final class RoundTrips {

  /** The first samples of a new process include the JVM's start-up. */
  private static final int SAMPLES_MIN = 8;

  private static final int SAMPLES_MAX = 32;

  private final Map<Long, Deque<Long>> samples = new HashMap<>();
  private final Map<Long, Long> shortest = new ConcurrentHashMap<>();

  public synchronized void record(long node, long nanos) {
    Deque<Long> latest = samples.computeIfAbsent(node, _ -> new ArrayDeque<>());
    latest.addLast(nanos);
    if (latest.size() > SAMPLES_MAX) {
      latest.removeFirst();
    }
    if (latest.size() >= SAMPLES_MIN) {
      shortest.put(node, Collections.min(latest));
    }
  }

  /** Forgets all other nodes. */
  public synchronized void retain(Collection<Long> nodes) {
    samples.keySet().retainAll(nodes);
    shortest.keySet().retainAll(nodes);
  }

  public boolean isKnown(long node) {
    return shortest.containsKey(node);
  }

  /** 0 while it is unknown. */
  public long nanosTo(long node) {
    return shortest.getOrDefault(node, 0L);
  }

  /** The known ones in nanoseconds, by node. */
  public SortedMap<Long, Long> all() {
    return new TreeMap<>(shortest);
  }
}
