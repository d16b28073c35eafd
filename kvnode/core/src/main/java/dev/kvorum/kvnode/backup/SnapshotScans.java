package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.ScanRequest;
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
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/** Scans a cut of one keyspace for a client. Nothing outlives the request. Any thread. */
public final class SnapshotScans {
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

  private final NodeContext node;
  private final CutRequestSender calls;
  private final Router router;
  private final Scanner scanner;
  private final Executor threads;
  private final SplittableRandom seeds;

  /**
   * @param threads runs each task on a virtual thread of its own
   * @param runId differs for each start of each node
   */
  public SnapshotScans(
      NodeContext node, CutRequestSender calls, Router router, Executor threads, long runId) {
    this.node = node;
    this.calls = calls;
    this.router = router;
    this.threads = threads;
    scanner = new Scanner(threads);
    seeds = new SplittableRandom(runId);
  }

  /**
   * @param keyspace one with mode raft
   */
  public synchronized Snapshot open(String keyspace) {
    return new OfKeyspace(keyspace, seeds.split());
  }

  private record Taken(long id, CutAttempt attempt, List<CutShard> shards) {}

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
          .orElseGet(() -> new ScanResult.Refused(new Outcome.Busy()));
    }

    private ShardScan scan(
        CutRequest.Scan scan, CutShard shard, ScanMemory.Reservation memory, long deadlineNanos) {
      var call = new CutRequestSender.Call(Long.parseUnsignedLong(shard.node()), scan);
      long left = Math.max(WriteHold.NANOS_MAX, deadlineNanos - node.clock().nanos());
      return calls.send(List.of(call), left).getFirst() instanceof CutReply.Page(byte[] encoded)
              && memory.add(2 * encoded.length)
          ? ReplyCodec.scan(encoded)
          : new ShardScan.Refused(new Outcome.Busy());
    }

    /** Tries again at random times, as cuts at the same time refuse each other. */
    private Optional<Outcome.Refusal> take(long deadlineNanos) {
      for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
        Optional<Outcome.Refusal> refusal =
            router.refusalOfLevel(FeatureLevel.CROSS_SHARD_TRANSACTIONS);
        if (refusal.isPresent() || node.map().shardsOf(keyspace).isEmpty()) {
          return refusal.or(() -> Optional.of(router.notFound(keyspace)));
        }
        try {
          taken = Optional.of(attempt());
          return Optional.empty();
        } catch (CutRefusedException e) {
          long wait = random.nextLong(pause / 2, pause);
          if (deadlineNanos - node.clock().nanos() < wait) {
            return Optional.of(
                e.reason() == CutRefusedException.Reason.IN_USE
                    ? new Outcome.Busy()
                    : new Outcome.NoLeader());
          }
          node.clock().sleepNanos(this, wait);
        }
      }
    }

    private Taken attempt() {
      ClusterState state = node.map().state().orElseThrow();
      long id = random.nextLong();
      var attempt = new CutAttempt(id, Purpose.SNAPSHOT, node, calls);
      Cut cut =
          attempt.run(
              state,
              KeyspaceSelection.named(state, List.of(keyspace), KeyspaceSelection.Modes.RAFT));
      return new Taken(id, attempt, cut.keyspaces().getFirst().shards());
    }

    @Override
    public void close() {
      taken.ifPresent(cut -> threads.execute(cut.attempt()::release));
    }
  }
}
