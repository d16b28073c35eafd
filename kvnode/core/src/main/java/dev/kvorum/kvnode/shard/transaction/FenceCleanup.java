package dev.kvorum.kvnode.shard.transaction;

import dev.kvorum.kvnode.engine.StepSize;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.DateCheck;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Merges the fences of nodes that have left, in the shards that this node leads. A merge lowers no
 * fence, so an outdated map can only make a transaction take another attempt. Used on one thread.
 */
public final class FenceCleanup {
  private static final long PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * The common fence also holds for new nodes, whose attempts are numbered by the date. It would
   * abort their attempts if it were not well in the past.
   */
  private static final long AGE_MILLIS_MIN = Duration.ofSeconds(10).toMillis();

  private static final StepSize NODES_PER_ENTRY_MAX =
      new StepSize("fences merged together", 256, 1);

  private final NodeContext node;
  private final Router router;
  private final DateCheck dateCheck;
  private long nextNanos;

  public FenceCleanup(NodeContext node, Router router, DateCheck dateCheck) {
    this.node = node;
    this.router = router;
    this.dateCheck = dateCheck;
    nextNanos = node.clock().nanos();
  }

  /** Each round also repeats the merges that have failed. */
  public void tick(long now) {
    if (now - nextNanos < 0 || node.map().state().isEmpty() || !dateCheck.isChecked()) {
      return;
    }
    nextNanos = now + PAUSE_NANOS;
    ClusterState map = node.map().state().orElseThrow();
    Set<Long> members = map.nodes().stream().map(NodeInfo::id).collect(Collectors.toSet());
    for (RaftReplica replica : node.local().replicas()) {
      if (replica.leads()) {
        replica
            .machine()
            .keyValues()
            .map(machine -> formerNodes(machine, members))
            .filter(former -> !former.isEmpty())
            .ifPresent(former -> merge(map, replica, former));
      }
    }
  }

  private List<Long> formerNodes(KeyValueMachine machine, Set<Long> members) {
    long oldEnough = TimeUnit.MILLISECONDS.toMicros(node.clock().wallMillis() - AGE_MILLIS_MIN);
    return Arrays.stream(machine.transactions().decisions().fences().nodesBelow(oldEnough))
        .filter(id -> !members.contains(id))
        .limit(NODES_PER_ENTRY_MAX.get())
        .boxed()
        .toList();
  }

  /** A frozen or closed shard keeps its fences until it serves again. */
  private void merge(ClusterState map, RaftReplica replica, List<Long> former) {
    Optional<Keyspace> keyspace =
        map.shard(replica.shard()).flatMap(shard -> map.keyspace(shard.keyspace()));
    Optional<ShardState> serving = replica.machine().shardState().filter(ShardState::isServing);
    if (keyspace.isPresent() && serving.isPresent()) {
      var step = new TransactionStep.MergeFences((int) serving.get().range().from(), former);
      router.send(keyspace.get().id(), step, nextNanos, _ -> {});
    }
  }
}
