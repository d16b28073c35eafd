package dev.kvorum.kvnode.shard.machine.result;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The locks that a commit is for (safety rule T2): a ticket for each hash with a write outside the
 * home. A ticket is the version that a shard has taken when it locked the keys.
 */
public final class Tickets {
  public static final Tickets NONE = new Tickets(new int[0], new long[0]);

  private final int[] hashes;
  private final long[] tickets;

  /** Keeps the arrays. Throws {@link IllegalArgumentException} unless the hashes ascend. */
  public Tickets(int[] hashes, long[] tickets) {
    for (int i = 1; i < hashes.length; i++) {
      if (hashes[i - 1] >= hashes[i]) {
        throw new IllegalArgumentException("tickets that are out of order");
      }
    }
    this.hashes = hashes;
    this.tickets = tickets;
  }

  public Tickets(SortedMap<Integer, Long> byHash) {
    hashes = new int[byHash.size()];
    tickets = new long[byHash.size()];
    int next = 0;
    for (Map.Entry<Integer, Long> each : byHash.entrySet()) {
      hashes[next] = each.getKey();
      tickets[next++] = each.getValue();
    }
  }

  public int size() {
    return hashes.length;
  }

  public int hash(int index) {
    return hashes[index];
  }

  public long ticket(int index) {
    return tickets[index];
  }

  public List<Integer> hashes() {
    return Arrays.stream(hashes).boxed().toList();
  }

  public boolean commits(int hash, long ticket) {
    int index = Arrays.binarySearch(hashes, hash);
    return index >= 0 && tickets[index] == ticket;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Tickets that
        && Arrays.equals(hashes, that.hashes)
        && Arrays.equals(tickets, that.tickets);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(tickets);
  }

  @Override
  public String toString() {
    return "tickets " + Arrays.toString(tickets) + " of " + Arrays.toString(hashes);
  }
}
