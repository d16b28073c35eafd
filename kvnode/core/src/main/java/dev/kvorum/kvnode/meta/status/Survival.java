package dev.kvorum.kvnode.meta.status;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The largest single failure after which every shard, meta included, keeps a majority.
 *
 * @param limit why the cluster survives no more; "" if it survives a zone
 */
public record Survival(Failure failure, String limit) {

  /** Each includes those before it. */
  public enum Failure {
    NOTHING,
    NODE,
    MACHINE,
    ZONE
  }

  /**
   * @param answers whether a node answers now
   * @param isCaughtUp whether a voter could stand in for another one now; only such ones count
   * @param onKubernetes there a node's setting {@code zone} names its machine, also before the
   *     cluster has a topology
   */
  public static Survival of(
      ClusterState state,
      LongPredicate answers,
      BiPredicate<ShardDescriptor, Placement> isCaughtUp,
      boolean onKubernetes) {
    boolean hasMachines = onKubernetes || !state.topology().machines().isEmpty();
    return state.shards().stream()
        .filter(shard -> shard.phase().owns())
        .filter(shard -> state.keyspace(shard.keyspace()).filter(Keyspace::isDropped).isEmpty())
        .map(shard -> voters(state, shard, answers, isCaughtUp).survival(hasMachines))
        .min(Comparator.comparing(Survival::failure))
        .orElseThrow();
  }

  /** Only the coordinator knows which voters have caught up. */
  public static Survival withoutCoordinator(ClusterState state, LongPredicate answers) {
    Survival atMost = of(state, answers, (_, _) -> true, false);
    return atMost.failure() == Failure.NOTHING
        ? atMost
        : new Survival(Failure.NOTHING, "the leader of the meta shard doesn't answer");
  }

  private static Voters voters(
      ClusterState state,
      ShardDescriptor shard,
      LongPredicate answers,
      BiPredicate<ShardDescriptor, Placement> isCaughtUp) {
    List<Placement> answering =
        shard.voters().stream().filter(voter -> answers.test(voter.node())).toList();
    return new Voters(
        state,
        shard,
        answering.size(),
        answering.stream()
            .filter(voter -> isCaughtUp.test(shard, voter))
            .flatMap(voter -> state.node(voter.node()).stream())
            .toList());
  }

  /** The voters of one shard that answer and have caught up. */
  private record Voters(
      ClusterState state, ShardDescriptor shard, int answering, List<NodeInfo> nodes) {

    Survival survival(boolean hasMachines) {
      if (spare() < 1) {
        return new Survival(Failure.NOTHING, whyNoneIsSpare());
      }
      Optional<Survival> bySetting =
          unknown(node -> node.zone().isEmpty(), "%s has no setting 'zone'")
              .or(() -> crowded(NodeInfo::zone, hasMachines ? "on machine" : "in zone"))
              .map(limit -> new Survival(Failure.NODE, limit));
      return bySetting
          .or(() -> hasMachines ? byTopology() : Optional.empty())
          .orElseGet(() -> new Survival(Failure.ZONE, ""));
    }

    private Optional<Survival> byTopology() {
      Topology topology = state.topology();
      return unknown(
              node -> topology.zoneOf(node).isEmpty(), "the machine of %s is in no known zone")
          .or(() -> crowded(node -> topology.zoneOf(node).orElseThrow(), "in zone"))
          .map(limit -> new Survival(Failure.MACHINE, limit));
    }

    private int spare() {
      return nodes.size() - shard.majority();
    }

    private String whyNoneIsSpare() {
      if (shard.phase().isFenced()) {
        return name() + " is lost";
      }
      int voters = shard.voters().size();
      if (answering < voters && answering <= shard.majority()) {
        return "%d of the %d voters of %s answer".formatted(answering, voters, name());
      }
      return nodes.size() < voters
          ? "%d of the %d voters of %s have caught up".formatted(nodes.size(), voters, name())
          : "%s has only %s".formatted(name(), voters == 1 ? "one voter" : "two voters");
    }

    private Optional<String> unknown(Predicate<NodeInfo> isUnknown, String reason) {
      return nodes.stream()
          .filter(isUnknown)
          .findFirst()
          .map(node -> reason.formatted(node.label()));
    }

    /** Names a machine or zone that has more voters than the shard can spare. */
    private Optional<String> crowded(Function<NodeInfo, String> place, String where) {
      Map<String, Long> counts =
          nodes.stream().collect(Collectors.groupingBy(place, TreeMap::new, Collectors.counting()));
      return counts.entrySet().stream()
          .filter(count -> count.getValue() > spare())
          .findFirst()
          .map(
              count ->
                  "%s needs %d voters, and %d of the %d that %s are %s %s"
                      .formatted(
                          name(),
                          shard.majority(),
                          count.getValue(),
                          nodes.size(),
                          verb(),
                          where,
                          count.getKey()));
    }

    private String verb() {
      return nodes.size() < answering ? "have caught up" : "answer";
    }

    private String name() {
      return shard.isMeta()
          ? "the meta shard"
          : "shard %d of %s".formatted(shard.id(), shard.keyspace());
    }
  }
}
