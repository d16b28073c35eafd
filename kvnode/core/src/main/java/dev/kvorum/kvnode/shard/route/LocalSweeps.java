package dev.kvorum.kvnode.shard.route;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The state of the sweeps of the leaderless replicas here, by replica. Thread-safe. */
public final class LocalSweeps {

  private final Clock clock;
  private final Map<Long, Integer> requests = new ConcurrentHashMap<>();
  private volatile Predicate<RaftReplica> current = _ -> false;
  private final Map<Long, Sweeps> sweeps = new ConcurrentHashMap<>();

  /**
   * The sweeps of a leaderless replica.
   *
   * @param nodes all nodes that the replica was compared with in this epoch. Earlier sweeps count
   *     too, because the replica keeps the keys that it has taken over
   * @param wholeNanos when the replica was last compared with all other replicas, in any epoch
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

  LocalSweeps(Clock clock) {
    this.clock = clock;
  }

  /**
   * A leaderless replica has just compared its keys with the replicas on some other nodes.
   *
   * @param isWhole whether {@code nodes} includes every other node that has a replica of the shard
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

  /** A replica has missed a write. */
  public void request(long replica) {
    requests.merge(replica, 1, Integer::sum);
  }

  public int timesRequested(long replica) {
    return requests.getOrDefault(replica, 0);
  }

  /** Tells, on any thread, whether a replica has all writes of the nodes that it reaches. */
  public void setCurrent(Predicate<RaftReplica> test) {
    current = test;
  }

  boolean isCurrent(RaftReplica replica) {
    return current.test(replica);
  }

  void remove(long replica) {
    sweeps.remove(replica);
    requests.remove(replica);
  }
}
