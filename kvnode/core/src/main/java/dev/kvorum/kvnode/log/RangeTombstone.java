package dev.kvorum.kvnode.log;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * One tombstone for all replica ids below {@code end}, except for the {@code spared} ones. Its size
 * depends on the replicas that a node has, and not on those that it once had.
 */
public record RangeTombstone(long end, Set<Long> spared) {
  public RangeTombstone {
    spared = Collections.unmodifiableSet(new TreeSet<>(spared));
  }

  boolean covers(long replica) {
    return replica < end && !spared.contains(replica);
  }
}
