package dev.kvorum.kvnode.node;

import dev.kvorum.kvnode.backup.EmptyDiskException;
import dev.kvorum.kvnode.backup.LogOutline;
import dev.kvorum.kvnode.backup.ReplicaPager;
import dev.kvorum.kvnode.backup.SalvagedReplica.Condition;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.identity.ClusterMapCache;
import dev.kvorum.kvnode.identity.DiskMembership;
import dev.kvorum.kvnode.log.DataDirectory;
import dev.kvorum.kvnode.log.DataDirectoryCopy;
import dev.kvorum.kvnode.log.RecoveredReplica;
import dev.kvorum.kvnode.log.Wal;
import dev.kvorum.kvnode.log.WalWriter;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Survivor;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.PeerResponse;
import dev.kvorum.kvnode.peer.PeerResponseHandler;
import dev.kvorum.kvnode.peer.Peers;
import dev.kvorum.kvnode.peer.PendingRequest;
import dev.kvorum.kvnode.peer.RoundTrips;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Message;
import dev.kvorum.kvnode.raft.RaftOptions;
import dev.kvorum.kvnode.shard.hosting.LocalReplicas;
import dev.kvorum.kvnode.shard.hosting.RepairOptions;
import dev.kvorum.kvnode.shard.hosting.RepairPolicy;
import dev.kvorum.kvnode.shard.machine.register.JournalMemory;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.replica.background.MovedBytes;
import dev.kvorum.kvnode.shard.replica.context.ComparisonListener;
import dev.kvorum.kvnode.shard.replica.context.NodePressure;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import dev.kvorum.kvnode.shard.replica.thread.ReplicaThreads;
import dev.kvorum.kvnode.shard.route.LocalShards;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The replicas of a data directory, opened as a start opens them but without any port. Each applies
 * all that its log holds: a follower learns only from the next message what is committed.
 */
final class OfflineReplicas implements AutoCloseable {

  private static final long CACHE_BYTES = 32 << 20;
  private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

  /** An entry that waits for so long waits for a replica that this disk doesn't have. */
  private static final long STUCK_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Peers NOBODY =
      new Peers() {
        @Override
        public void send(long node, Message message) {}

        @Override
        public void pulse(long node) {}

        @Override
        public PendingRequest request(long node, byte[] payload, PeerResponseHandler handler) {
          handler.answered(new PeerResponse.NotTaken("this node has no network"));
          return () -> {};
        }
      };

  private final NodeThreads threads = new NodeThreads();
  private final ClusterMap map = new ClusterMap();
  private final LocalShards local = new LocalShards(Clock.SYSTEM, () -> true);
  private final ReplicaThreads scheduler = new ReplicaThreads(1, Clock.SYSTEM, Optional.empty());
  private final BackgroundThreads background = new BackgroundThreads(threads, OptionalLong.empty());
  private final Map<Long, RecoveredReplica> logs = new HashMap<>();
  private final DataDirectory directory;
  private final Engines engines;
  private final WalWriter walWriter;
  private final OfflineStorage storage;
  private final LocalReplicas replicas;
  private final ClusterState savedState;
  private final LogOutlines outlines;
  private boolean isLogDamaged;

  /** Damage that a reader finds later must not start a repair, which would close engines. */
  private volatile boolean hasAppliedAll;

  OfflineReplicas(Path data, Consumer<String> report) throws IOException {
    directory = DataDirectory.open(data);
    map.update(new ClusterMapCache(directory.disk()).read().orElseThrow(this::withoutMap));
    savedState = state();
    map.saved(savedState);
    map.addListener(map::saved); // otherwise a survivor waits for a map that nobody saves
    directory.home().checkLogExists(directory.disk());
    engines = new Engines(data, CACHE_BYTES, CACHE_BYTES, threads);
    Wal wal =
        DataDirectoryCopy.openLog(
            directory.disk(), this::indexInEngine, report.andThen(_ -> isLogDamaged = true));
    wal.recovered().forEach(log -> logs.put(log.replica(), log));
    outlines = new LogOutlines(wal, DiskMembership.forkedShards(directory.disk()), isLogDamaged);
    walWriter = new WalWriter(wal);

    var context =
        new ReplicaContext(
            Clock.SYSTEM,
            directory.disk(),
            wal,
            NOBODY,
            new RoundTrips(),
            map,
            background.queues(),
            ReplicaContext.Limits.DEFAULT,
            new MovedBytes(),
            NodePressure.withoutPeers(),
            new EventLog(Clock.SYSTEM, map),
            ComparisonListener.NONE);
    storage = new OfflineStorage(context, engines, local);
    replicas =
        new LocalReplicas(
            node(),
            context,
            scheduler,
            storage,
            RaftOptions.DEFAULT,
            new JournalMemory(new HeapBudget(0).account(HeapShare.JOURNALS)),
            new RepairPolicy(RepairOptions.of(false), directory.disk(), Clock.SYSTEM));
    replicas.begin();
    refuseDamage();
    map.addListener(_ -> replicas.review());
    replicas.review();
    scheduler.everyTick(
        now -> {
          if (!hasAppliedAll) {
            replicas.tick(now);
          }
        });
    threads.start("wal", walWriter);
    threads.startAll("replicas", scheduler.tasks());
  }

