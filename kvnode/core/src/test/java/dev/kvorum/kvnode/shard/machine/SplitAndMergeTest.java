package dev.kvorum.kvnode.shard.machine;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.delete;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.entry.ChildShard;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommandCodec;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.Counters;
import dev.kvorum.kvnode.shard.machine.read.EngineReader;
import dev.kvorum.kvnode.shard.machine.read.ShardView;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effects of shard commands, applied in any order with others: safety rule 19-22. */
public class SplitAndMergeTest {

  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final String LOW = keyIn(LOWER, 0);
  private static final String HIGH = keyIn(UPPER, 0);
  private static final WriteResult MOVED = new WriteResult.KeyNotInShard();
  private static final long PARENT = 1;
  private static final long CHILD = 2;

  private final LineageModel lineageModel = new LineageModel();
  private final KeyValueMachine parent =
      lineageModel.begin(ShardState.begin(PARENT, HashRange.ALL, 1));
  private final ScriptedLog scriptedLog = new ScriptedLog(parent);

  @Test
  void aWriteForTheOtherHalfIsMovedFromTheSplitOnAndNotBefore() {
    List<Entry> entries =
        List.of(
            scriptedLog.append(put(HIGH, "before")),
            scriptedLog.append(split(2)),
            scriptedLog.append(put(HIGH, "after")),
            scriptedLog.append(put(LOW, "after")));
    assertEquals(
        List.of(created(1), new WriteResult.Ended(new Outcome.Replaced(2)), MOVED, created(2)),
        ScriptedLog.ends(parent, entries));
    assertEquals(Optional.of("before@1"), read(lineageModel.of(CHILD), HIGH));
  }

  @Test
  void aWriteToAMovedKeyChangesNothing() {
    scriptedLog.apply(put(LOW, "v"));
    scriptedLog.apply(split(2));
    List<String> before = lineageModel.content(PARENT);
    scriptedLog.passMillis(5_000);
    assertEquals(MOVED, scriptedLog.end(named("name", put(HIGH, "v"))));
    assertEquals(before, lineageModel.content(PARENT), "no version, no stamp and no name");
  }

  @Test
  void anIncrementAfterAMergeHasTheKeysWhoseDeadlinesWereShifted() {
    var node = new LineageModel();
    var receiver = new ScriptedLog(node.begin(ShardState.begin(1, LOWER, 1)));
    var donor = new ScriptedLog(node.begin(ShardState.begin(2, UPPER, 1))).passMillis(1_000_000);
    var history = new ShardSettings(0, false, 0, 60_000, HistoryKeeps.RENEWALS, false);
    List.of(receiver, donor).forEach(log -> log.apply(new ShardCommand.Configure(2, history)));
    receiver.apply(put(keyIn(LOWER, 0), "permanent"));
    donor.applyAll(put(keyIn(UPPER, 0), "permanent"), put(keyIn(UPPER, 1), "brief", 5_000));
    long before = node.of(2).version();
    long frozen = donor.apply(new ShardCommand.Freeze(3, 1));
    ScriptedLog.ends(
        node.of(1), List.of(receiver.append(new TimeCommand.LogDate(Optional.empty(), 1))));
    receiver.apply(new ShardCommand.Absorb(3, 2, UPPER, frozen));

    assertEquals(List.of(receiver.nowMillis() + 5_000), deadlinesChangedAfter(before, node.of(1)));
    assertEquals(List.of(), deadlinesChangedAfter(node.of(1).version(), node.of(1)));
    receiver.passMillis(60_000).expire(10);
    assertEquals(
        receiver.nowMillis(),
        node.of(1).removals().oldestChangeMillis(),
        "only the expiry is kept");
  }

  private static List<Long> deadlinesChangedAfter(long version, KeyValueMachine machine) {
    var position = new WatchPosition(HashRange.ALL, version, version);
    try (ShardView view = ShardView.of(machine).orElseThrow()) {
      return view
          .readChanges(
              new ShardView.Selection(HashRange.ALL, 0), List.of(position), new byte[0], 1 << 20)
          .orElseThrow()
          .rows()
          .stream()
          .map(BackupRow::expiresAtMillis)
          .toList();
    }
  }

