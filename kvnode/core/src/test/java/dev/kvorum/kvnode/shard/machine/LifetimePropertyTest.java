package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shards whose times are years apart go through outages, steps of the date, splits and merges. The
 * rest of each key's life is compared with a model that knows the true time and has no shards.
 */
class LifetimePropertyTest {

  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final long LIMIT = 45 * DAY;
  private static final long LEFT_OUT = 10_000;
  private static final int KEYS = 40;

  /** A log of 0.6.0 has dates without a history. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noKeyEndsEarlyAndEachHasItsExactLifeOnceAllGapsAreCounted(boolean keepsHistory) {
    for (long seed = 1; seed <= 60; seed++) {
      try {
        new Run(seed, keepsHistory).run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /**
   * @param endMillis the date at which it ends if all outages count
   * @param undecidedMillis how much later it ends if the long outages are dismissed
   */
  private record Life(long endMillis, long undecidedMillis) {}

  private static final class Run {

    private final SplittableRandom random;
    private final LineageModel node = new LineageModel();
    private final Map<Long, ScriptedLog> logs = new TreeMap<>();
    private final Map<String, Life> lives = new TreeMap<>();
    private long date = ScriptedLog.BEGIN_MILLIS;
    private boolean isDateAgreed = true;
    private long shards;

    private final boolean keepsHistory;

    /** How far the nodes' date is behind the true one. */
    private long behindMillis;

    private DateJumps remembered = DateJumps.NONE;

    Run(long seed, boolean keepsHistory) {
      this.keepsHistory = keepsHistory;
      random = new SplittableRandom(seed);
      for (HashRange range : HashRange.even(4)) {
        var log = new ScriptedLog(node.begin(ShardState.begin(++shards, range, 1)));
        log.setMillis(date + random.nextLong(-10_000 * DAY, 100_000 * DAY));
        log.expire(1);
        logs.put(shards, log);
      }
    }

    void run() {
      for (int step = 0; step < 200; step++) {
        pass(random.nextLong(1, DAY));
        long shard = List.copyOf(logs.keySet()).get(random.nextInt(logs.size()));
        switch (random.nextInt(24)) {
          case 0, 1 -> outage();
          case 2 -> split(shard);
          case 3, 4 -> merge(shard);
          case 5 -> decide(TimeCommand.Decision.values()[random.nextInt(2)]);
          case 6 -> countAll();
          case 7 -> node.restart(shard);
          case 8, 9 -> apply(shard, logs.get(shard).appendExpire(5));
          case 10, 11, 12 -> logDate(shard);
          case 13 -> mayStepBackAndReturn();
          default -> write("key-" + random.nextInt(KEYS));
        }
        assertNoKeyEndsEarly();
      }
      countAll();
    }

    private void assertNoKeyEndsEarly() {
      lives.forEach(
          (key, life) ->
              assertTrue(
                  remaining(key) >= life.endMillis + life.undecidedMillis - date,
                  key + " ends early"));
    }

    /**
     * The date goes back, and returns in up to three parts. The last part may come with a real
     * outage, which has to count. No return does, so the run dismisses what stays undecided.
     */
    private void mayStepBackAndReturn() {
      if (!keepsHistory) {
        return;
      }
      countAll();
      pass(random.nextLong(1, DAY));
      behindMillis = random.nextLong(1, 30) * DAY;
      agreeOnTheDate();
      reshapeAndWrite();
      boolean hadGap = false;
      for (int parts = random.nextInt(1, 4); parts > 0; parts--) {
        pass(random.nextLong(1_000, DAY));
        agreeOnTheDate(); // as a leader does after a merge
        long forward = behindMillis / parts;
        behindMillis -= forward;
        if (random.nextBoolean()) {
          // After an earlier gap, which may have been real, a shard expects the whole step.
          interrupt(parts == 1 && !hadGap && random.nextBoolean() ? DAY : 0, 0);
          hadGap = true;
          long seen = List.of(0L, forward, forward / 2).get(random.nextInt(3));
          remembered = DateJumps.NONE.plus(date - behindMillis, seen);
          reshapeAndWrite();
        }
        agreeOnTheDate();
        remembered = DateJumps.NONE;
        reshapeAndWrite();
      }
      decide(TimeCommand.Decision.DISMISS);
      countAll();
    }

    private void reshapeAndWrite() {
      for (int steps = random.nextInt(5); steps > 0; steps--) {
        long shard = List.copyOf(logs.keySet()).get(random.nextInt(logs.size()));
        switch (random.nextInt(6)) {
          case 0 -> split(shard);
          case 1 -> merge(shard);
          case 2 -> node.restart(shard);
          default -> write("key-" + random.nextInt(KEYS));
        }
      }
      assertNoKeyEndsEarly();
    }

