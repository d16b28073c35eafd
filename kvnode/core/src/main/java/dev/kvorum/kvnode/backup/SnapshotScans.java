package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.fair.FairPool;
import dev.kvorum.kvnode.fair.PoolSize;
import dev.kvorum.kvnode.fair.Requester;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.TenantLedger;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.query.ScanRequest;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import dev.kvorum.kvnode.shard.machine.result.ShardScan;
import dev.kvorum.kvnode.shard.replica.WriteHold;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.ReplyCodec;
import dev.kvorum.kvnode.shard.route.Router;
import dev.kvorum.kvnode.shard.route.ScanMemory;
import dev.kvorum.kvnode.shard.route.Scanner;
import dev.kvorum.kvnode.shard.route.Snapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Scans a cut of one keyspace for a client. Nothing outlives the request. Any thread. */
public final class SnapshotScans {
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

  /** Of one keyspace, through this node. */
  static final int OPEN_MAX = 4;

  static final int OPEN_RESERVE = 2;

  private final NodeContext node;
  private final CutRequestSender calls;
  private final Router router;
  private final Scanner scanner;
  private final Threads threads;
  private final SplittableRandom seeds;
  private final HeapBudget heap;
  private final Map<String, Pools> byKeyspace = new HashMap<>();

  /**
   * @param open a place for each snapshot, until its views are closed
   * @param pauses one place, for the snapshot that gets the next pause of the writes
   */
  private record Pools(FairPool open, FairPool pauses) {

    /** With one ledger, the tenant with the fewest open snapshots gets the next pause. */
    Pools(TenantLedger held, Clock clock) {
      this(
          new FairPool(held, PoolSize.ofPlaces(OPEN_MAX, OPEN_RESERVE), clock),
          new FairPool(held, PoolSize.ofPlaces(1, 0), clock));
    }
  }

  /**
   * @param requests runs each task on a virtual thread of its own
   * @param cuts for one task of each keyspace. Writes pause while it runs, and the next snapshot
   *     waits 32 times as long
   */
  public record Threads(Executor requests, Executor cuts) {}

  /**
   * @param runId differs for each start of each node
   */
  public SnapshotScans(
      NodeContext node,
      CutRequestSender calls,
      Router router,
      Threads threads,
      HeapBudget heap,
      long runId) {
    this.heap = heap;
    this.node = node;
    this.calls = calls;
    this.router = router;
    this.threads = threads;
    scanner = new Scanner(threads.requests());
    seeds = new SplittableRandom(runId);
  }

  /**
   * @param keyspace one with mode raft
   */
  public synchronized Snapshot open(String keyspace) {
    return new OfKeyspace(keyspace, seeds.split());
  }

  private synchronized Pools poolsOf(String keyspace) {
    if (!byKeyspace.containsKey(keyspace)) {
      byKeyspace.keySet().removeIf(name -> node.map().shardsOf(name).isEmpty());
    }
    return byKeyspace.computeIfAbsent(
        keyspace, _ -> new Pools(heap.ledger("snapshots"), node.clock()));
  }

  private record Taken(long id, CutAttempt attempt, List<CutShard> shards, FairPool.Turn place) {

    void release() {
      try (place) {
        attempt.release();
      }
    }
  }

  private final class OfKeyspace implements Snapshot {
    private final String keyspace;
    private final SplittableRandom random;
    private Optional<Taken> taken = Optional.empty();

    OfKeyspace(String keyspace, SplittableRandom random) {
      this.keyspace = keyspace;
      this.random = random;
    }

