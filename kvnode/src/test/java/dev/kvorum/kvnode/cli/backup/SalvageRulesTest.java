package dev.kvorum.kvnode.cli.backup;

import static dev.kvorum.kvnode.sim.tests.SalvageHistory.DEFAULT;
import static dev.kvorum.kvnode.sim.tests.SalvageHistory.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.sim.tests.RareDisks;
import dev.kvorum.kvnode.sim.tests.SalvageHistory;
import dev.kvorum.kvnode.sim.tests.SalvageHistory.Disk;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores of salvaged disks from chosen moments of a simulated cluster. */
@Tag("gate")
class SalvageRulesTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void ruleB15_uncommittedWritesOfAShardThatWasMergedAwayLose(EngineKind engine) throws Exception {
    try (var history = new SalvageHistory(engine, 2)) {
      SimNode deposed = history.depose(history.shard(1), 200);
      history.keep("deposed", deposed);
      history.replace(deposed);
      history.reshard(1);
      history.put(DEFAULT, KEYS);
      history.keep("current", history.cluster().leader());
      assertHasAllWrites(history, history.disks());
    }
  }

  @ParameterizedTest
  @EnumSource
  void ruleB15_theOldestDiskLosesAlsoForHashesThatTheNewestLacks(EngineKind engine)
      throws Exception {
    try (var history = new SalvageHistory(engine, 2)) {
      history.put(DEFAULT, KEYS);
      history.keep("oldest", history.nodesOf(history.shard(1)).getFirst());
      history.reshard(1);
      history.put(DEFAULT, KEYS);
      history.keep("merged", history.cluster().leader());
      history.reshard(2);
      history.keep("newest", history.nodeWithOnly(0));
      SalvageBench bench = assertHasAllWrites(history, history.disks());

      bench.forgetEvidence();
      assertHasAllWrites(history, history.disks(), bench);
    }
  }

  @ParameterizedTest
  @EnumSource
  void ruleB15_theChildOfAnUncommittedSplitLosesToItsParent(EngineKind engine) throws Exception {
    try (var history = new SalvageHistory(engine, 1)) {
      List<Disk> disks = new RareDisks(history).uncommittedSplit();
      SalvageBench.Restored restored = assertHasAllWrites(history, disks).read(disks);
      assertTrue(
          restored.said().contains("has entries at its end that the first lacks"), restored::said);
      assertTrue(restored.warnings().getFirst().contains("may lack writes that backup"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aChildThatTheSavedMapLacksIsSalvaged(EngineKind engine) throws Exception {
    try (var history = new SalvageHistory(engine, 1)) {
      List<Disk> disk = List.of(new RareDisks(history).splitThatTheMapLacks());
      assertEquals(
          KEYS.size(), assertHasAllWrites(history, disk).read(disk).values().get(DEFAULT).size());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaThatTheSavedMapHasDroppedIsSalvaged(EngineKind engine) throws Exception {
    for (KeyspaceMode mode : KeyspaceMode.values()) {
      try (var history = new SalvageHistory(engine, 1)) {
        List<Disk> disk = List.of(new RareDisks(history).replicaThatTheMapHasDropped(mode));
        assertHasAllWrites(history, disk, new SalvageBench(folder.resolve(mode.name()), disk));
      }
    }
  }

  /**
   * The files are of two disks. One has a prepared write, the other its commit, and both have a
   * dropped keyspace.
   */
  @Test
  void storedSalvagesAreRead() throws Exception {
    var target = new FolderTarget(Path.of("src/test/resources/backup/evidence"));
    var repository = new BackupRepository("target", target, BackupKey.of(Map.of()));
    List<String> ids =
        repository.catalog().backups(FixedCut.CLUSTER).map(RestorePoint::id).toList();
    SalvageOutcome outcome = SalvageOutcome.of(repository, ids, Optional.empty());
    assertEquals(List.of("new", "new"), List.copyOf(outcome.values().values()));
    assertEquals(Set.of("orders~1"), outcome.leftOut().keySet());
  }

  /** Only a disk from the time of the drop has the second shard with its last writes. */
  @Test
  void ruleB16_aDropCountsUntilADiskShowsTheUndrop() throws Exception {
    try (var history = new SalvageHistory(EngineKind.ROCKSDB, 1)) {
      history.create("orders", KeyspaceMode.RAFT);
      history.put("orders", KEYS);
      List<Disk> before = history.keepAll("before");
      history.put("orders", KEYS);
      long id = history.drop("orders", SalvageHistory.KEPT_HOURS);
      List<Disk> dropped = history.keepAll("dropped");
      history.undrop(id);
      history.keep("undropped", history.nodesOf(history.shard(0)).getFirst());
      SalvageBench bench = assertHasAllWrites(history, history.disks());

      List<Disk> both = List.of(before.getFirst(), dropped.getFirst());
      assertFalse(bench.read(both).values().containsKey("orders"));
      Typed plan = new Typed();
      assertEquals(8, plan.run(bench.command("plan", both, "--incomplete")));
      assertTrue(plan.err().contains("add --without-keyspace=orders~" + id), plan::err);
    }
  }

  @Test
  void aTransactionIsWholeOrNamedAlsoIfItsDecisionIsOnAnotherDisk() throws Exception {
    List<String> keys =
        HashRange.even(2).stream().map(range -> SalvageHistory.keysIn(range).getFirst()).toList();
    List<Disk> disks;
    try (var history = new SalvageHistory(EngineKind.MEMORY, 2)) {
      disks = new RareDisks(history).duringTransaction(keys);
    }
    var bench = new SalvageBench(folder, disks);
    Set<String> outcomes = new TreeSet<>();
    for (int moment = 0; moment < disks.size(); moment += 2) {
      List<Disk> pair = disks.subList(moment, moment + 2);
      SalvageBench.Restored restored = bench.read(pair);
      int written = restored.values().get(DEFAULT).size();
      boolean isNamed =
          restored.said().contains("key %s keeps its old value".formatted(keys.getFirst()));
      boolean isPrepared = bench.read(pair.subList(0, 1)).said().contains("keeps its old value");
      assertNotEquals(1, written, restored::said);
      outcomes.add(isNamed ? "named" : isPrepared && written == 2 ? "joined" : "" + written);
    }
    assertEquals(Set.of("0", "named", "joined", "2"), outcomes);
  }

  /** Both clusters are equal until they restart, and then use the same terms for other writes. */
  @ParameterizedTest
  @EnumSource
  void ruleB15_betweenTwoHistoriesTheUserChooses(EngineKind engine) throws Exception {
    List<Disk> disks = List.of(afterRestart(engine, 1), afterRestart(engine, 2));
    var bench = new SalvageBench(folder, disks);
    Typed plan = new Typed();
    assertEquals(8, plan.run(bench.command("plan", disks)), plan::err);
    for (Disk disk : disks) {
      assertTrue(plan.err().contains(bench.id(disk) + ": shard 1, hashes"), plan::err);
      assertTrue(plan.err().contains("--prefer=" + bench.id(disk)), plan::err);
      Map<String, Map<String, String>> own = bench.read(List.of(disk)).values();
      assertEquals(own, bench.read(disks, disk).values());
      assertEquals(own, bench.read(disks.reversed(), disk).values());
      assertEquals(0, new Typed().run(bench.command("plan", disks, "--prefer=" + bench.id(disk))));
    }
  }

  private static Disk afterRestart(EngineKind engine, int number) {
    try (var history = new SalvageHistory(engine, 1)) {
      history.put(DEFAULT, KEYS);
      new RareDisks(history).restartAll(1_000L * number);
      history.put(DEFAULT, KEYS.subList(10 * number, 12 * number));
      return history.keep("history" + number, history.cluster().leader());
    }
  }

  private SalvageBench assertHasAllWrites(SalvageHistory history, List<Disk> disks)
      throws Exception {
    return assertHasAllWrites(history, disks, new SalvageBench(folder, disks));
  }

  private static SalvageBench assertHasAllWrites(
      SalvageHistory history, List<Disk> disks, SalvageBench bench) throws Exception {
    SalvageBench.Restored restored = bench.read(disks);
    SalvagePropertyTest.assertHasTheirWrites(
        restored.values(), disks, history.ledger(), restored.said());
    return bench;
  }
}
