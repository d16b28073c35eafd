package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Registers this node's start in meta, after the cluster's first state if meta's log lacks it.
 * Repeats each until it is applied, on a thread of its own.
 */
public final class NodeRegistration implements Runnable {

  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
  private static final long DEADLINE_NANOS = Duration.ofSeconds(5).toNanos();

  private final NodeCommand.NodeBooted boot;
  private final ClusterMap map;
  private final Router router;
  private final BooleanSupplier metaIsFormed;
  private final Clock clock;
  private volatile boolean stopping;
  private boolean formed;
  private boolean registered;

  /**
   * @param boot this start
   * @param metaIsFormed whether meta's replicated log contains the first state, as far as this node
   *     knows
   */
  public NodeRegistration(
      NodeCommand.NodeBooted boot,
      ClusterMap map,
      Router router,
      BooleanSupplier metaIsFormed,
      Clock clock) {
    this.boot = boot;
    this.map = map;
    this.router = router;
    this.metaIsFormed = metaIsFormed;
    this.clock = clock;
  }

  @Override
  public void run() {
    while (!stopping && !registered) {
      map.state().ifPresent(this::proposeNext);
      clock.parkNanos(this, RETRY_NANOS);
    }
  }

  public void stop() {
    stopping = true;
  }

  private void proposeNext(ClusterState known) {
    formed |= metaIsFormed.getAsBoolean();
    MetaCommand next = formed ? boot : new MetaCommand.Form(known);
    if (router.change(next, clock.nanos() + DEADLINE_NANOS) instanceof Outcome.Replaced) {
      // Not only when this node's map shows it: a replica of meta here may be far behind, and each
      // repetition would put it further behind.
      registered = formed;
      formed = true;
    }
  }
}
