package dev.kvorum.kvnode.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutShard;
import dev.kvorum.kvnode.backup.CutSource;
import dev.kvorum.kvnode.backup.RowPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A process that writes a backup is told to end. */
@Timeout(120)
class InterruptedBackupTest {

  @TempDir private Path folder;

  @Test
  void itDeletesItsPartsAndSaysSo() throws Exception {
    Process backup =
        JavaProcess.of(List.of(), SlowBackup.class.getName(), List.of(folder.toString())).start();
    try {
      while (backup.isAlive() && new FolderTarget(folder).list("").size() < 3) {
        Thread.sleep(20);
      }
      backup.toHandle().destroy();
      String err = new String(backup.getErrorStream().readAllBytes(), UTF_8);

      assertEquals(List.of(), files(), err);
      assertTrue(err.contains("interrupted: deleting the unfinished backup"), err);
      assertEquals(143, backup.waitFor(), err);
    } finally {
      backup.destroyForcibly();
    }
  }

  private List<Path> files() throws IOException {
    try (var paths = Files.walk(folder)) {
      return paths.filter(Files::isRegularFile).toList();
    }
  }

  /** Takes about a minute to back up to the folder that it is given. */
  record SlowBackup(FixedCut rows) implements CutSource {

    static void main(String[] arguments) throws Exception {
      var target = new FolderTarget(Path.of(arguments[0]));
      var repository = new BackupRepository(arguments[0], target, Optional.empty());
      new VerifiedBackupWriter(repository, "1.2.3", 1_000, System.err)
          .make(new SlowBackup(FixedCut.of(FixedCut.randomRows(600))), Manifest.CUT);
    }

    @Override
    public RowPage page(CutShard shard, int number, int bytesMax) {
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      return rows.page(shard, number, bytesMax);
    }

    @Override
    public Cut cut() {
      return rows.cut();
    }

    @Override
    public boolean isOfAllKeyspaces() {
      return false;
    }

    @Override
    public void close() {}
  }
}
