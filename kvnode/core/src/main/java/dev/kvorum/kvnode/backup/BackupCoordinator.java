package dev.kvorum.kvnode.backup;

import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.ShardLoss;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardTiles;
import dev.kvorum.kvnode.shard.leaderless.LeaderlessStore;
import dev.kvorum.kvnode.shard.machine.entry.StandbyEntry;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.read.LockPage;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.WriteHold.Purpose;
import dev.kvorum.kvnode.shard.replica.background.BackgroundQueues;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import dev.kvorum.kvnode.shard.route.NodeContext;
import dev.kvorum.kvnode.shard.route.Parallel;
import dev.kvorum.kvnode.shard.route.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Makes and reads cuts, and loads rows, for the clients of this node. */
public final class BackupCoordinator implements BackupControl {

  private static final int ATTEMPTS = 5;
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long REFRESH_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long NOTICE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long ROWS_NANOS = Duration.ofSeconds(20).toNanos();

  /** Longer than an election, and short enough for another try within the pause of a switch. */
  private static final long STANDBY_NANOS = Duration.ofSeconds(5).toNanos();

  /** The cut of a standby waits this long for all shards to have a leader. */
  private static final long LEADERS_WAIT_NANOS = Duration.ofSeconds(4).toNanos();

  private static final long LEADERS_POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final NodeContext node;
  private final CutRequestSender calls;
  private final Router router;
  private final LeaderlessReader leaderless;
  private final LeaderlessStore leaderlessStore;
  private final Executor threads;
  private final BackgroundQueues.Pace pace;
  private final RestoreLoads restoreLoads = new RestoreLoads();

  /**
   * @param threads runs each task on a virtual thread of its own
   * @param pace lets a request rest after its work
   */
  public BackupCoordinator(
      NodeContext node,
      CutRequestSender calls,
      Router router,
      LeaderlessReader leaderless,
      LeaderlessStore leaderlessStore,
      Executor threads,
      BackgroundQueues.Pace pace) {
    this.pace = pace;
    this.node = node;
    this.calls = calls;
    this.router = router;
    this.leaderless = leaderless;
    this.leaderlessStore = leaderlessStore;
    this.threads = threads;
  }

  @Override
  public Cut cut(List<String> keyspaces) {
    return cut(keyspaces, KeyspaceSelection.Modes.RAFT);
  }

  @Override
  public Cut cutWithLeaderless(List<String> keyspaces) {
    return cut(keyspaces, KeyspaceSelection.Modes.ALL);
  }

  @Override
  public Cut cutForIncrement(List<String> keyspaces) {
    return cut(keyspaces, KeyspaceSelection.Modes.INCREMENTAL);
  }

  @Override
  public Cut cutForStandby(String keyspace) {
    if (!node.map().allows(FeatureLevel.STANDBYS)) {
      throw new CutRefusedException(
          CutRefusedException.Reason.UNAVAILABLE,
          "a standby needs the upgrade of this cluster to be finished");
    }
    // While a keyspace is resharded, one new shard after the other has no leader for a moment.
    long deadline = node.clock().nanos() + LEADERS_WAIT_NANOS;
    while (true) {
      var attempt = new CutAttempt(newId(), Purpose.STANDBY, node, calls);
      try {
        return run(attempt, List.of(keyspace), KeyspaceSelection.Modes.RAFT);
      } catch (CutRefusedException e) {
        if (e.reason() != CutRefusedException.Reason.UNAVAILABLE
            || attempt.mayHavePausedWrites()
            || node.clock().nanos() - deadline >= 0) {
          throw e;
        }
        node.clock().sleepNanos(this, LEADERS_POLL_NANOS);
      }
    }
  }

  private long newId() {
    return new SplittableRandom(node.self() ^ node.clock().nanos() ^ node.clock().wallMillis())
            .nextLong()
        << CutAttempt.ATTEMPT_BITS;
  }

  private Cut cut(List<String> keyspaces, KeyspaceSelection.Modes modes) {
    long id = newId();
    for (int attempt = 1; ; attempt++) {
      try {
        return run(new CutAttempt(id + attempt, purpose(modes), node, calls), keyspaces, modes);
      } catch (CutRefusedException e) {
        if (e.reason() != CutRefusedException.Reason.UNAVAILABLE || attempt == ATTEMPTS) {
          throw e;
        }
        // A backup and an increment that have refused each other don't meet again.
        node.clock()
            .sleepNanos(this, purpose(modes) == Purpose.BACKUP ? PAUSE_NANOS : PAUSE_NANOS * 3 / 4);
      }
    }
  }

