package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.cli.backup.ScriptedReplica.Write;
import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import dev.kvorum.kvnode.cli.shell.ExitCode;
import dev.kvorum.kvnode.engine.memory.MemoryStore;
import dev.kvorum.kvnode.meta.shards.HashRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The cases of a leaderless salvage that no history of a sound shard has, and its files. */
class LeaderlessSalvageTest {

  private final MemoryTarget target = new MemoryTarget();
  private final BackupRepository repository = repository(target);
  private int disks;

  @Test
  void ruleL15_theBoundItselfCountsAsForgotten() throws Exception {
    SalvageOutcome outcome =
        restore(disk(replica(1, 0, put("at", 9), put("above", 10))), disk(replica(1, 9)));
    assertEquals(Map.of("above", "10"), outcome.values());
    assertEquals(List.of(), outcome.warnings());
  }

  @Test
  void ruleL15_aKeyStaysInDoubtIfTwoCompleteReplicasContradictEachOther() throws Exception {
    SalvageOutcome outcome = restore(disk(replica(1, 9, put("a", 5))), disk(replica(1, 9)));
    assertEquals(Map.of("a", "5"), outcome.values());
    assertTrue(outcome.doubts("a"), outcome.said());
  }

  @Test
  void ruleL15_theSuccessorOfALostShardDeletesNoKeyOfThatShard() throws Exception {
    SalvageOutcome outcome = restore(disk(replica(1, 0, put("a", 5))), disk(replica(2, 9)));
    assertEquals(Map.of("a", "5"), outcome.values());
    assertTrue(outcome.doubts("a"), outcome.said());
  }

  @Test
  void aShardWithOnlyADamagedReplicaIsMissing() throws Exception {
    ScriptedReplica damaged = replica(1, 0, put("a", 5), put("b", 6));
    damaged.garble("b");
    String id = disk(damaged);
    var refusal = assertThrows(CommandFailedException.class, () -> restore(id));
    assertTrue(refusal.getMessage().startsWith("no backup has the hashes 00000000-ffffffff"));
    assertEquals(
        Map.of("a", "5"), SalvageOutcome.of(repository, List.of(id), Optional.empty()).values());
  }

  @Test
  void theRestoreNamesWhatMayBeLostAndWhatIsLeftOut() throws Exception {
    String id = disk(replica(1, 0, put("a", 5)));
    SalvageOutcome outcome = restore(id);
    assertTrue(outcome.said().contains("of 3 replicas the disks have 1 of shard 1"));
    assertEquals(Map.of("gone~1", "backup " + id + " lacks it (dropped)"), outcome.leftOut());
  }

  @Test
  void aKeyspaceThatAnEarlierReleaseHasLeftOutIsNamed() throws Exception {
    String cut = FixedCut.of(List.of()).backUp(repository).id();
    assertEquals(
        Map.of("carts", "backup " + cut + " lacks it (leaderless)"), restore(cut).leftOut());

    String old =
        new VerifiedBackupWriter(repository, "0.6.0", 100, FixedCut.SILENT)
            .make(
                new FixedCut(
                    FixedCut.CLUSTER, FixedCut.AT - 1_000, "default", List.of(), RowChecksum.ZERO),
                Manifest.SALVAGE)
            .id();
    assertEquals(
        Map.of("carts", "backup " + old + " lacks it (leaderless)"), restore(old).leftOut());

    SalvageOutcome both = restore(old, disk(replica(1, 0)));
    assertFalse(both.leftOut().containsKey("carts"));
    assertTrue(both.warns("backup " + old + " lacks keyspace carts"), both.warnings().toString());
  }

  @Test
  void aBackupIsNewerOnlyIfItsVersionIsAboveAllWritesAndForgottenDeletions() throws Exception {
    RestorePlan plan = restore(disk(replica(1, 9, put("a", 5)))).plan();
    assertFalse(plan.isBehind(ScriptedDisk.carts(List.of(CutShard.ofLeaderless("4", 9)))));
    assertTrue(plan.isBehind(ScriptedDisk.carts(List.of(CutShard.ofLeaderless("4", 10)))));
  }

  /** Otherwise a deletion that is lost with its part would bring a value back. */
  @Test
  void aLostOrChangedPartFailsTheRestore() throws Exception {
    String id = disk(replica(1, 0, new Write("a", 6, true)));
    String part =
        target.files.keySet().stream().filter(path -> path.endsWith(".gz")).findAny().orElseThrow();
    target.files.put(part, PartFormat.pack(List.of()));
    assertThrows(DamagedBackupException.class, () -> restore(id));
    target.files.remove(part);
    assertThrows(DamagedBackupException.class, () -> restore(id));
  }

  /** Releases up to 0.6.0 refuse each format above 2. */
  @Test
  void itsManifestHasAFormatOfItsOwn() throws Exception {
    BackupFolder folder = Points.find(repository, disk(replica(1, 0)));
    String manifest = new String(folder.point().manifest().encode(), UTF_8);
    assertTrue(manifest.contains("\"format\" : 3,"), manifest);
  }

  /** Record a new one with {@code -Dgolden.record=true} only for a new format. */
  @Test
  void storedSalvagesOfFormatThreeAreRead() throws Exception {
    Path path = Path.of("src/test/resources/backup/format-3");
    BackupRepository stored = repository(new FolderTarget(path));
    if (Boolean.getBoolean("golden.record") && !Files.exists(path)) {
      ScriptedReplica old = replica(1, 0, put("a", 1), put("b", 2), put("c", 3));
      ScriptedDisk.salvage(stored, 0, List.of(old));
      ScriptedDisk.salvage(stored, 1, List.of(replica(1, 4, put("a", 5), new Write("b", 6, true))));
    }
    List<String> ids = Points.backups(stored).stream().map(each -> each.name().id()).toList();
    assertEquals(
        Map.of("a", "5"), SalvageOutcome.of(stored, ids, Optional.of(ExitCode.FAILED)).values());
  }

  private static BackupRepository repository(BackupTarget target) {
    return new BackupRepository("target", target, BackupKey.of(Map.of()));
  }

  private static Write put(String key, long version) {
    return new Write(key, version, false);
  }

  private static ScriptedReplica replica(long shard, long forgotten, Write... writes) {
    var replica = new ScriptedReplica(new MemoryStore().open(1), shard, HashRange.ALL, forgotten);
    List.of(writes).forEach(replica::store);
    replica.sweep(List.of());
    return replica;
  }

  private String disk(ScriptedReplica replica) throws Exception {
    return ScriptedDisk.salvage(repository, ++disks, List.of(replica));
  }

  private SalvageOutcome restore(String... ids) throws Exception {
    return SalvageOutcome.of(repository, List.of(ids), Optional.of(ExitCode.FAILED));
  }
}
