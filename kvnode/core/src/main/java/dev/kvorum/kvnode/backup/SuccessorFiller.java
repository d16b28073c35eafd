package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Recoveries;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.entry.FillPosition;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Fills the successors of fenced shards that this node leads: reads the next page from the
 * survivor, and proposes it to the successor's log. The progress is part of the successor's state,
 * so any later leader goes on from there, and no client is needed.
 */
public final class SuccessorFiller {

  /** Each has one page in memory. */
  private static final int SHARDS_AT_ONCE_MAX = 4;

  private static final long CHECK_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PAGE_NANOS = Duration.ofSeconds(10).toNanos();

  private final NodeContext node;
  private final CutRequestSender calls;
  private final Router router;
  private final FillObstacles obstacles;
  private final Executor threads;
  private final BackgroundQueues.Pace pace;
  private final Set<Long> underWay = ConcurrentHashMap.newKeySet();
  private long nextCheckNanos;

  /** A successor that this node leads, and that lacks pages. */
  private record Fill(
      ShardDescriptor shard, Recoveries.Source source, long survivorNode, FillPosition progress) {}

  /**
   * @param threads runs each task on a virtual thread of its own
   * @param pace lets a fill rest after each page, as a restore does
   */
  public SuccessorFiller(
      NodeContext node,
      CutRequestSender calls,
      Router router,
      FillObstacles obstacles,
      Executor threads,
      BackgroundQueues.Pace pace) {
    this.node = node;
    this.calls = calls;
    this.router = router;
    this.obstacles = obstacles;
    this.threads = threads;
    this.pace = pace;
    nextCheckNanos = node.clock().nanos();
  }

  /** On the replica thread, at every tick. */
  public void tick(long now) {
    if (now - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = now + CHECK_NANOS;
    List<Long> due = new ArrayList<>(dueShards());
    obstacles.keepOnly(due);
    // Shards that have failed come last. Otherwise four of them could keep all others waiting.
    due.sort(Comparator.comparing(obstacles::has));
    for (long shard : due) {
      if (underWay.size() < SHARDS_AT_ONCE_MAX && underWay.add(shard)) {
        threads.execute(() -> fill(shard));
      }
    }
  }

  private List<Long> dueShards() {
    return node.map().state().stream()
        .filter(state -> !state.recoveries().sources().isEmpty())
        .flatMap(state -> state.shards().stream())
        .filter(shard -> shard.phase() == ShardPhase.FOUNDING)
        .map(ShardDescriptor::id)
        .filter(shard -> next(shard).isPresent())
        .toList();
  }

  private Optional<Fill> next(long id) {
    ClusterState state = node.map().state().orElseThrow();
    Optional<ShardDescriptor> shard = state.shard(id);
    Optional<Recoveries.Source> source = shard.flatMap(state::sourceOfSuccessor);
    return source
        .flatMap(_ -> node.local().replicaOfShard(id))
        .filter(RaftReplica::leads)
        .flatMap(leader -> leader.machine().keyValues())
        .filter(machine -> machine.shardState().filter(SuccessorFiller::isUnopened).isPresent())
        .map(KeyValueMachine::fillPosition)
        .filter(progress -> !progress.isDone())
        .map(
            progress ->
                new Fill(
                    shard.orElseThrow(),
                    source.orElseThrow(),
                    state.recoveries().survivorOf(source.orElseThrow()).node(),
                    progress));
  }

  private static boolean isUnopened(ShardState state) {
    return state.epoch() == ShardDescriptor.FIRST_EPOCH;
  }

  /** Ends at the first failure. A later tick begins again. */
  private void fill(long shard) {
    try {
      for (Optional<Fill> fill = next(shard); fill.isPresent(); fill = next(shard)) {
        Optional<String> obstacle = copyPage(fill.get());
        obstacles.set(shard, obstacle);
        if (obstacle.isPresent()) {
          return;
        }
      }
    } finally {
      underWay.remove(shard);
    }
  }

  /** Returns why it has failed. */
  private Optional<String> copyPage(Fill fill) {
    ShardDescriptor shard = fill.shard();
    long begun = node.clock().nanos();
    var request =
        new RecoveryRequest.ReadPage(
            fill.source(), shard.range(), shard.settings().versionsAbove(), fill.progress());
    CutReply reply = calls.send(List.of(request.to(fill.survivorNode())), PAGE_NANOS).getFirst();
    if (!(reply instanceof CutReply.Page(byte[] page))) {
      return Optional.of(((CutReply.Failed) reply).why());
    }
    Outcome.OfWrite outcome = router.fill(shard.id(), page, node.clock().nanos() + PAGE_NANOS);
    pace.rest(page.length, node.clock().nanos() - begun);
    return switch (outcome) {
      case Outcome.Replaced _ -> Optional.empty();
      case Outcome.DiskFull _ -> Optional.of("the disk of one of its nodes is full");
      case Outcome.MemoryFull _ -> Optional.of("the memory of one of its nodes is full");
      default -> Optional.of("its nodes are busy, or most of them don't answer");
    };
  }
}
