package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.shard.machine.register.JournalPosition;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a leaderless replica has all writes that another one had at the position which it
 * notes for that one's journal (rule L14).
 */
public final class JournalHistory {

  public static final String FETCHES = "leaderless fetches by journal";
  public static final String GAPS = "gaps in journals";
  public static final String GAPS_CLOSED = "gaps in journals closed by sweeps";

  private record Stored(String key, long version) {}

  private record Place(long replica, JournalPosition position) {}

  private record Pair(long reader, long other) {}

  private final RegisterHistory registers;
  private final RunTotals totals;
  private final Map<Long, List<Stored>> storedByReplica = new HashMap<>();
  private final Map<Place, Integer> storedBefore = new HashMap<>();
  private final Map<Pair, Integer> checked = new HashMap<>();
  private final Map<Long, Set<Long>> followedByReplica = new HashMap<>();
  private final Set<Pair> gaps = new HashSet<>();

  JournalHistory(RegisterHistory registers, RunTotals totals) {
    this.registers = registers;
    this.totals = totals;
  }

  void stored(long replica, String key, long version) {
    storedBy(replica).add(new Stored(key, version));
  }

  /** A replica has applied a batch for the first time. */
  void reached(long replica, JournalPosition end) {
    storedBefore.putIfAbsent(new Place(replica, end), storedBy(replica).size());
  }

  void followed(long replica, Map<Long, JournalPosition> positions) {
    positions.forEach(
        (other, position) -> {
          var pair = new Pair(replica, other);
          check(pair, storedBefore.getOrDefault(new Place(other, position), 0));
          if (gaps.remove(pair)) {
            totals.count(GAPS_CLOSED);
          }
        });
    for (long other : followedByReplica.getOrDefault(replica, Set.of())) {
      if (!positions.containsKey(other)) {
        gaps.add(new Pair(replica, other));
        totals.count(GAPS); // or the other one has left
      }
    }
    followedByReplica.put(replica, positions.keySet());
  }

  private void check(Pair pair, int count) {
    for (int i = checked.getOrDefault(pair, 0); i < count; i++) {
      Stored write = storedBy(pair.other()).get(i);
      SimFailure.check(
          registers.highestVersion(pair.reader(), write.key()) >= write.version()
              || registers.mayBeDeleted(write.key(), write.version()),
          "a replica has all writes before its position in a journal",
          pair,
          write);
    }
    checked.merge(pair, count, Math::max);
  }

  private List<Stored> storedBy(long replica) {
    return storedByReplica.computeIfAbsent(replica, _ -> new ArrayList<>());
  }
}
