package dev.kvorum.kvnode.sim.clients;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.checkers.ConvergenceChecker;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Turns the history of the first keyspace on, changes it, and turns it off now and then. In the end
 * it is on.
 */
public record HistoryClient(SimContext context, List<SimNode> nodes, SplittableRandom random) {

  private static final long HISTORY_MILLIS_MAX = 3_000;

  public void begin() {
    context.events().after(random.nextLong(100 * MILLI), this::change);
  }

  private void change() {
    long millis =
        !context.hasFaults()
                || random.nextInt(context.scenario().has(Feature.FULL_HISTORY) ? 12 : 4) > 0
            ? random.nextLong(100, HISTORY_MILLIS_MAX)
            : 0;
    MetaClient.proposeSoon(
        nodes, random, _ -> new KeyspaceCommand.SetHistory(Keyspace.FIRST, millis));

    if (context.hasRequests() || !hasHistory()) {
      context.events().after(SECOND, this::begin);
    }
  }

  private boolean hasHistory() {
    return ConvergenceChecker.newest(nodes)
        .flatMap(map -> map.keyspace(Keyspace.FIRST))
        .filter(keyspace -> keyspace.settings().historyMillis() > 0)
        .isPresent();
  }
}