  private IOException withoutMap() {
    return directory.home().identity().clusterId().isEmpty()
        ? new EmptyDiskException()
        : new IOException(
            "its node has belonged to a cluster, and the map of that cluster is lost");
  }

  private long indexInEngine(RecoveredReplica log) {
    Optional<Keyspace> keyspace =
        state().shard(log.base().shard()).flatMap(shard -> state().keyspace(shard.keyspace()));
    if (keyspace.isEmpty()) {
      return 0;
    }
    try (Engine engine = engines.open(keyspace.get().engine(), log.replica())) {
      return engine.appliedIndex();
    }
  }

  long node() {
    return directory.home().identity().nodeId();
  }

  /** With the end of meta's log on this disk, which may never have been committed. */
  ClusterState state() {
    return map.state().orElseThrow();
  }

  /** The map that the node has saved, which is committed. */
  ClusterState savedState() {
    return savedState;
  }

  /**
   * A Raft replica that has applied its log.
   *
   * @param hadLog false for one that only this salvage has made
   * @param survivor present if it may have applied uncommitted entries before the salvage
   */
  record Replayed(
      ReplayedShard shard, LogOutline log, boolean hadLog, Optional<Survivor> survivor) {}

  List<Replayed> replicasOf(Keyspace keyspace) {
    List<Replayed> found = new ArrayList<>();
    for (RaftReplica replica : running()) {
      storage
          .shardOf(replica, keyspace.id())
          .ifPresent(shard -> found.add(replayed(replica, shard)));
    }
    return found;
  }

  private Replayed replayed(RaftReplica replica, ReplayedShard shard) {
    Optional<Survivor> survivor = savedState.recoveries().survivor(replica.id());
    long committedIndex = survivor.isPresent() ? 0 : shard.committedIndex();
    return new Replayed(
        shard,
        outlines.of(replica.id(), position(replica), committedIndex),
        logs.containsKey(replica.id()),
        survivor);
  }

  /** The shards that have a log here, and whose keyspace nothing on this disk tells. */
  List<Long> unknownShards() {
    List<Long> running = running().stream().map(RaftReplica::id).toList();
    return logs.values().stream()
        .filter(log -> !running.contains(log.replica()))
        .map(log -> log.base().shard())
        .filter(shard -> shard >= state().next().shard())
        .sorted()
        .toList();
  }

  /** The replicas of a leaderless keyspace that have entered an epoch. */
  List<ReplicaPager> pagersOf(Keyspace keyspace, Consumer<String> report) {
    ClusterState state = state().keyspace(keyspace.id()).isPresent() ? state() : savedState;
    String name = state.keyspace(keyspace.id()).orElseThrow().name();
    List<ReplicaPager> pagers = new ArrayList<>();
    for (ShardDescriptor shard : state.allShardsOf(name).toList()) {
      Optional<NodeHealth.DamagedReplica> damage =
          damaged().filter(each -> each.shard() == shard.id()).findFirst();
      damage.ifPresent(
          found ->
              report.accept(
                  "shard %d: its replica is damaged: %s".formatted(shard.id(), found.cause())));
      Condition ofLog = isLogDamaged ? Condition.LOG_DAMAGED : Condition.COMPLETE;
      Condition ofFiles = damage.isPresent() ? Condition.DAMAGED : ofLog;
      local
          .leaderlessReplica(shard.id())
          .flatMap(replica -> replica.machine().as(RegisterMachine.class))
          .filter(machine -> machine.shardState().isPresent())
          .ifPresent(machine -> pagers.add(new ReplicaPager(machine, node(), ofFiles, report)));
    }
    return pagers;
  }

  private List<RaftReplica> running() {
    return Stream.of(local.replicas(), local.leaderlessReplicas(), replicas.survivors().running())
        .flatMap(Collection::stream)
        .toList();
  }

