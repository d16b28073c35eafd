package dev.kvorum.kvnode.shard.machine.format;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.named;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.with;
import static dev.kvorum.kvnode.shard.machine.ScriptedLog.writer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.compare.ComparedKeys;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.log.DiskFile;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.PartitionKey;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.raft.Effects.SnapshotMark;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.LogPosition;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.shard.machine.KeyValueMachine;
import dev.kvorum.kvnode.shard.machine.LineageModel;
import dev.kvorum.kvnode.shard.machine.OpenEngines;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.ShardState;
import dev.kvorum.kvnode.shard.machine.SplitAndMergeTest;
import dev.kvorum.kvnode.shard.machine.command.AttemptId;
import dev.kvorum.kvnode.shard.machine.command.TransactionStep;
import dev.kvorum.kvnode.shard.machine.entry.ShardCommand;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import dev.kvorum.kvnode.shard.machine.read.SurvivorRows;
import dev.kvorum.kvnode.shard.machine.time.AgreedDate;
import dev.kvorum.kvnode.shard.machine.time.DateJumps;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotReader;
import dev.kvorum.kvnode.shard.replica.snapshot.SnapshotWriter;
import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real commands write a row of each kind, and each operation must treat it as its kind says. */
class RowKindTest {

  private static final HashRange LOWER = HashRange.even(2).getFirst();
  private static final HashRange UPPER = HashRange.even(2).getLast();
  private static final HexFormat HEX = HexFormat.of();
  private static final long MINUTE = 60_000;

  /** A standby is neither reshaped nor recovered, and has no staged rows when it is opened. */
  private static final RowKind[] IN_SERVING_SHARDS =
      EnumSet.complementOf(EnumSet.of(RowKind.STAGED)).toArray(RowKind[]::new);

  private enum Fate {
    SAME,
    OTHER_VALUE,
    /** A row has its key, with any value. */
    ANY_VALUE,
    /** No row has its key. */
    GONE
  }

  /** A row that a command for one half of the hashes has written. */
  private record Row(RowKind kind, HashRange half, byte[] key, String value) {

    boolean isOfWholeShard() {
      return kind.owner == RowKind.Owner.EVERY_SHARD || kind.owner == RowKind.Owner.FIRST_HASH;
    }

    String keyIn(HashRange shard) {
      boolean hasFirstHash = kind.owner == RowKind.Owner.FIRST_HASH;
      return HEX.formatHex(hasFirstHash ? EngineKeys.withFirstHash(key, shard.from()) : key);
    }

    /** A row that describes its shard as a whole is different in each shard. */
    Fate ifKept() {
      return kind == RowKind.STATE || kind == RowKind.TIME ? Fate.ANY_VALUE : Fate.SAME;
    }

    Fate afterSplitInto(HashRange shard) {
      return isOfWholeShard() || half.equals(shard) ? ifKept() : Fate.GONE;
    }
  }

  /** A command that writes a row of a kind, for a key of a half. */
  private static Entry write(RowKind kind, HashRange half, ScriptedLog log) {
    String key = SplitAndMergeTest.keyIn(half, kind.ordinal());
    int hash = PartitionKey.hash(ScriptedLog.bytes(key));
    long id = half.to() + kind.ordinal();
    var attempt = new AttemptId(id, 1, 1, hash, 1);
    return switch (kind) {
      case STATE, VALUE, EXPIRY, CHANGE -> log.append(put(key, "v", 60 * MINUTE));
      case IDEMPOTENCY_KEY -> log.append(named(key, put(key, "v")));
      case WRITER -> log.append(with(writer(id, 1), put(key, "v")));
      case LOCKS ->
          log.append(new TransactionStep.Prepare(attempt, List.of(put(key, "v")), 0, false));
      case DECISION -> log.append(new TransactionStep.Resolve(attempt));
      case FENCE -> log.append(new TransactionStep.Forget(List.of(attempt)));
      case STAGED -> throw new IllegalArgumentException("only a standby has such rows");
      case CHANGED_VALUE -> log.append(put(key, "v".repeat(1_000)));
      case TIME -> log.append(logDate(log.nowMillis() + (half.equals(LOWER) ? 1 : 0)));
    };
  }

