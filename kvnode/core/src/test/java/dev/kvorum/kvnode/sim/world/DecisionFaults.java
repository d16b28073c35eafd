package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;

import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.route.RouteTestAccess;
import dev.kvorum.kvnode.sim.Feature;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.clients.WholeWriteClient;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Holds up the decisions of transactions on their way to the home, and loses their answers. */
final class DecisionFaults {
  /** Longer than recovery takes to carry a decision out and to forget it. */
  private static final long SILENCE_NANOS_MAX = 9 * SECOND;

  private final SimContext context;
  private final SplittableRandom random;

  /** Until when the copies of an attempt after the first are lost. */
  private final Map<AttemptId, Long> silentUntil = new HashMap<>();

  /** What becomes of a request. */
  record Fate(boolean isLost, long delayNanos, boolean losesAnswer) {
    static final Fate USUAL = new Fate(false, 0, false);
  }

  DecisionFaults(SimContext context) {
    this.context = context;
    random = context.scenario().random("decisions");
  }

  Fate of(byte[] request) {
    if (!context.scenario().has(Feature.TRANSACTIONS)
        || !(RouteTestAccess.stepOf(request).orElse(null)
            instanceof TransactionStep.Decide decide)) {
      return Fate.USUAL;
    }
    Long until = silentUntil.get(decide.attempt());
    if (until != null) {
      return new Fate(context.now() < until, 0, false);
    }
    if (!context.hasRequests() || random.nextInt(WholeWriteClient.isOwn(decide) ? 3 : 12) > 0) {
      return Fate.USUAL;
    }
    silentUntil.put(
        decide.attempt(),
        context.now() + random.nextLong(random.nextBoolean() ? 0 : 6 * SECOND, SILENCE_NANOS_MAX));
    long delay =
        random.nextBoolean()
            ? context
                .heldRequests()
                .hold(random.nextLong(random.nextBoolean() ? 2 * SECOND : SILENCE_NANOS_MAX))
            : 0;
    context.history().keys().transactions().holdsUp(decide);
    return new Fate(false, delay, true);
  }
}