  @Test
  void aRepeatedOrLateSplitChangesNothing() {
    scriptedLog.apply(split(5));
    ShardState once = parent.shardState().orElseThrow();
    scriptedLog.apply(split(5));
    scriptedLog.apply(split(4));
    scriptedLog.apply(
        new ShardCommand.Split(3, child(9, new HashRange(LOWER.to() / 2, LOWER.to()))));
    assertEquals(once, parent.shardState().orElseThrow());
    assertEquals(1, lineageModel.births.size());
  }

  @Test
  void aShardBeginsOnceWhateverItsLeadersProposeLater() {
    var first = ShardState.begin(5, LOWER, 1);
    var machine = new KeyValueMachine(new MemoryStore().open(1), lineageModel, Optional.of(first));
    ScriptedLog begun = new ScriptedLog(machine);
    assertEquals(MOVED, begun.end(put(LOW, "too early")));
    ShardCommand opening = ShardCommandCodec.decode(machine.firstCommand().orElseThrow());
    begun.apply(new ShardCommand.Freeze(7, 1));
    assertEquals(Optional.empty(), machine.shardState(), "it begins by nothing else");
    begun.apply(opening);
    assertEquals(Optional.of(first), machine.shardState());
    assertEquals(Optional.empty(), machine.firstCommand());
    assertEquals(new Outcome.Created(1), begun.apply(put(LOW, "v")));
    begun.apply(new ShardCommand.Begin(9, 5, HashRange.ALL)); // from a newer map
    assertEquals(Optional.of(first), machine.shardState());
  }

  @Test
  void aStepWithAnOlderEpochIsRejected() {
    scriptedLog.apply(new ShardCommand.Unfreeze(3)); // though nothing was frozen
    scriptedLog.apply(split(2));
    assertEquals(HashRange.ALL, range(parent));
    assertEquals(3, parent.shardState().orElseThrow().epoch());
    scriptedLog.apply(split(4));
    assertEquals(LOWER, range(parent));
  }

  @Test
  void aRangeThatDoesNotFitChangesNothingNotEvenTheEpoch() {
    scriptedLog.apply(split(2));
    ShardState before = parent.shardState().orElseThrow();
    for (HashRange other :
        List.of(UPPER, LOWER, HashRange.ALL, new HashRange(1, 2), new HashRange(0, 9))) {
      scriptedLog.apply(new ShardCommand.Split(9, child(9, other)));
    }
    scriptedLog.apply(
        new ShardCommand.Absorb(9, CHILD, new HashRange(UPPER.from() + 1, UPPER.to()), 1));
    assertEquals(before, parent.shardState().orElseThrow());
  }

  @Test
  void aFrozenShardAnswersForNothingAndAnUnfrozenOneForAll() {
    scriptedLog.apply(put(LOW, "v"));
    scriptedLog.apply(new ShardCommand.Freeze(2, 7));
    List<String> frozen = lineageModel.content(PARENT);
    assertEquals(MOVED, scriptedLog.end(put(LOW, "w")));
    assertEquals(MOVED, scriptedLog.end(named("n", put(HIGH, "w"))));
    scriptedLog.apply(new ShardCommand.Split(3, child(CHILD, UPPER)));
    assertEquals(frozen, lineageModel.content(PARENT));
    assertEquals(Optional.empty(), read(parent, LOW));
    scriptedLog.apply(new ShardCommand.Unfreeze(4));
    assertEquals(Optional.of("v@1"), read(parent, LOW));
    assertEquals(new WriteResult.Ended(new Outcome.Replaced(2)), scriptedLog.end(put(LOW, "w")));
  }

  @Test
  void aFreezeThatComesAfterItsMergeWasGivenUpChangesNothing() {
    scriptedLog.apply(new ShardCommand.Unfreeze(3));
    scriptedLog.apply(new ShardCommand.Freeze(2, 7));
    assertEquals(Optional.empty(), parent.shardState().orElseThrow().frozen());
  }