  /**
   * The last entry of the disk that a replica has applied. The only voter of a shard elects itself,
   * and adds entries that don't count.
   */
  private LogPosition position(RaftReplica replica) {
    long index = Math.min(replica.machine().engine().appliedIndex(), lastOnDisk(replica));
    RecoveredReplica log = logs.get(replica.id());
    return new LogPosition(index, log == null ? LogPosition.FOUNDING.term() : log.termAt(index));
  }

  /**
   * A Raft replica without its state would pass for an empty one. A leaderless one isn't opened, so
   * its shard counts as missing.
   */
  private void refuseDamage() {
    ClusterState state = state();
    refuse(
        damaged()
            .filter(each -> state.shard(each.shard()).filter(state::isLeaderless).isEmpty())
            .filter(each -> !isDropped(each)));
  }

  /** The damaged replicas that the cluster no longer needed. They don't make the salvage fail. */
  List<NodeHealth.DamagedReplica> damagedAndDropped() {
    return damaged().filter(this::isDropped).toList();
  }

  private boolean isDropped(NodeHealth.DamagedReplica damaged) {
    long replica = damaged.replica();
    return replica < savedState.next().replica()
        && savedState.recoveries().survivor(replica).isEmpty()
        && savedState
            .shard(damaged.shard())
            .filter(shard -> shard.place(replica).isPresent())
            .filter(
                shard ->
                    savedState.keyspace(shard.keyspace()).filter(Keyspace::isDropped).isEmpty())
            .isEmpty();
  }

  private static void refuse(Stream<NodeHealth.DamagedReplica> damaged) {
    Optional<String> cause = damaged.map(NodeHealth.DamagedReplica::cause).findFirst();
    if (cause.isPresent()) {
      throw new EngineException(EngineException.Reason.DAMAGED, cause.get());
    }
  }

  private Stream<NodeHealth.DamagedReplica> damaged() {
    return replicas.damage().replicas().stream().filter(NodeHealth.DamagedReplica::isDamaged);
  }

  /** Damage may close the store that a replica shares with sound ones, until they open again. */
  private boolean awaitsSoundReplicas() {
    List<Long> damaged = damaged().map(NodeHealth.DamagedReplica::replica).toList();
    List<Long> running = running().stream().map(RaftReplica::id).toList();
    return !damaged.isEmpty()
        && state().shards().stream()
            .flatMap(shard -> shard.replicaOn(node()).stream().boxed())
            .anyMatch(id -> logs.containsKey(id) && !damaged.contains(id) && !running.contains(id));
  }

  private long lastOnDisk(RaftReplica replica) {
    RecoveredReplica log = logs.get(replica.id());
    return log == null ? LogPosition.FOUNDING.index() : log.lastIndex();
  }

  /**
   * Returns when no replica has more to apply, the children of applied splits included.
   *
   * @return the shards whose logs have entries that can't be applied
   */
  List<Long> applyAll() {
    Map<Long, Long> before = Map.of();
    long changedNanos = System.nanoTime();
    while (true) {
      local.replicas().forEach(replica -> replica.knowCommitted(Long.MAX_VALUE));
      local.leaderlessReplicas().forEach(replica -> replica.knowCommitted(Long.MAX_VALUE));
      LockSupport.parkNanos(POLL_NANOS);
      // The review that a split asks for may run before the parent's new state shows the child.
      replicas.review();
      CompletableFuture.runAsync(() -> {}, background.queues()).join(); // replicas are opened there
      refuseDamage();
      Map<Long, Long> applied = new HashMap<>();
      running().forEach(replica -> applied.put(replica.id(), position(replica).index()));
      List<Long> behind =
          running().stream()
              .filter(
                  replica ->
                      applied.getOrDefault(replica.id(), 0L)
                          < Math.min(lastOnDisk(replica), replica.status().last()))
              .map(RaftReplica::shard)
              .sorted()
              .toList();
      if (!applied.equals(before)) {
        before = applied;
        changedNanos = System.nanoTime();
      } else if (System.nanoTime() - changedNanos
          >= (behind.isEmpty() && !awaitsSoundReplicas() ? 2 * POLL_NANOS : STUCK_NANOS)) {
        if (awaitsSoundReplicas()) {
          refuse(damaged());
        }
        hasAppliedAll = true;
        return behind;
      }
    }
  }

  @Override
  public void close() throws IOException {
    scheduler.stop();
    threads.join("replicas");
    storage.closeViews();
    background.close();
    walWriter.stop();
    threads.join("wal");
    engines.close();
    directory.close();
  }
}
