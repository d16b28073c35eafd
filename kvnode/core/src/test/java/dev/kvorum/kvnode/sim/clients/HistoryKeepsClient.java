package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/** Lets the history of the first keyspace keep values, and now and then less for a moment. */
public record HistoryKeepsClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {
  public void begin() {
    context.events().after(random.nextLong(200 * MILLI), this::raise);
  }

  private void raise() {
    set(HistoryKeeps.VALUES);
    if (context.hasFaults() && random.nextInt(6) == 0) {
      context.events().after(random.nextLong(SECOND), this::lower);
    } else if (context.hasRequests() || !keepsValues()) {
      context.events().after(300 * MILLI, this::begin);
    }
  }

  private void lower() {
    set(random.nextBoolean() ? HistoryKeeps.KEYS : HistoryKeeps.RENEWALS);
    begin();
  }

  private void set(HistoryKeeps keeps) {
    MetaClient.proposeSoon(
        nodes, random, _ -> new KeyspaceCommand.SetHistoryKeeps(Keyspace.FIRST, keeps));
  }

  private boolean keepsValues() {
    return ConvergenceChecker.newest(nodes)
        .flatMap(map -> map.keyspace(Keyspace.FIRST))
        .filter(keyspace -> keyspace.settings().historyKeeps() == HistoryKeeps.VALUES)
        .isPresent();
  }
}