    @Override
    public ScanResult scan(ScanRequest request, long deadlineNanos) {
      Optional<Outcome.Refusal> refusal =
          taken.isPresent() ? Optional.empty() : take(deadlineNanos);
      if (refusal.isPresent()) {
        return new ScanResult.Refused(refusal.get());
      }
      Taken cut = taken.orElseThrow();
      return node.local()
          .scanMemory()
          .gather(
              keyspace,
              deadlineNanos,
              memory ->
                  scanner.page(
                      cut.shards(),
                      CutShard::range,
                      request,
                      (shard, part) ->
                          scan(
                              new CutRequest.Scan(cut.id(), Long.parseLong(shard.id()), part),
                              shard,
                              memory,
                              deadlineNanos)))
          .orElseGet(() -> new ScanResult.Refused(new Outcome.Busy(Limit.SNAPSHOT_READ)));
    }

    private ShardScan scan(
        CutRequest.Scan scan, CutShard shard, ScanMemory.Reservation memory, long deadlineNanos) {
      var call = new CutRequestSender.Call(Long.parseUnsignedLong(shard.node()), scan);
      long left = Math.max(WriteHold.NANOS_MAX, deadlineNanos - node.clock().nanos());
      return calls.send(List.of(call), left).getFirst() instanceof CutReply.Page(byte[] encoded)
              && memory.add(2 * encoded.length)
          ? ReplyCodec.scan(encoded)
          : new ShardScan.Refused(new Outcome.Busy(Limit.SNAPSHOT_READ));
    }

    private Optional<Outcome.Refusal> take(long deadlineNanos) {
      Pools pools = poolsOf(keyspace);
      FairPool.Turn place = pools.open().enqueue(Requester.current(), 1);
      try {
        return place.await(deadlineNanos)
            ? cut(pools.pauses(), place, deadlineNanos)
            : Optional.of(new Outcome.Busy(Limit.OPEN_SNAPSHOTS));
      } finally {
        if (taken.isEmpty()) {
          place.close();
        }
      }
    }

    /**
     * Tries again at random times, as the cuts of several nodes refuse each other. It doesn't back
     * off: the node that has waited longest would have the least chance.
     */
    private Optional<Outcome.Refusal> cut(
        FairPool pauses, FairPool.Turn place, long deadlineNanos) {
      Outcome.Refusal last = new Outcome.Busy(Limit.SNAPSHOT_PAUSES);
      FairPool.Turn pause = pauses.enqueue(Requester.current(), 1);
      try {
        while (pause.await(deadlineNanos)) {
          if (node.map().shardsOf(keyspace).isEmpty()) {
            return Optional.of(router.notFound(keyspace));
          }
          Optional<Outcome.Refusal> refusal =
              CompletableFuture.supplyAsync(() -> tryCut(place), threads.cuts()).join();
          long wait = random.nextLong(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
          if (refusal.isEmpty() || deadlineNanos - node.clock().nanos() < wait) {
            return refusal;
          }
          last = refusal.get();
          node.clock().sleepNanos(this, wait);
          // It is in line again before it lets go, so no tenant that holds more comes between.
          FairPool.Turn next = pauses.enqueue(Requester.current(), 1);
          pause.close();
          pause = next;
        }
        return Optional.of(last);
      } finally {
        pause.close();
      }
    }

    private Optional<Outcome.Refusal> tryCut(FairPool.Turn place) {
      try {
        taken = Optional.of(attempt(place));
        return Optional.empty();
      } catch (CutRefusedException e) {
        return Optional.of(
            e.reason() == CutRefusedException.Reason.IN_USE
                ? new Outcome.Busy(Limit.SNAPSHOT_PAUSES)
                : new Outcome.NoLeader());
      }
    }

    private Taken attempt(FairPool.Turn place) {
      ClusterState state = node.map().state().orElseThrow();
      long id = random.nextLong();
      var attempt = new CutAttempt(id, Purpose.SNAPSHOT, node, calls);
      Cut cut =
          attempt.run(
              state,
              KeyspaceSelection.named(state, List.of(keyspace), KeyspaceSelection.Modes.RAFT));
      return new Taken(id, attempt, cut.keyspaces().getFirst().shards(), place);
    }

    @Override
    public void close() {
      taken.ifPresent(cut -> threads.requests().execute(cut::release));
    }
  }
}