  /** Shards are backed up by the map that this node has, also while meta has no majority. */
  private Cut run(CutAttempt attempt, List<String> names, KeyspaceSelection.Modes modes) {
    node.local().refreshMap(node.clock().nanos() + REFRESH_NANOS);
    ClusterState state = node.map().state().orElseThrow();
    KeyspaceSelection keyspaces =
        names.isEmpty()
            ? KeyspaceSelection.all(state, modes)
            : KeyspaceSelection.named(state, names, modes);
    return attempt.run(state, keyspaces);
  }

  private static Purpose purpose(KeyspaceSelection.Modes modes) {
    return modes == KeyspaceSelection.Modes.INCREMENTAL ? Purpose.INCREMENT : Purpose.BACKUP;
  }

  @Override
  public CutReply read(long at, CutRequest.ReadPage page) {
    return paced(calls.send(List.of(new CutRequestSender.Call(at, page)), ROWS_NANOS).getFirst());
  }

  @Override
  public CutReply readLeaderless(LeaderlessPage.Request page) {
    return paced(leaderless.read(page));
  }

  private CutReply paced(CutReply reply) {
    if (reply instanceof CutReply.Page(byte[] encoded)) {
      pace.rest(encoded.length, 0); // beside other clients, kv limits the bandwidth itself
    }
    return reply;
  }

  /** Of the restores that load rows through this node. */
  public Stream<CopyProgress> copies() {
    return node.map().state().stream()
        .flatMap(state -> restoreLoads.copies(state, node.clock().nanos()).stream());
  }

  @Override
  public void renew(long cut) {
    calls.sendToAll(new CutRequest.Renew(cut), NOTICE_NANOS);
  }

  @Override
  public void release(long cut) {
    calls.sendToAll(new CutRequest.Release(cut), NOTICE_NANOS);
  }

  @Override
  public Optional<Outcome.OfWrite> load(
      Keyspace keyspace, List<BackupRow> rows, Optional<ByteProgress> progress) {
    ClusterState state = node.map().state().orElseThrow();
    if (state.keyspace(keyspace.name()).filter(found -> found.id() == keyspace.id()).isEmpty()
        || state.isFounding(keyspace.name())) {
      return Optional.of(new Outcome.KeyspaceNotReady());
    }
    ShardTiles tiles = ShardTiles.of(state.shardsOf(keyspace.name()));
    Map<Long, List<BackupRow>> byShard = new TreeMap<>();
    for (BackupRow row : rows) {
      long shard = tiles.at(PartitionKey.hash(row.key())).id();
      byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(row);
    }
    long bytes = rows.stream().mapToLong(BackupRow::bytes).sum();
    long begun = node.clock().nanos();
    long deadline = begun + ROWS_NANOS;
    List<CompletableFuture<Outcome.OfWrite>> loads = new ArrayList<>();
    byShard.forEach(
        (shard, own) ->
            loads.add(
                CompletableFuture.supplyAsync(
                    () ->
                        keyspace.isLeaderless()
                            ? leaderlessStore.load(shard, own, deadline)
                            : router.load(shard, own, deadline),
                    threads)));
    Optional<Outcome.OfWrite> failure =
        loads.stream().map(CompletableFuture::join).toList().stream()
            .filter(outcome -> !(outcome instanceof Outcome.Replaced))
            .findFirst();
    if (failure.isEmpty() && !rows.isEmpty()) {
      restoreLoads.loaded(keyspace, tiles.at(0).id(), bytes, progress, node.clock().nanos());
    }
    pace.rest(bytes, node.clock().nanos() - begun);
    return failure;
  }

  @Override
  public List<Outcome.OfWrite> send(SequencedMap<Long, StandbyEntry> byShard) {
    long deadline = node.clock().nanos() + STANDBY_NANOS;
    return Parallel.map(
        List.copyOf(byShard.entrySet()),
        each -> router.send(each.getKey(), each.getValue(), deadline),
        threads);
  }

  @Override
  public LockPage undecided(ClusterState state, Keyspace keyspace, String cursor) {
    return new UndecidedLocks(node, calls, state, keyspace).page(cursor);
  }

  @Override
  public RecoveryPlan planRecovery(ClusterState state, ShardLoss loss) {
    return new RecoveryPlanner(calls).plan(state, loss);
  }
}
