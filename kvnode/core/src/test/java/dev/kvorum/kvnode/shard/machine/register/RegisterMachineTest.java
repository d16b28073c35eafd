package dev.kvorum.kvnode.shard.machine.register;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.Direction;
import dev.kvorum.kvnode.engine.Engine;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.raft.Entry;
import dev.kvorum.kvnode.raft.EntryKind;
import dev.kvorum.kvnode.shard.machine.format.EngineKeys;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RegisterMachineTest {

  /** A replica of a shard, in its first epoch. */
  private static final class Replica {
    private final Engine engine = new MemoryStore().open(1);
    private final JournalMemory memory =
        new JournalMemory(new HeapBudget(1 << 20).account(HeapShare.JOURNALS));
    private RegisterMachine machine = new RegisterMachine(engine, memory);
    private long index;

    Replica() {
      enter(1, DeletionBounds.NONE);
    }

    void enter(long epoch, DeletionBounds deletions) {
      apply(new RegisterCommand.Enter(epoch, 1, HashRange.ALL, deletions));
    }

    WriteResult apply(RegisterCommand command) {
      return apply(List.of(command)).getFirst();
    }

    /** Applies some commands as one batch. */
    List<WriteResult> apply(List<RegisterCommand> commands) {
      List<Entry> entries =
          commands.stream()
              .map(each -> new Entry(++index, 1, EntryKind.COMMAND, each.encode()))
              .toList();
      List<WriteResult> results = new ArrayList<>();
      machine.apply(entries, (_, result) -> results.add(result));
      return results;
    }

    void restart() {
      machine = new RegisterMachine(engine, memory);
    }

    KeyJournal journal() {
      return machine.journal();
    }

    String values(long epoch) {
      return new RegisterReader(machine)
          .page(KeyRange.ALL, Direction.FORWARD, 100, 1 << 20, epoch).orElseThrow().rows().stream()
              .map(
                  row ->
                      new String(row.key(), StandardCharsets.UTF_8)
                          + row.value()
                              .value()
                              .map(value -> "=" + new String(value, StandardCharsets.UTF_8))
                              .orElse("-"))
              .collect(Collectors.joining(" "));
    }
  }

  private final Replica replica = new Replica();

  private static RegisterCommand put(long epoch, String key, long version) {
    return new RegisterCommand.Write(epoch, List.of(value(key, version)));
  }

  private static RegisterCommand delete(long epoch, String key, long version) {
    return new RegisterCommand.Write(epoch, List.of(deletion(key, version)));
  }

  private static RegisterPage.Row value(String key, long version) {
    return new RegisterPage.Row(
        bytes(key), new RegisterValue(version, Optional.of(bytes("v" + version))));
  }

  private static RegisterPage.Row deletion(String key, long version) {
    return new RegisterPage.Row(bytes(key), new RegisterValue(version, Optional.empty()));
  }

  @Test
  void aReadOfSeveralKeysEndsAtItsLimitOfBytesOrTimeButNotBeforeTheFirst() {
    replica.apply(
        new RegisterCommand.Write(1, List.of(value("a", 1), value("b", 2), value("c", 3))));
    var reader = new RegisterReader(replica.machine);
    List<byte[]> keys = List.of(bytes("a"), bytes("b"), bytes("c"));

    assertEquals(3, reader.findFirst(keys, 6, 1, () -> false).orElseThrow().size());
    assertEquals(2, reader.findFirst(keys, 5, 1, () -> false).orElseThrow().size());
    assertEquals(1, reader.findFirst(keys, 0, 1, () -> false).orElseThrow().size());
    assertEquals(1, reader.findFirst(keys, 6, 1, () -> true).orElseThrow().size());
  }

  @Test
  void aWriteOfSeveralKeysIsStoredWholeOrNotAtAll() {
    replica.enter(2, new DeletionBounds(10, 5));
    replica.apply(new RegisterCommand.Write(2, List.of(value("a", 11), deletion("b", 12))));

    assertEquals(
        new WriteResult.KeyNotInShard(),
        replica.apply(new RegisterCommand.Write(2, List.of(value("a", 13), value("late", 10)))));
    assertEquals("a=v11 b-", replica.values(2));
  }

  @Test
  void replicasThatGetTheSameWritesInAnyOrderAreEqual() {
    List<RegisterCommand> commands = new ArrayList<>();
    for (int version = 1; version <= 60; version++) {
      String key = "k" + version % 7;
      commands.add(version % 5 == 0 ? delete(1, key, version) : put(1, key, version));
    }
    replica.apply(commands);
    String expected = replica.values(1);
    assertEquals("k0=v56 k1=v57 k2=v58 k3=v59 k4- k5=v54 k6-", expected);
    var random = new Random(1);
    for (int i = 0; i < 50; i++) {
      var other = new Replica();
      List<RegisterCommand> left = new ArrayList<>(commands);
      left.addAll(commands.subList(0, 20)); // some come twice
      Collections.shuffle(left, random);
      while (!left.isEmpty()) {
        List<RegisterCommand> batch = left.subList(0, 1 + random.nextInt(left.size()));
        other.apply(List.copyOf(batch));
        batch.clear();
      }
      assertEquals(expected, other.values(1));
    }
  }

  /** Rule L6. */
  @Test
  void aWriteOfAnotherEpochIsRefused() {
    replica.enter(3, DeletionBounds.NONE);
    assertInstanceOf(WriteResult.KeyNotInShard.class, replica.apply(put(2, "k", 5)));
    assertInstanceOf(WriteResult.KeyNotInShard.class, replica.apply(put(4, "k", 5)));
    assertInstanceOf(WriteResult.Ended.class, replica.apply(put(3, "k", 5)));
    replica.enter(2, DeletionBounds.NONE);
    assertEquals("k=v5", replica.values(3), "an epoch doesn't come again");
    var reader = new RegisterReader(replica.machine);
    assertEquals(Optional.empty(), reader.find(bytes("k"), 2));
  }

  /** Rule L10: otherwise a write that was stuck for long comes back after its deletion. */
  @Test
  void aWriteIsRefusedOnceItsDeletionMayBeForgotten() {
    replica.apply(List.of(put(1, "k", 5), delete(1, "k", 9)));
    replica.enter(2, new DeletionBounds(10, 0));
    assertInstanceOf(WriteResult.KeyNotInShard.class, replica.apply(put(2, "k", 7)));
    assertInstanceOf(WriteResult.KeyNotInShard.class, replica.apply(put(2, "k", 10)));
    assertInstanceOf(WriteResult.Ended.class, replica.apply(put(2, "new", 11)));
    assertEquals("k- new=v11", replica.values(2));
  }

  /** Rule L10: a copy may be of any age, so only its epoch keeps a deleted value away. */
  @Test
  void aCopyFromAnEarlierEpochBringsNoDeletedValueBack() {
    var stuck = new RegisterCommand.Copy(1, List.of(value("k", 5)));
    replica.apply(List.of(put(1, "k", 5), delete(1, "k", 9)));
    replica.enter(2, new DeletionBounds(10, 10));
    replica.apply(new RegisterCommand.Forget(2, List.of(bytes("k"))));
    WriteResult result = replica.apply(stuck);
    assertEquals("", replica.values(2));
    assertInstanceOf(WriteResult.KeyNotInShard.class, result);
  }

  @Test
  void aForgottenDeletionIsNoLongerThereAndIsRemoved() {
    replica.apply(List.of(delete(1, "a", 9), delete(1, "b", 12), put(1, "c", 3)));
    replica.enter(2, new DeletionBounds(10, 10));
    assertEquals("b- c=v3", replica.values(2));
    var reader = new RegisterReader(replica.machine);
    assertEquals(RegisterValue.NOTHING, reader.find(bytes("a"), 2).orElseThrow());
    List<byte[]> forgotten = reader.forgotten(KeyRange.ALL, 10);
    assertEquals(List.of("a"), forgotten.stream().map(String::new).toList());
    replica.apply(
        List.of(
            put(2, "b", 13),
            new RegisterCommand.Forget(2, List.of(bytes("a"), bytes("b"), bytes("c")))));
    assertEquals("b=v13 c=v3", replica.values(2));
    assertEquals(Optional.empty(), replica.engine.get(EngineKeys.data(bytes("a"))));
  }

  /** As when a log is applied again after a start. */
  @Test
  void aDeletionIsRemovedByTheBatchThatBringsIt() {
    replica.apply(
        List.of(
            delete(1, "a", 9),
            new RegisterCommand.Enter(2, 1, HashRange.ALL, new DeletionBounds(10, 10)),
            new RegisterCommand.Forget(2, List.of(bytes("a")))));

    assertEquals(Optional.empty(), replica.engine.get(EngineKeys.data(bytes("a"))));
  }

  @Test
  void aReplicaStaysWrittenAfterARestartAndWhenItsDeletionsAreForgotten() {
    replica.restart();
    assertFalse(replica.machine.wasWritten());

    replica.apply(delete(1, "a", 9));
    assertTrue(replica.machine.wasWritten());
    replica.restart();
    assertTrue(replica.machine.wasWritten());

    replica.enter(2, new DeletionBounds(10, 10));
    replica.apply(new RegisterCommand.Forget(2, List.of(bytes("a"))));
    replica.restart();
    assertTrue(replica.machine.wasWritten());
  }

  @Test
  void comparisonStateSurvivesARestart() {
    replica.apply(new RegisterCommand.Compared(1, true, 4));
    replica.enter(2, new DeletionBounds(10, 5));
    replica.apply(new RegisterCommand.Compared(2, false, 3));
    replica.restart();
    assertEquals(
        new RegisterState(2, 1, 3, new DeletionBounds(10, 5)), replica.machine.registerState());
    assertEquals(2, new RegisterReader(replica.machine).epoch());
  }

  /** Stored format: it must never change. */
  @Test
  void commandsAndValuesHaveTheirBytes() {
    assertBytes("01010700000000000000010000006b050000000000000001020000007635", put(7, "k", 5));
    assertBytes(
        "01020700000000000000010000006b050000000000000000",
        new RegisterCommand.Copy(7, List.of(deletion("k", 5))));
    assertBytes(
        "01030700000000000000010000000000000000000000000000"
            + "00000100000000000002000000000000000100000000000000",
        new RegisterCommand.Enter(7, 1, new HashRange(0, 256), new DeletionBounds(2, 1)));
    assertBytes("01040700000000000000010200000000000000", new RegisterCommand.Compared(7, true, 2));
    assertBytes(
        "0105070000000000000001000000010000006b",
        new RegisterCommand.Forget(7, List.of(bytes("k"))));
    List<RegisterPage.Row> rows = List.of(value("k", 5), deletion("l", 6));
    String ofRows =
        "070000000000000002000000010000006b050000000000000001020000007635"
            + "010000006c060000000000000000";
    assertBytes("0106" + ofRows, new RegisterCommand.Copy(7, rows));
    assertBytes("0108" + ofRows, new RegisterCommand.Write(7, rows));
  }

  private static void assertBytes(String hex, RegisterCommand command) {
    assertEquals(hex, HexFormat.of().formatHex(command.encode()));
    assertEquals(hex, HexFormat.of().formatHex(RegisterCommand.decode(command.encode()).encode()));
  }

  @Test
  void aCrashKeepsThePositionsOfTheJournalAndLosesItsFlushedEntries() {
    Map<Long, JournalPosition> followed = Map.of(7L, new JournalPosition(3, 4));
    replica.apply(new RegisterCommand.Followed(1, followed));
    replica.apply(put(1, "k", 5));
    JournalPosition end = replica.journal().state().end();
    assertEquals(1, replica.journal().after(JournalPosition.EMPTY).orElseThrow().entries().size());

    replica.restart();
    assertEquals(new JournalState(end, followed), replica.journal().state());
    assertEquals(Optional.empty(), replica.journal().after(JournalPosition.EMPTY));
  }

  @Test
  void anOrderlyStopKeepsTheNewestEntriesOfTheJournal() {
    replica.apply(put(1, "a", 5));
    replica.journal().save(replica.engine);
    assertEquals(
        Optional.empty(), replica.engine.get(EngineKeys.JOURNAL), "an older version may follow");

    replica.apply(new RegisterCommand.Followed(1, Map.of(7L, JournalPosition.EMPTY)));
    JournalPosition read = replica.journal().state().end();
    for (int version = 6; version < 506; version++) {
      replica.apply(put(1, "b", version));
    }
    JournalState before = replica.journal().state();
    replica.journal().save(replica.engine);
    replica.restart();

    assertEquals(before, replica.journal().state());
    assertEquals(before.end(), read.after(replica.journal().after(read).orElseThrow().entries()));
  }

  /** Otherwise the others take a replica that an older version has filled for an empty one. */
  @Test
  void keysFromBeforeTheJournalAreAGap() {
    replica.apply(put(1, "k", 5));
    replica.restart();

    assertEquals(Optional.empty(), replica.journal().after(JournalPosition.EMPTY));
  }
}
