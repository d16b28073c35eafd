package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.Operation.Merge;
import dev.kvorum.kvnode.meta.nodes.StopPermit;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.raft.HardState;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The history of the whole cluster, and its invariants. It has a {@link GroupHistory} for each
 * shard.
 */
public final class ClusterHistory {

  /** How a merge was decided, which never changes (safety rule 21). */
  private enum Decision {
    ABSORB,
    UNFREEZE
  }

  private final Map<Long, GroupHistory> groups = new HashMap<>();

  /** Replicas that are groups of their own. */
  private final Set<Long> leaderless = new HashSet<>();

  /** Those of them that have started from an old copy of their log. */
  private final Set<Long> copied = new HashSet<>();

  private final Map<Long, Decision> merges = new HashMap<>();
  private final Set<Long> leaving = new HashSet<>();
  private final Set<StopPermit> permits = new HashSet<>();
  private final Set<Long> removed = new HashSet<>();
  private final Set<ClusterState> checkedMaps = Collections.newSetFromMap(new IdentityHashMap<>());

  /** By shard: the settings that any of its replicas has applied. */
  private final Map<Long, Set<ShardSettings>> settings = new HashMap<>();

  private final RegisterHistory registers;
  private final RunTotals runTotals;
  private final KeyHistory keys;
  private final Set<ShardComparison> comparisons = new HashSet<>(Set.of(ShardComparison.NONE));
  private int level = FeatureLevel.OLDEST;
  private boolean allowsSuspects;
  private Optional<ClusterState> newestMap = Optional.empty();

  public ClusterHistory(RunTotals runTotals) {
    this.runTotals = runTotals;
    keys = new KeyHistory(runTotals);
    registers = new RegisterHistory(runTotals);
  }

  /** The highest feature level for which meta has committed a raise, and at least the floor. */
  public int level() {
    return level;
  }

  void levelRaised(int raised) {
    if (raised > level) {
      runTotals.count("upgrades finished");
      level = raised;
    }
  }

  public KeyHistory keys() {
    return keys;
  }

  public RegisterHistory registers() {
    return registers;
  }

  public GroupHistory group(long shard) {
    return groups.computeIfAbsent(shard, id -> new GroupHistory(id, runTotals, keys));
  }

  /** A replica of a leaderless shard: its log has nothing in common with those of the others. */
  public void addLeaderless(long replica) {
    leaderless.add(replica);
  }

  /** A leaderless replica on an old disk elects itself, and writes its log anew. */
  public void addOldCopy(long replica) {
    copied.add(replica);
  }

  public boolean isLeaderless(long replica) {
    return leaderless.contains(replica);
  }

  GroupHistory groupOf(long shard, long replica) {
    return group(isLeaderless(replica) ? -replica : shard);
  }

  /** A replica has applied an entry, with this outcome. */
  void applied(long shard, long replica, Entry entry, WriteResult end, boolean asked) {
    groupOf(shard, replica).applied(replica, entry, end, asked);
    if (entry.kind() == EntryKind.SHARD) {
      keys().stepApplied(shard, entry.index());
    }
  }

  /** An entry is in a replica's engine, but its outcome was lost. */
  void appliedWithoutOutcome(long shard, long replica, Entry entry) {
    groupOf(shard, replica).appliedWithoutOutcome(replica, entry);
    if (entry.kind() == EntryKind.SHARD) {
      keys().stepApplied(shard, entry.index());
    }
  }

  /** A replica's state machine has applied these entries. */
  void reached(long shard, long replica, List<Entry> entries, StateMachine machine) {
    if (isLeaderless(replica)) {
      registers.applied(replica, entries, machine);
    } else {
      machine.shardState().ifPresent(state -> settingsOf(shard).add(state.settings()));
    }
  }

  private Set<ShardSettings> settingsOf(long shard) {
    return settings.computeIfAbsent(shard, _ -> new HashSet<>());
  }

  /** Checks that no shard of a keyspace serves when its name is free (safety rule A2). */
  private void checkClosed(ClusterState map, Keyspace dropped) {
    for (ShardDescriptor shard : map.shardsOf(dropped.name())) {
      SimFailure.check(
          settingsOf(shard.id()).contains(dropped.settings()),
          "a name is free only when its shards are closed",
          shard);
    }
  }

