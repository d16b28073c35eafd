package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.RowChecksum;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code --keep} deletes old backups, and no others. */
class RetentionTest {

  private static final long HOUR = 3_600_000;

  private final MemoryTarget target = new MemoryTarget();
  private final BackupRepository repository =
      new BackupRepository("memory", target, Optional.empty());

  @Test
  void onlyVerifiedBackupsOfTheSameClusterAndKeyspacesCount() throws Exception {
    Manifest otherCluster = backUp(new UUID(3, 4).toString(), "default", 0);
    Manifest otherKeyspace = backUp(FixedCut.CLUSTER, "orders", 1);
    Manifest salvage =
        new VerifiedBackupWriter(repository, "1", 1_000, FixedCut.SILENT)
            .make(cut(FixedCut.CLUSTER, "default", 2), Manifest.SALVAGE);
    folder(backUp(3)).markDamaged();
    backUp(4);
    Manifest lastGood = backUp(5);
    Manifest damaged = backUp(6);
    folder(damaged).markDamaged();
    Manifest unverified = backUp(7);
    target.files.remove(folder(unverified).name().path(BackupFolder.VERIFIED));
    Manifest newest = backUp(100);
    keep(2, newest);
    assertEquals(
        ids(otherCluster, otherKeyspace, salvage, lastGood, damaged, unverified, newest), ids());
  }

  @Test
  void theNewBackupStaysWhateverTheClockSays() throws Exception {
    Manifest ofTheFuture = backUp(1_000);
    Manifest made = backUp(0);
    keep(1, made);
    assertEquals(ids(made, ofTheFuture), ids());
  }

  @Test
  void ofTwoRunsAtOnceOnlyTheLaterDeletesTheOther() throws Exception {
    Manifest earlier = backUp(0);
    Manifest later = backUp(1);
    keep(1, earlier);
    assertEquals(ids(earlier, later), ids());
    keep(1, later);
    assertEquals(ids(later), ids());
  }

  @Test
  void aDeletionThatIsInterruptedLeavesNoHalfBackup() throws Exception {
    backUp(0);
    Manifest newest = backUp(48);
    target.changesLeft = 2;
    assertThrows(IOException.class, () -> keep(1, newest));
    assertEquals(ids(newest), ids());
    target.changesLeft = Integer.MAX_VALUE;
    target.files.put(FixedCut.CLUSTER + "/notes.txt", new byte[0]);
    keep(1, newest);
    assertEquals(
        List.of(FixedCut.CLUSTER + "/notes.txt"),
        target.files.keySet().stream().filter(path -> !path.contains(newest.id())).toList());
  }

  @Test
  void backupsOfAllKeyspacesCountTogetherAfterOneWasAdded() throws Exception {
    backUpAll(0, "default=0");
    Manifest before = backUpAll(1, "default=0");
    Manifest newest = backUpAll(2, "default=0", "orders=1");
    keep(2, newest);
    assertEquals(ids(before, newest), ids());
  }

  @Test
  void onlyTheLastBackupOfADroppedKeyspaceStays() throws Exception {
    backUpAll(0, "default=0", "orders=1");
    Manifest lastWithOrders = backUpAll(1, "default=0", "orders=1");
    backUpAll(2, "default=0");
    keep(1, backUpAll(3, "default=0"));
    Manifest newest = backUpAll(4, "default=0");
    var said = new ByteArrayOutputStream();
    repository.keep(1, Optional.empty(), newest, new PrintStream(said));
    assertEquals(ids(lastWithOrders, newest), ids());
    assertTrue(
        said.toString()
            .contains(lastWithOrders.id() + ": no later backup has keyspace orders with id 1"),
        said::toString);
  }

  @Test
  void lastCopiesOfShortLivedKeyspacesGoAfterTheChosenTime() throws Exception {
    List<Manifest> nights = new ArrayList<>();
    for (int night = 1; night <= 12; night++) {
      nights.add(backUpAll(24L * night, "default=0", "ci=" + night));
      repository.keep(2, Optional.of(Duration.ofDays(3)), nights.getLast(), FixedCut.SILENT);

      assertEquals(
          ids(nights.subList(Math.max(0, night - 5), night).toArray(Manifest[]::new)), ids());
    }
  }

  @Test
  void oneBackupWithADateFarAheadEndsNoLastCopy() throws Exception {
    Manifest lastWithOrders = backUpAll(0, "default=0", "orders=1");
    Manifest next = backUpAll(24, "default=0");
    Manifest ahead = backUpAll(24 * 365, "default=0");

    repository.keep(2, Optional.of(Duration.ofDays(3)), ahead, FixedCut.SILENT);

    assertEquals(ids(lastWithOrders, next, ahead), ids());
  }

