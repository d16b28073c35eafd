package dev.kvorum.kvnode.compare;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.route.LocalMeta;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Compares one shard after the other while this node leads meta. It keeps nothing that the next
 * leader needs: the map says which shards are due.
 */
public final class ComparisonCoordinator {
  private static final long CHECK_NANOS = Duration.ofMillis(200).toNanos();
  private static final long COMMIT_NANOS = Duration.ofSeconds(5).toNanos();

  private final NodeContext node;
  private final ComparisonOptions options;
  private final ComparisonSchedule schedule;
  private final Tools tools;
  private final LocalMeta meta;
  private long nextCheckNanos;
  private volatile long ledSinceNanos;
  private volatile boolean isRunning;
  private volatile boolean stopping;

  /**
   * @param threads runs each task on a virtual thread of its own
   */
  public record Tools(ComparisonSender sender, Router router, EventLog events, Executor threads) {}

  public ComparisonCoordinator(NodeContext node, ComparisonOptions options, Tools tools) {
    this.node = node;
    this.options = options;
    this.tools = tools;
    schedule = new ComparisonSchedule(options.interval());
    meta = new LocalMeta(node.map(), node.local());
    nextCheckNanos = node.clock().nanos();
    ledSinceNanos = nextCheckNanos;
  }

  /** On the replica thread. */
  public void tick(long now) {
    if (now - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = now + CHECK_NANOS;
    if (!meta.leads()) {
      ledSinceNanos = now;
    } else if (!isRunning && node.map().state().flatMap(this::next).isPresent()) {
      isRunning = true;
      tools.threads().execute(this::compareAll);
    }
  }

  public void stop() {
    stopping = true;
  }

  private Optional<ShardDescriptor> next(ClusterState state) {
    long ledMillis = TimeUnit.NANOSECONDS.toMillis(node.clock().nanos() - ledSinceNanos);
    return mayCompare()
        ? schedule.next(state, node.clock().wallMillis(), ledMillis)
        : Optional.empty();
  }

  private boolean mayCompare() {
    return !stopping && meta.leads();
  }

  private void compareAll() {
    try {
      boolean isRecorded;
      do {
        ClusterState state = node.map().state().orElseThrow();
        isRecorded = next(state).filter(shard -> compare(state, shard)).isPresent();
      } while (isRecorded);
    } finally {
      isRunning = false;
    }
  }

  /** Returns whether meta has recorded how it has ended. */
  private boolean compare(ClusterState state, ShardDescriptor shard) {
    var attempt = ComparisonCommand.Attempt.of(state, shard);
    try {
      Findings found =
          new ComparisonAttempt(
                  shard, options, tools.sender(), node.clock(), () -> isWanted(attempt))
              .run();
      long nowMillis = node.clock().wallMillis();
      if (!found.suspects().isEmpty()) {
        tools
            .events()
            .replicasDiffer(shard.id(), found.suspects().stream().map(Placement::node).toList());
      }
      List<Long> suspects = found.suspects().stream().map(Placement::replica).toList();
      return commit(new ComparisonCommand.Compared(attempt, nowMillis, suspects, found.keys()));
    } catch (ComparisonFailedException e) {
      return isWanted(attempt)
          && commit(new ComparisonCommand.Failed(attempt, node.clock().wallMillis(), e.why()));
    }
  }

  private boolean isWanted(ComparisonCommand.Attempt attempt) {
    return mayCompare() && node.map().shard(attempt.shard()).filter(attempt::isCurrent).isPresent();
  }

  private boolean commit(ComparisonCommand end) {
    return tools.router().change(end, node.clock().nanos() + COMMIT_NANOS)
        instanceof Outcome.Replaced;
  }
}
