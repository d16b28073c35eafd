package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.health.KnownHealth;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.register.KeyJournal;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The replicas on this node, by shard and by replica id. */
public final class LocalShards {

  private final Clock clock;
  private final BooleanSupplier hasRoom;
  private final ReadLimit limit;
  private final Map<Long, LocalShard> byShard = new ConcurrentHashMap<>();
  private final Map<Long, RaftReplica> byReplica = new ConcurrentHashMap<>();

  /** By shard: replicas of leaderless keyspaces, each the only member of its group. */
  private final Map<Long, RaftReplica> leaderless = new ConcurrentHashMap<>();

  private final LocalSweeps sweeps;
  private final KnownHealth health = new KnownHealth();
  private final TransactionStats transactions = new TransactionStats();
  private final ReturningPeers returningPeers;
  private final ScanMemory scanMemory;
  private final ScanBatcher scanBatcher;
  private final SlowSeeks slowSeeks = new SlowSeeks();

  public LocalShards(Clock clock, BooleanSupplier hasRoom) {
    this(clock, hasRoom, ReadLimit.OF_PROCESS, HeapBudget.ofThisJvm());
  }

  /**
   * @param hasRoom whether the disk takes more than deletions
   */
  public LocalShards(Clock clock, BooleanSupplier hasRoom, ReadLimit limit, HeapBudget heap) {
    this.clock = clock;
    returningPeers = new ReturningPeers(clock);
    scanMemory = new ScanMemory(heap, clock);
    scanBatcher = new ScanBatcher(clock, limit.processors());
    sweeps = new LocalSweeps(clock);
    this.hasRoom = hasRoom;
    this.limit = limit;
  }

  /**
   * Where a shard has two replicas here, as while another replica still needs the old one, {@link
   * #shard} finds the newer.
   */
  public void add(ShardDescriptor descriptor, RaftReplica replica) {
    byReplica.put(replica.id(), replica);
    byShard.merge(
        descriptor.id(),
        new LocalShard(replica, clock, hasRoom, limit),
        (there, added) -> there.replica().id() > replica.id() ? there : added);
  }

  /** Adds a replica of a leaderless shard, which none of the other methods finds. */
  public void addLeaderless(RaftReplica replica) {
    leaderless.merge(
        replica.shard(), replica, (there, added) -> there.id() > added.id() ? there : added);
  }

  public Optional<RaftReplica> leaderlessReplica(long shard) {
    return Optional.ofNullable(leaderless.get(shard));
  }

  public ReturningPeers returningPeers() {
    return returningPeers;
  }

  public Collection<RaftReplica> leaderlessReplicas() {
    return leaderless.values();
  }

  /** After the replicas have stopped, and before the engines are closed. */
  public void saveJournals() {
    for (RaftReplica replica : leaderless.values()) {
      try {
        RegisterMachine.of(replica.machine()).journal().save(replica.machine().engine());
      } catch (EngineException e) {
        e.throwUnlessDamage(); // the other replicas sweep instead
      }
    }
  }

  public LocalSweeps sweeps() {
    return sweeps;
  }

  public ScanMemory scanMemory() {
    return scanMemory;
  }

  ScanBatcher scanBatcher() {
    return scanBatcher;
  }

  SlowSeeks slowSeeks() {
    return slowSeeks;
  }

  Clock clock() {
    return clock;
  }

  public TransactionStats transactions() {
    return transactions;
  }

  public KnownHealth health() {
    return health;
  }

  /** Removes this replica only, not a newer one of the same shard. */
  public void remove(RaftReplica replica) {
    leaderless.remove(replica.shard(), replica);
    sweeps.remove(replica.id());
    replica
        .machine()
        .as(RegisterMachine.class)
        .map(RegisterMachine::journal)
        .ifPresent(KeyJournal::clear);
    byReplica.remove(replica.id(), replica);
    byShard.computeIfPresent(
        replica.shard(), (_, shard) -> shard.replica() == replica ? null : shard);
  }

  public Optional<RaftReplica> replica(long replica) {
    return Optional.ofNullable(byReplica.get(replica));
  }

  public Optional<RaftReplica> replicaOfShard(long shard) {
    return shard(shard).map(LocalShard::replica);
  }

  /** The committed entries that a shard's replica here has yet to apply. */
  public long backlog(long shard) {
    return replicaOfShard(shard)
        .map(RaftReplica::status)
        .map(status -> status.commit() - status.applied())
        .orElse(0L);
  }

  public Collection<RaftReplica> replicas() {
    return byReplica.values();
  }

  /**
   * Waits until the map of this node has all that meta has committed. Returns false if that fails
   * by the deadline.
   */
  public boolean refreshMap(long deadlineNanos) {
    return shard(ShardDescriptor.META)
        .filter(meta -> meta.catchUp(deadlineNanos).isEmpty())
        .isPresent();
  }

  Optional<LocalShard> shard(long id) {
    return Optional.ofNullable(byShard.get(id));
  }
}
