package dev.kvorum.kvnode.sim.checkers;

import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.engine.HashedKey;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.Transaction;
import dev.kvorum.kvnode.shard.machine.command.WriteGroup;
import dev.kvorum.kvnode.shard.machine.command.WriterRequest;
import dev.kvorum.kvnode.shard.machine.entry.DeleteKeys;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.RunTotals;
import dev.kvorum.kvnode.sim.SimFailure;
import dev.kvorum.kvnode.sim.checkers.KeyChanges.Change;
import dev.kvorum.kvnode.sim.clients.LockClient;
import dev.kvorum.kvnode.sim.clients.RangeKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The invariants of the keys' history, whichever shards own them over time. */
public final class KeyHistory {

  private static final TreeMap<Long, Long> NEVER_ACKNOWLEDGED = new TreeMap<>();

  private final RunTotals runTotals;
  private final WriterHistory writers;
  private final TransactionHistory transactions;
  private final Map<String, Outcome.OfWrite> outcomeOfName = new HashMap<>();
  private final Map<Long, Long> lastHolds = new LinkedHashMap<>();

  /** The index of each shard's last step, as a split: now, and when a cut's last hold arrived. */
  private final Map<Long, Long> lastSteps = new HashMap<>();

  private final Map<Long, Map<Long, Long>> stepsAtLastHold = new HashMap<>();
  private final Set<String> deletedInShards = new HashSet<>();
  private final KeyChanges keyChanges = new KeyChanges();

  /** The highest version of a key that was acknowledged by a time. */
  private final Map<String, TreeMap<Long, Long>> acknowledged = new HashMap<>();

  KeyHistory(RunTotals runTotals) {
    this.runTotals = runTotals;
    writers = new WriterHistory(runTotals);
    transactions = new TransactionHistory(runTotals);
  }

  public TransactionHistory transactions() {
    return transactions;
  }

  public WriterHistory writers() {
    return writers;
  }

  /** A client got the answer that its write has this version. */
  public void acknowledge(String key, long version, long atNanos) {
    TreeMap<Long, Long> ofKey = acknowledged.computeIfAbsent(key, _ -> new TreeMap<>());
    ofKey.put(atNanos, Math.max(version, newestAcknowledged(key, atNanos)));
  }

  /**
   * A client's stale read returned a value, or none, that is at least as new as this time.
   *
   * @param version 0 if the key was missing
   */
  public void readAsOf(String key, long version, long atNanos) {
    long newest = newestAcknowledged(key, atNanos);
    boolean fresh =
        version > 0
            ? version >= newest && keyChanges.contains(key, new Change(version, true))
            : newest == 0 || keyChanges.wasAbsentSince(newest, key);
    SimFailure.check(
        fresh,
        "a stale read is as new as it says",
        key,
        version,
        newest,
        atNanos,
        keyChanges.of(key));
  }

  /**
   * A scan showed some keys together.
   *
   * @param shown the version of each key; 0 if it was missing
   */
  void showsOneMoment(Map<String, Long> shown) {
    SimFailure.check(
        keyChanges.holdOnce(shown), "a page shows one moment of a shard", new TreeMap<>(shown));
  }

  /** How many changes any replica has applied so far. */
  public long moment() {
    return keyChanges.moments();
  }

  /** A leader gets the request for its view of a cut. */
  public void holdArrives(long cut) {
    lastHolds.put(cut, moment());
    stepsAtLastHold.put(cut, Map.copyOf(lastSteps));
  }

  void stepApplied(long shard, long index) {
    lastSteps.merge(shard, index, Math::max);
  }

  /** A step that a view lacks lets another shard take writes for its keys (safety rule B1). */
  public void cutHasView(long cut, CutShard view) {
    long step =
        stepsAtLastHold.getOrDefault(cut, Map.of()).getOrDefault(Long.parseLong(view.id()), 0L);
    SimFailure.check(
        step <= view.index(),
        "a cut has the steps that were committed when its last view was taken",
        view,
        step);
  }

  /** The ids of all cuts that have reached a leader, the oldest first. */
  public List<Long> cuts() {
    return List.copyOf(lastHolds.keySet());
  }

  /**
   * A cut that was asked for at a {@link #moment} has these keys. They must be those of a moment
   * after its last view was taken (safety rule B1).
   *
   * @param shown the version of each key; 0 if it is missing
   */
  public void cutShows(long cut, long askedAt, Map<String, Long> shown) {
    SimFailure.check(
        keyChanges.holdOnceSince(Math.max(askedAt, lastHolds.getOrDefault(cut, 0L)), shown),
        "a cut has what was committed when its last view was taken",
        new TreeMap<>(shown));
  }

  /** The last change of a key that any replica has applied. */
  public Optional<Change> latest(String key) {
    return keyChanges.latest(key);
  }