  /** Whether a merge has been decided so far. */
  public boolean hasMerged() {
    return merges.containsValue(Decision.ABSORB);
  }

  /** The newest map that any node has had, also one that is down now. */
  public Optional<ClusterState> newestMap() {
    return newestMap;
  }

  /** Takes a node's map of the cluster, and checks its dropped keyspaces and its merges. */
  public void knows(ClusterState map) {
    if (!checkedMaps.add(map)) {
      return;
    }
    if (newestMap.filter(known -> known.version() >= map.version()).isEmpty()) {
      newestMap = Optional.of(map);
    }
    map.keyspaces().stream()
        .filter(keyspace -> keyspace.isDropped() && !keyspace.isLeaderless())
        .forEach(dropped -> checkClosed(map, dropped));

    map.shards().stream()
        .filter(shard -> comparisons.add(shard.comparison()))
        .forEach(this::compared);
    registers.knows(map);
    removed.addAll(map.removedNodes());
    map.shards().stream()
        .filter(map::isLeaderless)
        .flatMap(shard -> shard.replicas().stream())
        .filter(place -> place.standing() == IntendedRole.LEAVING && leaving.add(place.replica()))
        .forEach(_ -> runTotals.count("leaderless replicas that left"));
    map.permit().filter(permits::add).ifPresent(_ -> runTotals.count("permits to stop"));
    map.merges()
        .forEach(
            merge ->
                decided(merge)
                    .ifPresent(
                        now ->
                            SimFailure.check(
                                now == merges.computeIfAbsent(merge.id(), _ -> now),
                                "a merge is decided once",
                                merge)));
  }

  private void compared(ShardDescriptor shard) {
    runTotals.count(shard.comparison().hasFailed() ? "comparisons failed" : "shards compared");
    SimFailure.check(
        allowsSuspects || shard.comparison().suspects().isEmpty(),
        "no sound replica is a suspect",
        shard);
  }

  /** A replica is damaged from now on. */
  public void allowSuspects() {
    allowsSuspects = true;
  }

  /** Whether any node's map says that a node was removed. */
  public boolean hasRemoved(long node) {
    return removed.contains(node);
  }

  private static Optional<Decision> decided(Merge merge) {
    return switch (merge.phase()) {
      case ABSORBING, ADOPTING, RETIRED -> Optional.of(Decision.ABSORB);
      case UNFREEZING, UNFROZEN -> Optional.of(Decision.UNFREEZE);
      case FREEZING, PLANNED, COPYING, PROMOTING, LEAVING, SPLITTING, MERGING -> Optional.empty();
    };
  }

  /** The status of a replica has changed. */
  public void watched(long shard, long replica, RaftStatus before, RaftStatus now) {
    SimFailure.check(now.term() >= before.term(), "terms never fall", replica, before, now);
    SimFailure.check(
        now.commit() >= before.commit(), "the commit index never falls", replica, before, now);
    SimFailure.check(
        now.applied() >= before.applied(), "the applied index never falls", replica, before, now);
    SimFailure.check(
        now.base() >= before.base(), "a log never begins earlier", replica, before, now);
    SimFailure.check(
        now.applied() <= now.commit(), "only what is committed is applied", replica, now);
    SimFailure.check(now.commit() <= now.last(), "only what is there is committed", replica, now);
    if (now.quiet() && !before.quiet()) {
      runTotals.count(now.leads() ? "leaders gone to rest" : "followers gone to rest");
      SimFailure.check(
          now.commit() == now.last(),
          "a shard goes quiet only when all is committed",
          replica,
          now);
    }
    if (copied.contains(replica)) {
      return;
    }
    if (now.leads()) {
      groupOf(shard, replica).leads(replica, now);
      if (before.leads() && before.term() == now.term()) {
        promotes(replica, before, now);
      }
    } else if (now.leader() != HardState.NOBODY) {
      groupOf(shard, replica).follows(replica, now);
    }
  }

  /** Checks that a new voter has entries of the log (safety rule 15). */
  private void promotes(long replica, RaftStatus before, RaftStatus now) {
    for (long voter : now.members().voters()) {
      if (voter != replica && !before.members().voters().contains(voter)) {
        runTotals.count("replicas promoted");
        SimFailure.check(
            now.match().getOrDefault(voter, 0L) > 0,
            "a new voter has entries of the log",
            replica,
            voter,
            now);
      }
    }
  }
}
