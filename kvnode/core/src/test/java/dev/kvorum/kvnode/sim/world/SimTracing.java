package dev.kvorum.kvnode.sim.world;

import dev.kvorum.kvnode.shard.replica.Stage;
import dev.kvorum.kvnode.shard.route.RequestTrace;
import dev.kvorum.kvnode.sim.SimFailure;

/**
 * Traces every third request of a process, so that all checks cover traced requests. A counter
 * chooses them: a seed draws the same numbers with traces and without.
 */
final class SimTracing {

  private static final int ONE_IN = 3;

  private long requests;

  Runnable sometimes(SimNode node, Runnable request) {
    return ++requests % ONE_IN == 0 ? () -> runTraced(node, request) : request;
  }

  private static void runTraced(SimNode node, Runnable request) {
    var trace = new RequestTrace(node.clock());
    trace.run(request);
    for (Stage stage : trace.stages()) {
      SimFailure.check(stage.nanos() >= 0, "no stage ends before it begins", stage);
    }
  }
}
