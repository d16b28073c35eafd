package dev.kvorum.kvnode.shard.machine.result;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The locks that a commit is for (safety rule T2). A ticket is the version that a shard has taken
 * when it locked the keys.
 *
 * @param byHash for each hash with a write outside the home
 */
public record Tickets(SortedMap<Integer, Long> byHash) {
  public static final Tickets NONE = new Tickets(new TreeMap<>());

  public Tickets {
    byHash = Collections.unmodifiableSortedMap(new TreeMap<>(byHash));
  }

  public boolean commits(int hash, long ticket) {
    Long named = byHash.get(hash);
    return named != null && named == ticket;
  }
}
