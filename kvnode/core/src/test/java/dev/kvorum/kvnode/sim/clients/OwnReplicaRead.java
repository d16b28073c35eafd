package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.KeyValueStore;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.RegisterHistory;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.Optional;

/** A read with {@code r=one}. Checks that a node's replica shows nothing older than it has had. */
public record OwnReplicaRead(SimContext context, SimNode node, String key) {

  /** Runs on a thread of the node. */
  public Outcome.OfRead run(KeyValueStore store) {
    RegisterHistory history = context.history().registers();
    Optional<Long> replica = voterOn(node, key);
    long before = replica.map(id -> history.highestVersion(id, key)).orElse(0L);
    Outcome.OfRead outcome =
        store.read(
            LeaderlessClients.NAME,
            SimClient.bytes(key),
            new Consistency.Stale(Optional.empty()),
            node.clock().nanos() + SimClient.DEADLINE_NANOS);
    if (replica.isPresent() && replica.equals(voterOn(node, key))) {
      boolean isCurrent =
          switch (outcome) {
            case Outcome.Found found -> found.version() >= before;
            case Outcome.Missing _ -> history.mayBeDeleted(key, before);
            case Outcome.Refusal _ -> true;
          };
      SimFailure.check(isCurrent, "a node's own replica never goes back", replica, key, before);
      context.totals().count("leaderless reads of one replica");
    }
    return outcome;
  }

  /** The node's voting replica of a key, by its own map. */
  private static Optional<Long> voterOn(SimNode node, String key) {
    return node.map().flatMap(map -> LeaderlessClients.shardOf(map, key)).stream()
        .flatMap(shard -> shard.voters().stream())
        .filter(voter -> voter.node() == node.id())
        .map(Placement::replica)
        .findFirst();
  }
}
