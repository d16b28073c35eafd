package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Chooses the nodes of a new keyspace's replicas: in as many zones as there are, and where there
 * are few replicas.
 */
public final class InitialPlacement {
  private final List<NodeInfo> usable;
  private final PlannedLayout layout;

  /** Replicas that new shards have got on each node. */
  private final Map<Long, Integer> added = new HashMap<>();

  private final Map<Long, Limit> limits = new HashMap<>();

  /** How many new replicas a node takes, and why no more. */
  private record Limit(int replicas, boolean nearlyFull, String why) {
    static final Limit NONE = new Limit(Integer.MAX_VALUE, false, "");
  }

  /**
   * @param isReachable whether a node answers
   */
  public InitialPlacement(ClusterState state, LongPredicate isReachable) {
    usable =
        state.nodes().stream()
            .filter(node -> node.state().isUsable() && isReachable.test(node.id()))
            .sorted(Comparator.comparingInt(NodeInfo::ordinal))
            .toList();
    layout =
        new PlannedLayout(
            state, state.nodes().stream().collect(Collectors.toMap(NodeInfo::id, node -> node)));
  }

  /** How many nodes can take a replica. */
  public int available() {
    return usable.size();
  }

  /** Leaves out the nodes that lack room for empty replicas with this engine. */
  public InitialPlacement within(NodeRoom room, EngineKind engine) {
    for (NodeInfo node : usable) {
      Optional<String> lack = room.lackForData(node.id(), engine, 0);
      limits.put(
          node.id(),
          new Limit(
              lack.isPresent() ? 0 : room.freeReplicas(node.id()),
              room.needsRelief(node.id()),
              lack.orElseGet(() -> room.replicaCount(node.id()))));
    }
    return this;
  }

  /** Why the nodes can't hold the replicas, if so. */
  public Optional<String> lack(int shards, int replicationFactor) {
    int room = room(shards);
    return room >= shards * replicationFactor
        ? Optional.empty()
        : Optional.of(
            "the keyspace needs %d replicas, and the nodes have room for %d (%s)"
                .formatted(
                    shards * replicationFactor,
                    room,
                    usable.stream()
                        .filter(node -> free(node.id()) < shards)
                        .map(node -> limit(node.id()).why())
                        .collect(Collectors.joining("; "))));
  }

  /** The nodes of each shard's replicas; empty if too few nodes have room. */
  public Optional<List<List<Long>>> choose(int shards, int replicationFactor) {
    if (lack(shards, replicationFactor).isPresent()) {
      return Optional.empty();
    }
    List<List<Long>> chosen = new ArrayList<>();
    for (int later = shards - 1; later >= 0; later--) {
      chosen.add(chooseOne(replicationFactor, later));
    }
    return Optional.of(chosen);
  }

  /** Takes no room that the later shards need. */
  private List<Long> chooseOne(int replicationFactor, int laterShards) {
    List<Long> nodes = new ArrayList<>();
    while (nodes.size() < replicationFactor) {
      int kept = room(laterShards) > laterShards * replicationFactor ? 0 : laterShards;
      long next =
          usable.stream()
              .map(NodeInfo::id)
              .filter(node -> !nodes.contains(node) && free(node) > kept)
              .min(
                  Comparator.comparingInt((Long node) -> crowdingWith(nodes, node))
                      .thenComparing(node -> limit(node).nearlyFull())
                      .thenComparingInt(node -> layout.load(node) + added.getOrDefault(node, 0)))
              .orElseThrow();
      nodes.add(next);
      added.merge(next, 1, Integer::sum);
    }
    return nodes;
  }

  /** How many replicas of so many shards the nodes can take: each takes one of a shard at most. */
  private int room(int shards) {
    return usable.stream().mapToInt(node -> Math.min(shards, free(node.id()))).sum();
  }

  private int free(long node) {
    return limit(node).replicas() - added.getOrDefault(node, 0);
  }

  private Limit limit(long node) {
    return limits.getOrDefault(node, Limit.NONE);
  }

  private int crowdingWith(List<Long> nodes, long another) {
    List<Long> all = new ArrayList<>(nodes);
    all.add(another);
    return layout.crowding(all);
  }
}
