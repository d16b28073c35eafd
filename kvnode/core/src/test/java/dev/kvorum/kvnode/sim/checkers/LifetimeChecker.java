package dev.kvorum.kvnode.sim.checkers;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.sim.SimContext;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.SimClient;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the lives of keys with true time, by "How long a key lives" in {@code
 * docs/reference/limits.md}. Each key is written once, and has an earliest and a latest end. All
 * times are true milliseconds since the run began.
 */
public final class LifetimeChecker {

  /** What the time in which all nodes were off does to the keys from before. */
  public enum Outage {
    COUNTS,

    MAY_COUNT,
    AWAITS_DECISION,
    /** The outage follows a step back of the date, so a part of it may need a decision. */
    MAY_AWAIT_DECISION,
    /** The outage may count only once an earlier one is decided. */
    QUEUED
  }

  private static final long TOLERANCE_MILLIS = 1_000;

  /** What each new leader, each merge and each pause of a process may add to a life. */
  private static final long INTERRUPTION_MILLIS = 10_000;

  /** An idle shard with deadlines logs its time at least this often. */
  private static final long UNLOGGED_MILLIS_MAX = Duration.ofHours(1).toMillis();

  private static final class Life {
    final int hash;
    final Set<Long> merges = new HashSet<>();
    long earliestEnd;
    long latestEnd;
    long undecidedMillis;
    long queuedMillis;
    long doubtedMillis;

    Life(String key, long end) {
      hash = PartitionKey.hash(SimClient.bytes(key));
      earliestEnd = end - TOLERANCE_MILLIS;
      latestEnd = end + TOLERANCE_MILLIS;
    }

    void widen(long earlierMillis, long laterMillis) {
      earliestEnd -= earlierMillis;
      latestEnd += laterMillis;
    }

    void postpone(long millis) {
      widen(-millis, millis);
    }
  }

  private final SimContext context;
  private final Map<String, Life> lives = new HashMap<>();
  private final Map<Long, Integer> leadersByShard = new HashMap<>();

  /** Reads that began earlier may find keys after their latest end. */
  private long punctualFrom;

  public LifetimeChecker(SimContext context) {
    this.context = context;
  }

  public long now() {
    return context.now() / MILLI;
  }

  public void sent(String key, long ttlMillis) {
    update();
    lives.put(key, new Life(key, now() + ttlMillis));
  }

  public void acknowledged(String key, long sentAt) {
    lives.get(key).widen(0, now() - sentAt);
  }

  /** Checks the answer to a read of an acknowledged key. */
  public void read(String key, long sentAt, Outcome.OfRead outcome) {
    update();
    switch (outcome) {
      case Outcome.Found _ -> checkNotLate(key, sentAt, 0);
      case Outcome.Missing _ -> {
        checkNotEarly(key, 0);
        context.totals().count("reads of expired keys");
      }
      case Outcome.Refusal _ -> {}
    }
  }

  /**
   * Checks the rest of a key's life, as a node of a settled cluster reports it. A follower that has
   * restarted counts on from the shard's last entry.
   */
  public void hasLeft(String key, SimNode node, long sentAt, long ttlMillis) {
    boolean leads =
        node.map().orElseThrow().shardsOf(ClusterState.DEFAULT_KEYSPACE).stream()
            .filter(shard -> shard.range().contains(lives.get(key).hash))
            .flatMap(shard -> node.replica(shard.id()).stream())
            .anyMatch(RaftReplica::leads);
    checkNotEarly(key, ttlMillis);
    checkNotLate(key, sentAt, ttlMillis - (leads ? 0 : UNLOGGED_MILLIS_MAX));
    context.totals().count("remaining lives checked");
  }

  private void checkNotEarly(String key, long leftMillis) {
    long early = lives.get(key).earliestEnd - (now() + leftMillis);
    SimFailure.check(early <= 0, "no key expires early", key, Duration.ofMillis(early), leftMillis);
  }

  private void checkNotLate(String key, long sentAt, long leftMillis) {
    long late = sentAt + leftMillis - lives.get(key).latestEnd;
    SimFailure.check(
        late <= 0 || sentAt < punctualFrom,
        "no key outlives its TTL",
        key,
        Duration.ofMillis(late),
        leftMillis);
  }

  /** Keys may be overdue until {@link #demandPunctuality}, as while no date is agreed. */
  public void allowOverdueKeys() {
    punctualFrom = Long.MAX_VALUE;
  }

  public void demandPunctuality() {
    punctualFrom = now();
  }

  /** Running nodes take skipped time for a pause, and remove its expired keys only now. */
  public void wasIdle() {
    punctualFrom = now() + TOLERANCE_MILLIS;
    lives.values().forEach(life -> life.widen(0, INTERRUPTION_MILLIS));
  }

  /** All nodes have been off for this long, up to now. */
  public void wasOff(long millis, Outage outage) {

    for (Life life : lives.values()) {
      switch (outage) {
        case COUNTS -> {}

        case MAY_COUNT -> life.widen(0, millis);
        case MAY_AWAIT_DECISION -> {
          life.widen(0, millis + UNLOGGED_MILLIS_MAX);
          life.doubtedMillis += millis;
        }
        case QUEUED -> {
          life.widen(0, millis);
          life.queuedMillis += millis;
        }
        case AWAITS_DECISION -> {
          // The gap begins at the shard's last entry, which may be an hour before the outage.
          life.postpone(millis);
          life.widen(0, UNLOGGED_MILLIS_MAX);
          life.undecidedMillis += millis;
        }
      }
    }
  }

  public void decided(TimeCommand.Decision decision) {
    for (Life life : lives.values()) {
      if (decision == TimeCommand.Decision.COUNT) {
        life.postpone(-life.undecidedMillis);
        life.widen(0, -life.doubtedMillis);
      }
      life.doubtedMillis = 0;
      life.widen(0, -life.queuedMillis);
      life.queuedMillis = 0;
      life.undecidedMillis = 0;
    }
  }

  /** Widens the bounds by what has happened since the last call. Call it during each merge. */
  public void update() {

    context
        .history()
        .newestMap()
        .ifPresent(
            map ->
                map.allShardsOf(ClusterState.DEFAULT_KEYSPACE)
                    .forEach(shard -> update(map, shard)));
  }

  private void update(ClusterState map, ShardDescriptor shard) {
    int leaders = context.history().group(shard.id()).leaders();
    int newLeaders = leaders - leadersByShard.getOrDefault(shard.id(), 0);
    leadersByShard.put(shard.id(), leaders);

    List<Long> merges =
        map.merges()
            .filter(merge -> merge.shardsIn(map).contains(shard.id()))
            .map(Operation::id)
            .toList();
    for (Life life : lives.values()) {
      if (shard.range().contains(life.hash)) {
        life.widen(0, newLeaders * INTERRUPTION_MILLIS);
        if (life.merges.addAll(merges)) {
          life.widen(0, INTERRUPTION_MILLIS);
        }
      }
    }
  }
}
