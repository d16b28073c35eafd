package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.StateMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterCommand;
import dev.kvorum.kvnode.shard.machine.register.RegisterMachine;
import dev.kvorum.kvnode.shard.machine.register.RegisterPage;
import dev.kvorum.kvnode.shard.machine.register.RegisterReader;
import dev.kvorum.kvnode.shard.machine.register.RegisterValue;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.clients.LeaderlessClients;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The history of all leaderless replicas, and its invariants. */
public final class RegisterHistory {

  private record KeyAt(long replica, String key) {}

  private final Map<Long, Long> appliedByReplica = new HashMap<>();
  private final Map<KeyAt, Long> highestVersions = new HashMap<>();
  private final Map<Long, String> writesByVersion = new HashMap<>();

  private final Map<Long, String> lastKeyByReplica = new HashMap<>();
  private final Map<String, Long> highestDeletions = new HashMap<>();
  private final Map<String, Long> acknowledgedByMajority = new HashMap<>();
  private final JournalHistory journals;
  private long mapVersion;

  RegisterHistory(RunTotals totals) {
    journals = new JournalHistory(this, totals);
  }

  public void acknowledgedByMajority(String key, long version) {
    acknowledgedByMajority.merge(key, version, Math::max);
  }

  /** The highest version of each key that a majority has acknowledged up to now. */
  public Map<String, Long> acknowledgedByMajority() {
    return new TreeMap<>(acknowledgedByMajority);
  }

  /** Checks that a client has written this value with this version. */
  public void checkWritten(byte[] key, byte[] value, long version) {
    String what = text(key) + Optional.of(text(value));
    SimFailure.check(what.equals(writesByVersion.get(version)), "a row was written", what, version);
  }

  /**
   * Checks that every majority of the voters of a new map has all acknowledged values (rule L7).
   */
  void knows(ClusterState map) {
    if (map.version() > mapVersion) {
      mapVersion = map.version();
      acknowledgedByMajority.forEach(
          (key, version) ->
              LeaderlessClients.shardOf(map, key)
                  .filter(_ -> !mayBeDeleted(key, version))
                  .ifPresent(shard -> checkMajorities(shard, key, version)));
    }
  }

  private void checkMajorities(ShardDescriptor shard, String key, long version) {
    long lacking =
        shard.voters().stream()
            .filter(voter -> highestVersion(voter.replica(), key) < version)
            .count();
    SimFailure.check(
        lacking <= shard.voters().size() / 2,
        "each majority has an acknowledged write",
        key,
        version,
        shard);
  }

  /** Whether any replica has got a deletion of this version or a later one. */
  public boolean mayBeDeleted(String key, long version) {
    return highestDeletions.getOrDefault(key, 0L) >= version;
  }

  /** The highest version of a key that a replica has ever had. */
  public long highestVersion(long replica, String key) {
    return highestVersions.getOrDefault(new KeyAt(replica, key), 0L);
  }

  public Optional<String> lastKey(long replica) {
    return Optional.ofNullable(lastKeyByReplica.get(replica));
  }

  /** A replica has applied entries, maybe once more after a restart. */
  void applied(long replica, List<Entry> entries, StateMachine machine) {
    var reader = new RegisterReader(machine);
    long before = appliedByReplica.getOrDefault(replica, 0L);
    appliedByReplica.merge(replica, entries.getLast().index(), Math::max);
    for (Entry entry : entries) {
      if (entry.index() > before && entry.kind() == EntryKind.COMMAND) {
        switch (RegisterCommand.decode(entry.data())) {
          case RegisterCommand.Write write -> {
            write.rows().forEach(this::written);
            write.rows().forEach(row -> checkNotOlder(replica, row.key(), reader));
          }
          case RegisterCommand.Copy copy ->
              copy.rows().forEach(row -> checkNotOlder(replica, row.key(), reader));
          // Not the command's positions: a replica refuses those of another epoch.
          case RegisterCommand.Followed _ ->
              journals.followed(replica, RegisterMachine.of(machine).journal().state().followed());
          case RegisterCommand.Enter _, RegisterCommand.Compared _, RegisterCommand.Forget _ -> {}
        }
      }
    }
    if (entries.getLast().index() > before) {
      journals.reached(replica, RegisterMachine.of(machine).journal().state().end());
    }
  }

  private void written(RegisterPage.Row write) {
    String what = text(write.key()) + write.value().value().map(RegisterHistory::text);
    String first = writesByVersion.computeIfAbsent(write.value().version(), _ -> what);
    SimFailure.check(first.equals(what), "no two writes have the same version", first, what);
    if (write.isDeletion()) {
      highestDeletions.merge(text(write.key()), write.value().version(), Math::max);
    }
  }

  private void checkNotOlder(long replica, byte[] key, RegisterReader reader) {
    RegisterValue stored = reader.find(key, reader.epoch()).orElse(RegisterValue.NOTHING);
    var at = new KeyAt(replica, text(key));
    lastKeyByReplica.put(replica, at.key());
    journals.stored(replica, at.key(), stored.version());
    long highest = highestVersions.merge(at, stored.version(), Math::max);
    SimFailure.check(
        stored.value().isEmpty() || stored.version() == highest,
        "a deleted value never comes back",
        at,
        stored.version(),
        highest);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