  @ParameterizedTest
  @EnumSource(EngineUnderTest.class)
  void aRowOfEachKindGoesThroughEachOperation(EngineUnderTest engine, @TempDir Path folder)
      throws IOException {
    try (var engines = new OpenEngines(folder)) {
      var node = new LineageModel(_ -> engines.open(engine));
      var whole = new Shard(node, 1, HashRange.ALL, 0);
      recover(whole, node);
      split(whole, node);
      merge(node);
      jumpInTime(new Shard(node, 6, HashRange.ALL, 0));
    }
  }

  /** A table that differs from its rows goes on to write other rows than one that was reloaded. */
  @Test
  void aRestartBetweenTheOperationsChangesNothing() {
    assertEquals(
        rowsAfterEachOperation(LineageModel::restart), rowsAfterEachOperation((_, _) -> {}));
  }

  private static List<Map<String, String>> rowsAfterEachOperation(
      BiConsumer<LineageModel, Long> between) {
    var node = new LineageModel();
    var shard = new Shard(node, 1, HashRange.ALL, 0);
    var receiver = new Shard(node, 4, UPPER, MINUTE, RowKind.VALUE, RowKind.TIME);
    List<Map<String, String>> rows = new ArrayList<>();
    Consumer<Shard> note =
        each -> {
          between.accept(node, each.id);
          rows.add(rowsOf(each.machine().engine()));
        };
    note.accept(shard);
    shard.apply(shard.log.append(new ShardCommand.Split(3, SplitAndMergeTest.child(3, UPPER))));
    note.accept(shard);
    node.clean(shard.id);
    shard.jump();
    note.accept(shard);
    Entry freeze = shard.log.append(new ShardCommand.Freeze(4, 1));
    shard.apply(freeze);
    receiver.apply(receiver.log.append(new ShardCommand.Absorb(3, 1, LOWER, freeze.index())));
    note.accept(receiver);
    for (RowKind kind : IN_SERVING_SHARDS) {
      receiver.apply(write(kind, LOWER, receiver.log));
    }
    note.accept(receiver);
    return rows;
  }

  /** The other tests believe the declaration. Replicas of two versions must agree on it, too. */
  @Test
  void theDeclarationIsThatOfTheReleases() {
    assertEquals(
        """
        0 state EVERY_SHARD WRITTEN_ANEW WRITTEN_ANEW NONE
        1 value USER_KEY IN_BACKGROUND WITH_NEW_VERSION DEADLINE_IN_VALUE
        2 idempotency-key PARTITION IN_ONE_BATCH COPIED AGE_IS_KEPT
        3 expiry EXPIRING_KEY IN_BACKGROUND COPIED DEADLINE_IN_KEY
        4 change CHANGED_KEY IN_BACKGROUND LEFT_OUT STAMP_OF_CHANGE
        5 writer FIRST_HASH IN_ONE_BATCH COPIED AGE_IS_KEPT
        6 transaction PARTITION IN_ONE_BATCH WITH_NEW_RESERVATIONS NONE
        7 transaction PARTITION IN_ONE_BATCH COPIED NONE
        8 transaction FIRST_HASH IN_ONE_BATCH COPIED NONE
        9 change CHANGED_KEY IN_BACKGROUND LEFT_OUT NONE
        10 state FIRST_HASH IN_ONE_BATCH WRITTEN_ANEW NONE
        11 staged EXPIRING_KEY IN_BACKGROUND LEFT_OUT NONE
        """,
        Stream.of(RowKind.values()).map(RowKindTest::lineOf).collect(Collectors.joining()));
  }

  private static String lineOf(RowKind kind) {
    String name = RowKind.describe(Arrays.copyOf(kind.keys().start(), 32)).kind();
    return "%d %s %s %s %s %s\n"
        .formatted(kind.firstByte, name, kind.owner, kind.reshaping, kind.recovery, kind.shift);
  }

  @Test
  void theFirstBytesRise() {
    RowKind[] kinds = RowKind.values();
    for (int i = 1; i < kinds.length; i++) {
      assertTrue(kinds[i - 1].firstByte < kinds[i].firstByte, kinds[i].name());
    }
  }