  /** safety rule 22. */
  @Test
  void theChildsVersionsAndTimeGoOnWhereTheParentsWereWhenItWasBorn() {
    scriptedLog.applyAll(put(LOW, "1"), put(HIGH, "2"), put(HIGH, "3"));
    scriptedLog.apply(split(2));
    scriptedLog.passMillis(1_000);
    scriptedLog.applyAll(put(LOW, "4"), put(LOW, "5"));
    ChildOrigin childOrigin = parent.shardState().orElseThrow().children().getFirst();
    assertEquals(new Counters(3, ScriptedLog.BEGIN_MILLIS), childOrigin.counters());
    KeyValueMachine child = lineageModel.of(CHILD);
    assertEquals(ScriptedLog.BEGIN_MILLIS, child.stampMillis());
    assertEquals(ShardState.begin(CHILD, UPPER, 1), child.shardState().orElseThrow());
    assertEquals(new Outcome.Replaced(4), new ScriptedLog(child).apply(put(HIGH, "new")));
  }

  /** safety rule 22. */
  @Test
  void afterAnAbsorbVersionsAndTimeAreAboveBothSides() {
    scriptedLog.apply(split(2));
    KeyValueMachine child = lineageModel.of(CHILD);
    ScriptedLog ofChild = new ScriptedLog(child).passMillis(9_000);
    for (int i = 0; i < 5; i++) {
      ofChild.apply(put(HIGH, "v" + i));
    }
    scriptedLog.apply(put(LOW, "v"));
    absorb(ofChild, 3);
    assertEquals(HashRange.ALL, range(parent));
    assertEquals(List.of(), parent.shardState().orElseThrow().children());
    assertEquals(Optional.of("v4@5"), read(parent, HIGH));
    assertEquals(ScriptedLog.BEGIN_MILLIS + 9_000, parent.stampMillis());
    assertEquals(new Outcome.Replaced(7), scriptedLog.apply(put(HIGH, "w")));
    assertEquals(new Outcome.Replaced(8), scriptedLog.apply(put(LOW, "w")));
  }

  /** safety rule 21. */
  @Test
  void anAbsorbWaitsUntilTheDonorHereIsFrozenWhereItSays() {
    scriptedLog.apply(split(2));
    KeyValueMachine child = lineageModel.of(CHILD);
    ScriptedLog ofChild = new ScriptedLog(child);
    lineageModel.clean(PARENT);
    Entry early = scriptedLog.append(new ShardCommand.Absorb(3, CHILD, UPPER, 2));
    assertEquals(0, parent.ready(List.of(early)), "it isn't frozen");
    ofChild.apply(put(HIGH, "v"));
    assertEquals(0, parent.ready(List.of(early)), "nor with another entry");
    ofChild.apply(new ShardCommand.Freeze(2, 7));
    child.unload();
    assertEquals(0, parent.ready(List.of(early)), "while it is being replaced nobody knows");
    child.reload();
    assertEquals(1, parent.ready(List.of(early)));
    Entry other = scriptedLog.append(new ShardCommand.Absorb(3, CHILD, UPPER, 5));
    assertEquals(0, parent.ready(List.of(other)), "frozen for something else");
    Entry nobody = scriptedLog.append(new ShardCommand.Absorb(3, 99, UPPER, 2));
    assertEquals(0, parent.ready(List.of(nobody)), "it isn't here");
    Entry late = scriptedLog.append(new ShardCommand.Absorb(2, 99, UPPER, 2));
    assertEquals(1, parent.ready(List.of(late)), "a no-op waits for nothing");
  }

  @Test
  void anAbsorbWaitsUntilSplitOffKeysAreSwept() {
    scriptedLog.applyAll(put(HIGH, "deleted since"), named("n", put(HIGH, "w")));
    scriptedLog.apply(split(2));
    ScriptedLog ofChild = new ScriptedLog(lineageModel.of(CHILD));
    ofChild.apply(delete(HIGH));
    long frozen = ofChild.apply(new ShardCommand.Freeze(2, 7));
    Entry absorb = scriptedLog.append(new ShardCommand.Absorb(3, CHILD, UPPER, frozen));
    assertEquals(0, parent.ready(List.of(absorb)));
    lineageModel.clean(PARENT);
    assertEquals(1, parent.ready(List.of(absorb)));
    ScriptedLog.ends(parent, List.of(absorb));
    assertEquals(Optional.empty(), read(parent, HIGH));
  }

