package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.backup.RowChecksum;
import java.io.IOException;
import java.util.List;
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
    target.changesLeft = 1;
    assertThrows(IOException.class, () -> keep(1, newest));
    assertEquals(ids(newest), ids());
    target.changesLeft = Integer.MAX_VALUE;
    target.files.put(FixedCut.CLUSTER + "/notes.txt", new byte[0]);
    keep(1, newest);
    assertEquals(
        List.of(FixedCut.CLUSTER + "/notes.txt"),
        target.files.keySet().stream().filter(path -> !path.contains(newest.id())).toList());
  }

  private void keep(int count, Manifest newest) throws IOException {
    new Retention(repository, count, FixedCut.SILENT).apply(newest);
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
    return repository.find(manifest.id());
  }

  private List<String> ids() throws IOException {
    return repository.backups().stream().map(backup -> backup.name().id()).toList();
  }

  private static List<String> ids(Manifest... manifests) {
    return Stream.of(manifests).map(Manifest::id).toList();
  }
}