  private static void recover(Shard survivor, LineageModel node) {
    KeyValueMachine successor = node.begin(ShardState.begin(2, UPPER, 1));
    var log = new ScriptedLog(successor);
    var source = new SurvivorRows(node.of(survivor.id), UPPER, 1_000);
    while (!successor.fillPosition().isDone()) {
      byte[] page = source.pageAfter(successor.fillPosition(), 100).encode();
      ScriptedLog.ends(successor, List.of(log.append(page)));
    }
    survivor.expect(
        "a recovery",
        rowsOf(successor.engine()),
        UPPER,
        row ->
            switch (row.kind().recovery) {
              case COPIED, WRITTEN_ANEW -> row.afterSplitInto(UPPER);
              case WITH_NEW_VERSION, WITH_NEW_RESERVATIONS ->
                  row.half().equals(UPPER) ? Fate.OTHER_VALUE : Fate.GONE;
              case LEFT_OUT -> Fate.GONE;
            });
  }

  /** The parent still has the child's rows when its snapshot is taken and it is compared. */
  private static void split(Shard parent, LineageModel node) throws IOException {
    parent.applyAfterRestart(new ShardCommand.Split(3, SplitAndMergeTest.child(3, UPPER)));
    parent.expect(
        "a split, in the child",
        rowsOf(node.of(3).engine()),
        UPPER,
        row -> row.afterSplitInto(UPPER));

    Engine engine = node.of(parent.id).engine();
    Map<String, String> snapshot = snapshotOf(engine);
    parent.expect("a snapshot", snapshot, LOWER, row -> row.afterSplitInto(LOWER));
    List<byte[]> compared = ComparedKeys.of(engine);
    assertEquals(List.copyOf(snapshot.keySet()), compared.stream().map(HEX::formatHex).toList());
    compared.forEach(key -> assertTrue(RowKind.describe(key).key().length > 0));

    node.clean(parent.id);
    assertEquals(snapshot, rowsOf(engine), "the parent after its split");
  }

  /** The donor has the lower hashes and a later time. */
  private static void merge(LineageModel node) {
    var receiver = new Shard(node, 4, UPPER, 0);
    var donor = new Shard(node, 5, LOWER, MINUTE);
    long frozen = donor.applyAfterRestart(new ShardCommand.Freeze(3, 1));
    receiver.applyAfterRestart(new ShardCommand.Absorb(3, donor.id, LOWER, frozen));
    Map<String, String> merged = rowsOf(node.of(receiver.id).engine());

    expectAgesAsOf(0, receiver);
    receiver.expect("a merge, from the receiver", merged, HashRange.ALL, Row::ifKept);
    donor.expect(
        "a merge, from the donor",
        merged,
        HashRange.ALL,
        row ->
            switch (row.kind().shift) {
              case NONE -> row.ifKept();
              case DEADLINE_IN_VALUE, STAMP_OF_CHANGE, AGE_IS_KEPT -> Fate.OTHER_VALUE;
              case DEADLINE_IN_KEY -> {
                long deadline = EngineKeys.deadlineOfExpiry(row.key()) - MINUTE;
                byte[] moved = EngineKeys.expiry(deadline, EngineKeys.userKeyOfExpiry(row.key()));
                moved[0] = row.key()[0];
                assertTrue(merged.containsKey(HEX.formatHex(moved)), row.kind() + " has moved");
                yield Fate.GONE;
              }
            });
  }

  private static void jumpInTime(Shard shard) {
    long beforeMillis = shard.machine().stampMillis();
    shard.jump();
    expectAgesAsOf(shard.machine().stampMillis() - beforeMillis, shard);
    shard.expect(
        "a jump of the time",
        rowsOf(shard.machine().engine()),
        HashRange.ALL,
        row -> row.kind().shift == RowKind.Shift.AGE_IS_KEPT ? Fate.OTHER_VALUE : row.ifKept());
  }

  /** Rows that have kept their age equal those of a shard that was so far ahead from the start. */
  private static void expectAgesAsOf(long aheadMillis, Shard moved) {
    Map<String, String> found = rowsOf(moved.machine().engine());
    for (Row row : new Shard(new LineageModel(), 1, LOWER, aheadMillis).rows) {
      if (row.kind().shift == RowKind.Shift.AGE_IS_KEPT) {
        assertEquals(row.value(), found.get(row.keyIn(HashRange.ALL)), "the age of " + row.kind());
      }
    }
  }

