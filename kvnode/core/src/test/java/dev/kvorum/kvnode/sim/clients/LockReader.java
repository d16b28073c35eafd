package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** Reads locks, and checks that none seems free while a client holds it (safety rule A6). */
public record LockReader(
    SimContext context, List<SimNode> nodes, LockClient.Locks locks, SplittableRandom random) {

  public void begin() {
    if (context.hasRequests()) {
      read(nodes.get(random.nextInt(nodes.size())), LockClient.someLock(random));
      context.events().after(random.nextLong(100 * MILLI), this::begin);
    }
  }

  private void read(SimNode node, String lock) {
    OptionalLong token = locks.heldToken(lock, context.now());
    if (token.isEmpty()) {
      return;
    }
    node.serve(
        store -> {
          Outcome.OfRead outcome =
              store.read(
                  ClusterState.DEFAULT_KEYSPACE,
                  SimClient.bytes(lock),
                  Consistency.LINEARIZABLE,
                  node.clock().nanos() + SimClient.DEADLINE_NANOS);
          if (token.equals(locks.heldToken(lock, context.now()))) {
            SimFailure.check(
                !(outcome instanceof Outcome.Missing), "a lock that is held is there", lock, token);
            context.totals().count("held locks read");
          }
        });
  }
}