  @Test
  void aKeyspaceOfTheSameNameIsAnotherOne() throws Exception {
    Manifest replaced = backUpAll(0, "default=0", "orders=1");
    Manifest newest = backUpAll(1, "default=0", "orders=2");
    keep(1, newest);
    assertEquals(ids(replaced, newest), ids());
  }

  @Test
  void aDamagedBackupIsNotTheLastOneOfAKeyspace() throws Exception {
    Manifest lastGood = backUpAll(0, "default=0", "orders=1");
    Manifest damaged = backUpAll(1, "default=0", "orders=1");
    folder(damaged).markDamaged();
    folder(backUpAll(2, "default=0")).markDamaged();
    Manifest newest = backUpAll(3, "default=0");
    keep(1, newest);
    assertEquals(ids(lastGood, damaged, newest), ids());
  }

  @Test
  void theLastCopyStaysInABackupOfNamedKeyspacesToo() throws Exception {
    backUpAll(0, "orders=1");
    Manifest named = backUp(1, Asked.NAMED, "orders=1");
    Manifest newest = backUp(2, Asked.NAMED, "orders=2");

    keep(1, newest);

    assertEquals(ids(named, newest), ids());
  }

  @Test
  void aBackupOfNamedKeyspacesDeletesNoneWithOthers() throws Exception {
    Manifest ofAll = backUpAll(0, "default=0", "orders=1");
    backUp(1, Asked.NAMED, "orders=1");
    Manifest newest = backUp(2, Asked.NAMED, "orders=1");
    keep(1, newest);
    assertEquals(ids(ofAll, newest), ids());
  }

  @Test
  void aBackupOfTheLastReleaseGoesOnlyAfterOneWithTheSameNames() throws Exception {
    var stored = new FolderTarget(Path.of("src/test/resources/backup/format-1"));
    for (String path : stored.list("")) {
      target.put(path, stored.get(path).orElseThrow());
    }
    Manifest released = Points.find(repository, "latest").point().opened().manifest();
    Manifest withMore = backUpAll(1, "default=0", "orders=1");
    keep(1, withMore);
    assertEquals(ids(released, withMore), ids());
    Manifest newest = backUpAll(2, "default=0");
    keep(1, newest);
    assertEquals(ids(withMore, newest), ids());
  }

  private enum Asked {
    ALL,
    NAMED
  }

  private Manifest backUpAll(long hour, String... keyspaces) throws IOException {
    return backUp(hour, Asked.ALL, keyspaces);
  }

  /**
   * A verified backup without rows.
   *
   * @param keyspaces as {@code name=id}
   */
  private Manifest backUp(long hour, Asked asked, String... keyspaces) throws IOException {
    long atMillis = FixedCut.AT + hour * HOUR;
    BackupFolder folder = repository.folder(BackupName.of(FixedCut.CLUSTER, atMillis));
    List<Manifest.Contents> contents =
        Stream.of(keyspaces)
            .map(keyspace -> keyspace.split("=", 2))
            .map(
                words ->
                    new CutKeyspace(
                        words[0], words[1], "raft", "memory", 3, 1, 0, 0, "keys", 0, List.of()))
            .map(
                keyspace ->
                    new Manifest.Contents(
                        keyspace, 0, RowChecksum.ZERO.hex(), List.of(), Manifest.Chain.WHOLE))
            .toList();
    var manifest =
        new Manifest(
            1,
            folder.name().id(),
            Manifest.CUT,
            "1",
            FixedCut.CLUSTER,
            atMillis,
            0,
            contents,
            List.of(),
            asked == Asked.ALL,
            Map.of(),
            Manifest.Disk.NONE);
    String sha256 = folder.write(BackupFolder.MANIFEST, manifest.encode()).sha256();
    folder.markVerified(sha256, "1");
    return manifest;
  }

  private void keep(int count, Manifest newest) throws IOException {
    repository.keep(count, Optional.empty(), newest, FixedCut.SILENT);
  }

  private Manifest backUp(long hour) throws Exception {
    return backUp(FixedCut.CLUSTER, "default", hour);
  }

  private Manifest backUp(String cluster, String keyspace, long hour) throws Exception {
    return cut(cluster, keyspace, hour).backUp(repository);
  }

  private static FixedCut cut(String cluster, String keyspace, long hour) {
    return new FixedCut(
        cluster, FixedCut.AT + hour * HOUR, keyspace, FixedCut.randomRows(1), RowChecksum.ZERO);
  }

  private BackupFolder folder(Manifest manifest) throws IOException {
    return Points.find(repository, manifest.id());
  }

  private List<String> ids() throws IOException {
    return Points.backups(repository).stream().map(backup -> backup.name().id()).toList();
  }

  private static List<String> ids(Manifest... manifests) {
    return Stream.of(manifests).map(Manifest::id).toList();
  }
}