  /** A shard with a row of each kind for each half of the hashes that it has. */
  private static final class Shard {
    private final LineageModel node;
    private final long id;
    private final ScriptedLog log;
    private final List<Row> rows = new ArrayList<>();

    Shard(LineageModel node, long id, HashRange range, long aheadMillis) {
      this(node, id, range, aheadMillis, IN_SERVING_SHARDS);
    }

    Shard(LineageModel node, long id, HashRange range, long aheadMillis, RowKind... kinds) {
      this.node = node;
      this.id = id;
      log = new ScriptedLog(node.begin(ShardState.begin(id, range, 1))).passMillis(aheadMillis);
      var history = new ShardSettings(0, false, 0, 60 * MINUTE, HistoryKeeps.VALUES, false);
      log.apply(new ShardCommand.Configure(2, history));
      for (HashRange half : range.equals(HashRange.ALL) ? HashRange.even(2) : List.of(range)) {
        for (RowKind kind : kinds) {
          writeRow(kind, half);
        }
      }
    }

    private void writeRow(RowKind kind, HashRange half) {
      Map<String, String> before = rowsOf(machine().engine());
      apply(write(kind, half, log));
      Map<String, String> written = rowsOf(machine().engine());
      written.entrySet().removeAll(before.entrySet());
      written.keySet().removeIf(key -> RowKind.of(HEX.parseHex(key)) != kind);
      assertFalse(written.isEmpty(), "the command has written no row of " + kind);
      assertTrue(
          kind.owner != RowKind.Owner.EVERY_SHARD || before.keySet().containsAll(written.keySet()),
          kind + " has keys that not every shard has");
      written.forEach((key, value) -> rows.add(new Row(kind, half, HEX.parseHex(key), value)));
    }

    /** A new leader finds that the cluster was down for five minutes. */
    void jump() {
      log.beginTerm();
      apply(log.append(logDate(log.nowMillis() + 5 * MINUTE)));
    }

    KeyValueMachine machine() {
      return node.of(id);
    }

    void apply(Entry entry) {
      ScriptedLog.ends(machine(), List.of(entry));
    }

    /** So the tables have only what they have reloaded. Returns the command's index. */
    long applyAfterRestart(ShardCommand command) {
      node.restart(id);
      Entry entry = log.append(command);
      apply(entry);
      return entry.index();
    }

    void expect(
        String operation, Map<String, String> found, HashRange range, Function<Row, Fate> fates) {
      for (Row row : rows) {
        String value = found.get(row.keyIn(range));
        Fate expected = fates.apply(row);
        Fate present = row.value().equals(value) ? Fate.SAME : Fate.OTHER_VALUE;
        Fate actual = value == null ? Fate.GONE : expected == Fate.ANY_VALUE ? expected : present;
        assertEquals(expected, actual, "a row of " + row.kind() + " after " + operation);
      }
    }
  }

  private static TimeCommand logDate(long millis) {
    return new TimeCommand.LogDate(
        Optional.of(new AgreedDate(millis, DateJumps.NONE, 60 * MINUTE)), 0);
  }

  private static Map<String, String> rowsOf(Engine engine) {
    Map<String, String> rows = new TreeMap<>();
    EngineKeys.forEach(
        engine,
        KeyRange.ALL,
        row -> rows.put(HEX.formatHex(row.key()), HEX.formatHex(row.value())));
    return rows;
  }

  private static Map<String, String> snapshotOf(Engine engine) throws IOException {
    var mark = new SnapshotMark(new LogPosition(1, 1), Membership.of(List.of(1L), List.of(), 1));
    Map<String, String> rows = new TreeMap<>();
    try (DiskFile file = new SimDisk(1).create("snapshot");
        var view = engine.view()) {
      SnapshotWriter.write(file, mark, view, () -> {});
      new SnapshotReader(file, () -> {})
          .forEachRemaining(row -> rows.put(HEX.formatHex(row.key()), HEX.formatHex(row.value())));
    }
    return rows;
  }
}
