package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.meta.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.Clock;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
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

  private final Map<Long, Sweeps> sweeps = new ConcurrentHashMap<>();

  /**
   * The sweeps of a leaderless replica.
   *
   * @param nodes that it was compared with in the epoch: what it has taken over once stays
   * @param wholeNanos when it was last compared with all others, in any epoch
   */
  private record Sweeps(long epoch, Set<Long> nodes, OptionalLong wholeNanos) {

    Sweeps and(Sweeps later) {
      Set<Long> all = new TreeSet<>(later.nodes);
      if (later.epoch == epoch) {
        all.addAll(nodes);
      }
      return new Sweeps(
          later.epoch, all, later.wholeNanos.isPresent() ? later.wholeNanos : wholeNanos);
    }
  }

  public LocalShards(Clock clock, BooleanSupplier hasRoom) {
    this(clock, hasRoom, ReadLimit.OF_PROCESS);
  }

  /**
   * @param hasRoom whether the disk takes more than deletions
   */
  public LocalShards(Clock clock, BooleanSupplier hasRoom, ReadLimit limit) {
    this.clock = clock;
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

  public Collection<RaftReplica> leaderlessReplicas() {
    return leaderless.values();
  }

  /**
   * A leaderless replica has just compared its keys with those on other nodes.
   *
   * @param isWhole whether on all that have a replica
   */
  public void swept(long replica, long epoch, Collection<Long> nodes, boolean isWhole) {
    OptionalLong wholeNanos = isWhole ? OptionalLong.of(clock.nanos()) : OptionalLong.empty();
    sweeps.merge(replica, new Sweeps(epoch, Set.copyOf(nodes), wholeNanos), Sweeps::and);
  }

  /** The nodes whose replicas a leaderless replica was compared with in its epoch. */
  public List<Long> sweptNodes(RaftReplica replica) {
    long epoch = replica.machine().shardState().map(ShardState::epoch).orElse(0L);
    Sweeps last = sweeps.get(replica.id());
    return last != null && last.epoch() == epoch ? List.copyOf(last.nodes()) : List.of();
  }

  OptionalLong millisSinceSweep(long replica) {
    Sweeps last = sweeps.get(replica);
    return last == null || last.wholeNanos().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(
            Duration.ofNanos(clock.nanos() - last.wholeNanos().getAsLong()).toMillis());
  }

  /** Removes this replica only, not a newer one of the same shard. */
  public void remove(RaftReplica replica) {
    leaderless.remove(replica.shard(), replica);
    sweeps.remove(replica.id());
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

  public Collection<RaftReplica> replicas() {
    return byReplica.values();
  }

  Optional<LocalShard> shard(long id) {
    return Optional.ofNullable(byShard.get(id));
  }
}
