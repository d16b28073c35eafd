package dev.kvorum.client.route;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The shards of a keyspace and their leaders, as a node has told them. They may be out of date: a
 * node forwards what it doesn't lead. They name nodes by id, never by address.
 *
 * @param node that has answered
 * @param shards in the order of their hashes; at least one
 */
public record Routes(String cluster, String node, boolean isLeaderless, List<Shard> shards) {
  /** In place of the id of a node that isn't known. */
  public static final String UNKNOWN_NODE = "";

  /**
   * @param hashFrom its first hash, unsigned
   * @param term 0 if the node has no replica of it
   */
  public record Shard(long id, long hashFrom, String leader, long term) {}

  /**
   * Reads the lines of {@code GET /kv/{keyspace}?routes=true}.
   *
   * @throws IllegalArgumentException if they are not those
   */
  public static Routes of(List<Map<String, String>> lines) {
    if (lines.size() < 2 || lines.get(0).getOrDefault("node", UNKNOWN_NODE).equals(UNKNOWN_NODE)) {
      throw new IllegalArgumentException("a node or a shard is missing");
    }
    Map<String, String> head = lines.get(0);
    return new Routes(
        head.getOrDefault("cluster", ""),
        head.getOrDefault("node", UNKNOWN_NODE),
        "leaderless".equals(head.get("mode")),
        lines.stream()
            .skip(1)
            .map(Routes::shard)
            .sorted(Comparator.comparingLong(Shard::hashFrom))
            .toList());
  }

  private static Shard shard(Map<String, String> line) {
    return new Shard(
        Long.parseLong(line.getOrDefault("shard", "")),
        Long.parseLong(line.getOrDefault("hashFrom", "")),
        line.getOrDefault("leader", UNKNOWN_NODE),
        Long.parseLong(line.getOrDefault("term", "0")));
  }

  /**
   * @param hash a {@link PartitionHash}
   */
  public Shard shardOf(int hash) {
    int low = 0;
    int high = shards.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (shards.get(middle).hashFrom() <= Integer.toUnsignedLong(hash)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return shards.get(low);
  }

  /** Keeps the leaders that were known better: a node knows only those of its own replicas. */
  public Routes after(Routes earlier) {
    if (!cluster.equals(earlier.cluster)) {
      return this;
    }
    Map<Long, Shard> known = new HashMap<>();
    earlier.shards.forEach(shard -> known.put(shard.id(), shard));
    List<Shard> merged = new ArrayList<>();
    for (Shard told : shards) {
      Shard old = known.getOrDefault(told.id(), told);
      boolean isNews =
          told.term() > old.term()
              || (told.term() == old.term() && !told.leader().equals(UNKNOWN_NODE));
      merged.add(isNews ? told : new Shard(told.id(), told.hashFrom(), old.leader(), old.term()));
    }
    return new Routes(cluster, node, isLeaderless, List.copyOf(merged));
  }

  /** With {@link #UNKNOWN_NODE} if a leader isn't known. */
  public Set<String> leaders() {
    return shards.stream().map(Shard::leader).collect(Collectors.toSet());
  }
}
