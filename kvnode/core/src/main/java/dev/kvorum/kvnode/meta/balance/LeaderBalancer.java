package dev.kvorum.kvnode.meta.balance;

import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Moves leadership away from nodes that {@link LeaderPreference} rules out, and spreads it evenly
 * over the eligible ones. A node that leads two shards more than another transfers one, if need be
 * through third nodes: along the shortest chain, beginning at its end, so that none of them ever
 * leads more than before.
 */
final class LeaderBalancer {

  private final BalancerContext balancerContext;
  private final Map<Long, Integer> led = new HashMap<>();

  /** By the node that leads. */
  private final Map<Long, List<Transfer>> transfers = new HashMap<>();

  /** The transfers that would end the first objection to a leader. */
  private Optional<Misplaced> misplaced = Optional.empty();

  private record Misplaced(String objection, List<Transfer> transfers) {}

  private record Transfer(long shard, long from, long to) {}

  /**
   * @param last of the transfers that the chain has
   */
  private record Chain(int length, Transfer last) {}

  private LeaderBalancer(BalancerContext balancerContext) {
    this.balancerContext = balancerContext;
    for (NodeInfo node : balancerContext.nodes()) {
      if (balancerContext.takesReplica(node.id())) {
        led.put(node.id(), 0);
      }
    }
    balancerContext.serving().forEach(this::count);
  }

  static Optional<BalancerStep> next(BalancerContext balancerContext) {
    return balancerContext.seen().transferring().isEmpty()
        ? new LeaderBalancer(balancerContext).next()
        : Optional.empty();
  }

  private void count(ShardDescriptor shard) {
    Optional<Long> leader =
        balancerContext
            .seenOf(shard)
            .map(ClusterObservation.ShardSeen::leader)
            .filter(led::containsKey);
    if (leader.isEmpty()) {
      return;
    }
    led.merge(leader.get(), 1, Integer::sum);
    if (!balancerContext.isAtRest(shard)
        || shard.hasOnlySuspects()) { // a person chooses its leader
      return;
    }
    long from = leader.get();
    LeaderPreference preference = balancerContext.leaderPreference(shard);
    List<Transfer> possible =
        shard.voters().stream()
            .filter(voter -> voter.node() != from && preference.isEligible(voter.node()))
            .filter(voter -> balancerContext.isCaughtUp(shard, voter))
            .filter(voter -> balancerContext.mayTakeLeadership(voter.node(), from))
            .map(voter -> new Transfer(shard.id(), from, voter.node()))
            .toList();
    transfers.computeIfAbsent(from, _ -> new ArrayList<>()).addAll(possible);
    if (misplaced.isEmpty() && !possible.isEmpty()) {
      misplaced = preference.objection(from).map(why -> new Misplaced(why, possible));
    }
  }

  private Optional<BalancerStep> next() {
    return misplaced.map(this::step).or(this::spread);
  }

  private BalancerStep step(Misplaced leader) {
    Transfer best =
        Collections.min(
            leader.transfers(),
            Comparator.comparingInt(transfer -> led.getOrDefault(transfer.to(), 0)));
    return new BalancerStep.TransferLeader(
        best.shard(),
        best.to(),
        "%s should not lead: %s".formatted(balancerContext.label(best.from()), leader.objection()));
  }

  private Optional<BalancerStep> spread() {
    Optional<Chain> shortest = Optional.empty();
    for (NodeInfo node : balancerContext.nodes()) {
      Optional<Chain> chain = led.containsKey(node.id()) ? chain(node.id()) : Optional.empty();
      if (chain.isPresent()
          && (shortest.isEmpty() || chain.get().length() < shortest.get().length())) {
        shortest = chain;
      }
    }
    return shortest.map(Chain::last).map(this::step);
  }

  /** The shortest way from a node to one that leads at least two fewer, breadth first. */
  private Optional<Chain> chain(long begin) {
    Map<Long, Integer> distance = new HashMap<>(Map.of(begin, 0));
    var queue = new ArrayDeque<>(List.of(begin));
    while (!queue.isEmpty()) {
      long at = queue.remove();
      for (Transfer transfer : transfers.getOrDefault(at, List.of())) {
        int length = Objects.requireNonNull(distance.get(at)) + 1;
        if (Objects.requireNonNull(led.get(begin)) - Objects.requireNonNull(led.get(transfer.to()))
            > 1) {
          return Optional.of(new Chain(length, transfer));
        }
        if (distance.putIfAbsent(transfer.to(), length) == null) {
          queue.add(transfer.to());
        }
      }
    }
    return Optional.empty();
  }

  private BalancerStep step(Transfer transfer) {
    return new BalancerStep.TransferLeader(
        transfer.shard(),
        transfer.to(),
        "%s leads %d shards, %s %d"
            .formatted(
                balancerContext.label(transfer.from()),
                led.get(transfer.from()),
                balancerContext.label(transfer.to()),
                led.get(transfer.to())));
  }
}
