package dev.kvorum.kvnode.sim.clients;

import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * The one write of a client that races with the fill of a keyspace. Its key may be deleted again.
 */
final class RacingWrite {

  private final String keyspace;
  private final SimContext context;
  private final List<SimNode> nodes;
  private final SplittableRandom random;

  private boolean isSent;

  /** The id of the newest keyspace that can have acknowledged it. */
  private OptionalLong acknowledgedBy = OptionalLong.empty();

  RacingWrite(String keyspace, SimContext context, List<SimNode> nodes, SplittableRandom random) {
    this.keyspace = keyspace;
    this.context = context;
    this.nodes = nodes;
    this.random = random;
  }

  /** Sends it in one of so many calls, within some time, unless it was sent. */
  void maybe(int oneIn, long withinNanos) {
    if (!isSent && random.nextInt(oneIn) == 0) {
      isSent = true;
      context.events().after(random.nextLong(withinNanos + 1), this::send);
    }
  }

  boolean isSent() {
    return isSent;
  }

  /** Whether a keyspace that is older than this one has acknowledged it. */
  boolean isAcknowledgedBelow(long id) {
    return acknowledgedBy.stream().anyMatch(own -> own < id);
  }

  private void send() {
    SimNode node = nodes.get(random.nextInt(nodes.size()));
    // A write to one replica is lost with that replica's disk.
    boolean isToOne = random.nextBoolean() && !context.scenario().mayLoseNodes();
    boolean deletes = random.nextBoolean();
    byte[] key = SimClient.bytes(keyspace + "-racing");
    var put = new Command.Put(key, new byte[0], Condition.ALWAYS, Optional.empty());
    node.serve(
        store -> {
          long deadline = node.clock().nanos() + SimClient.DEADLINE_NANOS;
          Outcome.OfWrite outcome =
              isToOne && store.isLeaderless(keyspace)
                  ? store.writeToOne(keyspace, put, deadline)
                  : store.write(keyspace, put, deadline);
          if (outcome instanceof Outcome.Created || outcome instanceof Outcome.Replaced) {
            acknowledgedBy =
                node.map().flatMap(map -> map.keyspace(keyspace)).stream()
                    .mapToLong(Keyspace::id)
                    .findFirst();
            if (deletes) {
              store.write(
                  keyspace, new Command.Delete(key, Condition.ALWAYS, Optional.empty()), deadline);
            }
          }
        });
  }
}