    private void write(String key) {
      long ttl = random.nextLong(1, 400 * DAY);
      boolean wasAlive = remaining(key) > 0;
      Command command =
          switch (random.nextInt(3)) {
            case 0 -> ScriptedLog.put(key, "1", ttl);
            case 1 -> ScriptedLog.touch(key, ttl);
            default -> ScriptedLog.add(key, 1, 0, Long.MAX_VALUE, OptionalLong.of(ttl));
          };
      apply(owner(key), logs.get(owner(key)).append(command));
      if (command instanceof Command.Put || wasAlive == command instanceof Command.Touch) {
        lives.put(key, new Life(date + ttl, 0));
      }
    }

    private void outage() {
      agreeOnTheDate();
      if (random.nextBoolean()) {
        write("key-" + random.nextInt(KEYS)); // its stamp is the last one before the gap
      }
      long gap = random.nextLong(DAY, 2 * LIMIT);
      interrupt(gap, gap > LIMIT ? gap : 0);
      if (random.nextBoolean()) {
        agreeOnTheDate();
      }
    }

    private void interrupt(long gap, long undecided) {
      date += gap + LEFT_OUT;
      lives.replaceAll(
          (_, life) -> new Life(life.endMillis + LEFT_OUT, life.undecidedMillis + undecided));
      logs.values().forEach(ScriptedLog::beginTerm);
      isDateAgreed = false;
    }

    private void decide(TimeCommand.Decision decision) {
      agreeOnTheDate();
      logs.forEach((shard, log) -> apply(shard, log.append(decision)));
      boolean counts = decision == TimeCommand.Decision.COUNT;
      lives.replaceAll(
          (_, life) -> new Life(life.endMillis + (counts ? 0 : life.undecidedMillis), 0));
    }

    private void countAll() {
      decide(TimeCommand.Decision.COUNT);
      for (long shard : logs.keySet()) {
        for (int steps = 0; !node.of(shard).time().gaps().isEmpty(); steps++) {
          assertTrue(steps < 10_000, "counting never ends");
          logDate(shard);
        }
        apply(shard, logs.get(shard).appendExpire(10_000));
      }
      lives.forEach(
          (key, life) -> {
            assertEquals(Math.max(0, life.endMillis - date), remaining(key), key);
            assertEquals(
                life.endMillis > date, stored(key).isPresent(), key + " is removed in time");
          });
    }

    private void split(long shard) {
      HashRange own = state(shard).range();
      var child =
          SplitAndMergeTest.child(++shards, new HashRange(own.from() + own.size() / 2, own.to()));
      step(shard, new ShardCommand.Split(state(shard).epoch() + 1, child));
      logs.put(child.id(), new ScriptedLog(node.of(child.id())));
      logs.get(child.id()).setMillis(node.of(child.id()).stampMillis());
    }

    private void merge(long receiver) {
      HashRange own = state(receiver).range();
      for (long donor : logs.keySet()) {
        HashRange added = state(donor).range();
        if (added.from() == own.to() || added.to() == own.from()) {
          long frozen = step(donor, new ShardCommand.Freeze(state(donor).epoch() + 1, 1));
          node.clean(receiver);
          step(
              receiver, new ShardCommand.Absorb(state(receiver).epoch() + 1, donor, added, frozen));
          logs.remove(donor);
          return;
        }
      }
    }

    private long step(long shard, ShardCommand command) {
      logDate(shard);
      Entry entry = logs.get(shard).append(command);
      apply(shard, entry);
      return entry.index();
    }

    private void agreeOnTheDate() {
      isDateAgreed = true;
      logs.keySet().forEach(this::logDate);
    }

    private void logDate(long shard) {
      var agreed = new AgreedDate(date - behindMillis, remembered, LIMIT);
      TimeCommand command =
          isDateAgreed && keepsHistory
              ? new TimeCommand.LogDateWithHistory(agreed, 2)
              : new TimeCommand.LogDate(Optional.of(agreed).filter(_ -> isDateAgreed), 2);
      apply(shard, logs.get(shard).append(command));
    }

    private void apply(long shard, Entry entry) {
      ScriptedLog.ends(node.of(shard), List.of(entry));
      logs.get(shard).setMillis(node.of(shard).stampMillis());
    }

    private void pass(long millis) {
      date += millis;
      logs.values().forEach(log -> log.passMillis(millis));
    }

    private long remaining(String key) {
      long now = logs.get(owner(key)).nowMillis();
      return stored(key).map(value -> Math.max(0, StoredValue.deadlineOf(value) - now)).orElse(0L);
    }

    private Optional<byte[]> stored(String key) {
      return node.of(owner(key)).engine().get(EngineKeys.data(bytes(key)));
    }

    private long owner(String key) {
      int hash = PartitionKey.hash(bytes(key));
      return logs.keySet().stream()
          .filter(shard -> state(shard).serves(hash))
          .findFirst()
          .orElseThrow();
    }

    private ShardState state(long shard) {
      return node.of(shard).shardState().orElseThrow();
    }
  }
}