  @Test
  void aShardCommandIsABatchOfItsOwn() {
    List<Entry> entries =
        List.of(
            scriptedLog.append(put(LOW, "1")),
            scriptedLog.append(put(LOW, "2")),
            scriptedLog.append(split(2)),
            scriptedLog.append(put(LOW, "3")));
    assertEquals(2, parent.ready(entries));
    assertEquals(1, parent.ready(entries.subList(2, 4)));
    assertEquals(1, parent.ready(entries.subList(3, 4)));
  }

  /** safety rule 25. */
  @Test
  void aRepeatGetsItsFirstAnswerOnEitherSideOfASplitAndAfterAMerge() {
    Command low = named("low", put(LOW, "v"));
    Command high = named("high", put(HIGH, "v", new Condition.VersionIs(9)));
    var refused = new Outcome.PreconditionFailed(OptionalLong.empty());
    assertEquals(List.of(new Outcome.Created(1), refused), scriptedLog.applyAll(low, high));
    scriptedLog.apply(split(2));
    ScriptedLog ofChild = new ScriptedLog(lineageModel.of(CHILD));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(low));
    assertEquals(MOVED, scriptedLog.end(high));
    assertEquals(refused, ofChild.apply(high));
    assertEquals(MOVED, ofChild.end(low));
    assertEquals(
        new Outcome.IdempotencyKeyReused(), ofChild.apply(named("high", put(HIGH, "other"))));
    Command later = named("later", put(HIGH, "w"));
    assertEquals(new Outcome.Created(2), ofChild.apply(later));
    absorb(ofChild, 3);
    for (int reloads = 0; reloads < 2; reloads++) {
      assertEquals(new Outcome.Created(1), scriptedLog.apply(low));
      assertEquals(refused, scriptedLog.apply(high));
      assertEquals(new Outcome.Created(2), scriptedLog.apply(later));
      assertEquals(
          new Outcome.IdempotencyKeyReused(),
          scriptedLog.apply(named("later", put(HIGH, "other"))));
      parent.reload();
    }
  }

  @Test
  void oneNameThatTwoShardsKnowKeepsBothAnswersWhenTheyBecomeOne() {
    scriptedLog.apply(split(2));
    ScriptedLog ofChild = new ScriptedLog(lineageModel.of(CHILD));
    scriptedLog.apply(put(LOW, "first"));
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(named("n", put(LOW, "v"))));
    assertEquals(new Outcome.Created(1), ofChild.apply(named("n", put(HIGH, "v"))));
    absorb(ofChild, 3);
    assertEquals(new Outcome.Replaced(2), scriptedLog.apply(named("n", put(LOW, "v"))));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(named("n", put(HIGH, "v"))));
    assertEquals(new Outcome.IdempotencyKeyReused(), scriptedLog.apply(named("n", put(LOW, "w"))));
    scriptedLog.passMillis(DedupeTable.KEPT_MILLIS);
    assertEquals(new Outcome.Replaced(4), scriptedLog.apply(named("n", put(LOW, "w"))));
  }

  /** The stamps of two shards whose first leaders had different clocks. */
  @Test
  void namesKeepTheirAgeWhereTheTimesOfTwoShardsDiffer() {
    scriptedLog.apply(split(2));
    ScriptedLog ofChild =
        new ScriptedLog(lineageModel.of(CHILD)).passMillis(3 * DedupeTable.KEPT_MILLIS);
    Command low = named("low", put(LOW, "v"));
    Command high = named("high", put(HIGH, "v"));
    scriptedLog.apply(low);
    ofChild.apply(high);
    absorb(ofChild, 3);
    scriptedLog.passMillis(3 * DedupeTable.KEPT_MILLIS + 1);
    assertEquals(new Outcome.Created(1), scriptedLog.apply(low));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(high));
    parent.reload();
    assertEquals(new Outcome.Created(1), scriptedLog.apply(low));
    scriptedLog.passMillis(DedupeTable.KEPT_MILLIS);
    assertTrue(scriptedLog.apply(low) instanceof Outcome.Replaced);
  }

  /**
   * Otherwise a child that is made again later lacks idempotency keys that its other replicas have.
   */
  @Test
  void theParentForgetsNoNameOfItsChildsThoughItsTimeIsOver() {
    Command once = named("n", put(HIGH, "v"));
    scriptedLog.apply(once);
    scriptedLog.apply(split(2));
    scriptedLog.passMillis(2 * DedupeTable.KEPT_MILLIS);
    scriptedLog.apply(named("other", put(LOW, "v")));
    var other = new LineageModel();
    other.makeChild(parent.shardState().orElseThrow().children().getFirst(), parent.engine());
    assertEquals(lineageModel.content(CHILD), other.content(CHILD));
    assertEquals(new Outcome.Created(1), new ScriptedLog(other.of(CHILD)).apply(once));
  }

  @Test
  @Tag("gate")
  void aTableThatIsOverFullAfterAnAbsorbRefusesNewNamesAndForgetsNone() {
    int each = DedupeTable.KEYS_MAX / 2 + 10;
    scriptedLog.apply(split(2));
    ScriptedLog ofChild = new ScriptedLog(lineageModel.of(CHILD));
    name(scriptedLog, LOW, each);
    name(ofChild, HIGH, each);
    absorb(ofChild, 3);
    var full = new Outcome.IdempotencyTableFull();
    assertEquals(full, scriptedLog.apply(named("one more", put(LOW, "v"))));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(named(LOW + 0, put(LOW, "v"))));
    assertEquals(new Outcome.Created(1), scriptedLog.apply(named(HIGH + 0, put(HIGH, "v"))));
    scriptedLog.passMillis(DedupeTable.KEPT_MILLIS);
    assertTrue(scriptedLog.apply(named("one more", put(LOW, "v"))) instanceof Outcome.Replaced);
  }

  @Test
  void theNewestChildrenAreNotedAndNoMore() {
    for (int i = 1; i <= ShardState.CHILDREN_MAX + 3; i++) {
      long at = HashRange.END >> i;
      scriptedLog.apply(new ShardCommand.Split(1 + i, child(10 + i, new HashRange(at, at * 2))));
    }
    List<ChildOrigin> children = parent.shardState().orElseThrow().children();
    assertEquals(ShardState.CHILDREN_MAX, children.size());
    assertEquals(10 + ShardState.CHILDREN_MAX + 3, children.getLast().child().id());
  }

  @Test
  void aReplicaThatHasNoStateYetAnswersForNothing() {
    var newcomer = new KeyValueMachine(new MemoryStore().open(1), lineageModel, Optional.empty());
    assertEquals(Optional.empty(), newcomer.shardState());
    assertEquals(MOVED, new ScriptedLog(newcomer).end(put(LOW, "v")));
  }

  private static void name(ScriptedLog scriptedLog, String key, int names) {
    List<Command> batch = new ArrayList<>();
    for (int i = 0; i < names; i++) {
      batch.add(named(key + i, put(key, "v")));
    }
    scriptedLog.applyAll(batch.toArray(Command[]::new));
  }

  /** Merges the child back. */
  private void absorb(ScriptedLog ofChild, long epoch) {
    long frozen = ofChild.apply(new ShardCommand.Freeze(2, 7));
    lineageModel.clean(PARENT);
    scriptedLog.apply(new ShardCommand.Absorb(epoch, CHILD, UPPER, frozen));
  }

  private static ShardCommand split(long epoch) {
    return new ShardCommand.Split(epoch, child(CHILD, UPPER));
  }

  public static ChildShard child(long id, HashRange range) {
    return new ChildShard(id, range, 1, List.of(new Placement(70 + id, 100, IntendedRole.VOTER)));
  }

  /** A key whose hash is in a range; a different one for each number. */
  public static String keyIn(HashRange range, int number) {
    int found = 0;
    for (int i = 0; ; i++) {
      if (range.contains(PartitionKey.hash(bytes("key-" + i))) && found++ == number) {
        return "key-" + i;
      }
    }
  }

  private static WriteResult created(long version) {
    return new WriteResult.Ended(new Outcome.Created(version));
  }

  private static HashRange range(KeyValueMachine machine) {
    return machine.shardState().orElseThrow().range();
  }

  /** The value that a read returns; empty if there is none, or if another shard owns the key. */
  public static Optional<String> read(StateMachine machine, String key) {
    return new EngineReader(machine, machine::stampMillis)
                .find(bytes(key), EngineReader.ALL_LOCKS, OptionalLong::empty)
            instanceof ShardRead.Answered(Outcome.Found found)
        ? Optional.of(
            new String(found.value(), java.nio.charset.StandardCharsets.UTF_8)
                + "@"
                + found.version())
        : Optional.empty();
  }
}