  public List<Change> changes(String key) {
    return keyChanges.of(key);
  }

  private long newestAcknowledged(String key, long atNanos) {
    Map.Entry<Long, Long> last =
        acknowledged.getOrDefault(key, NEVER_ACKNOWLEDGED).floorEntry(atNanos);
    return last == null ? 0 : last.getValue();
  }

  /** A command was applied for the first time, in the shard that owns its key. */
  void changed(Command command, Outcome.OfWrite outcome) {
    if (outcome instanceof Outcome.Locked
        || outcome instanceof Outcome.PartlyOwned
        || TransactionHistory.isOwnKey(command.key())
        || command instanceof Transaction batch
            && batch.hasReads()
            && batch.requestId().isEmpty()) {
      return;
    }
    if (WriterHistory.isOwnKey(command.key())) {
      writers.ended(command, outcome);
      return;
    }
    if (outcome instanceof Outcome.IdempotencyKeyReused
        || outcome instanceof Outcome.ReadOnly
        || command instanceof Command.Touch
        || LockClient.isLock(command.key())) {
      return;
    }
    if (isRepeatOrRefused(command, outcome)) {
      return;
    }
    switch (outcome) {
      case Outcome.OfTransaction _ -> {} // BatchClient checks them
      case Outcome.GroupWritten(List<Outcome> outcomes) -> {
        List<Command.Write> writes = ((WriteGroup) command).writes();
        for (int i = 0; i < writes.size(); i++) {
          if (outcomes.get(i) instanceof Outcome.OfWrite each) {
            changed(writes.get(i).with(command.requestId()), each);
          }
        }
      }
      case Outcome.Created(long version) -> changed(command, new Change(version, true));
      case Outcome.Replaced(long version) -> changed(command, new Change(version, true));
      case Outcome.Deleted(long version) -> changed(command, new Change(version, false));
      case Outcome.NothingToDelete _, Outcome.PreconditionFailed _ -> {}
      case Outcome.Added _,
          Outcome.NotANumber _,
          Outcome.OutOfRange _,
          Outcome.Superseded _,
          Outcome.TooManyWrites _,
          Outcome.IdempotencyKeyReused _,
          Outcome.Unknown _,
          Outcome.OfStep _,
          Outcome.Refusal _ ->
          throw new SimFailure("no applied write ends like this: " + outcome);
    }
  }

  /**
   * A shard has applied the deletion of a range for the first time. The model says which keys that
   * must have deleted, and gives each deletion the lowest version that it can have.
   */
  void deletedInShard(DeleteKeys command, Outcome.KeysDeleted outcome) {
    if (!RangeKeys.has(command.range().start())) {
      return; // of a directed test
    }
    var seen =
        new KeyRange(
            command.range().start(),
            outcome.next().map(HashedKey::bytes).orElse(command.range().end()));
    int expected = 0;
    for (String key : RangeKeys.ALL) {
      byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
      Change last = latest(key).orElse(new Change(0, false));
      if (seen.contains(bytes)
          && command.hashes().contains(PartitionKey.hash(bytes))
          && last.present()
          && last.version() <= command.upToVersion()) {
        expected++;
        keyChanges.add(key, new Change(last.version() + 1, false));
        deletedInShards.add(key + "@" + last.version());
        runTotals.count("keys deleted in their shards");
      }
    }
    SimFailure.check(
        expected == outcome.keys(),
        "a shard deletes the keys that are older than the deletion",
        expected,
        outcome.keys());
  }

  /** Whether a shard has deleted this version of a key as part of a range. */
  public boolean wasDeletedInShard(String keyAtVersion) {
    return deletedInShards.contains(keyAtVersion);
  }

  /** The writers of these keys are nodes without a replica of the shard. */
  private boolean isRepeatOrRefused(Command command, Outcome.OfWrite outcome) {
    return switch (command.requestId().orElse(null)) {
      case null -> false;
      case IdempotencyKey(byte[] name) ->
          isRepeat(new String(name, StandardCharsets.UTF_8), outcome);
      case WriterRequest request ->
          outcome instanceof Outcome.Superseded
              || outcome instanceof Outcome.IdempotencyTableFull
              || command instanceof Command.Write
                  && isRepeat(request + Arrays.toString(command.key()), outcome);
    };
  }

  private boolean isRepeat(String name, Outcome.OfWrite outcome) {
    Outcome.OfWrite before = outcomeOfName.putIfAbsent(name, outcome);
    SimFailure.check(
        before == null || before.equals(outcome),
        "a repeat gets the first answer",
        before,
        outcome);
    if (before != null) {
      runTotals.count("repeats applied once");
    }
    return before != null;
  }

  private void changed(Command command, Change change) {
    keyChanges.add(new String(command.key(), StandardCharsets.UTF_8), change);
  }
}
