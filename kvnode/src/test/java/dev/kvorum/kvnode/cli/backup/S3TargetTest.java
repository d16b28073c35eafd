package dev.kvorum.kvnode.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.RowChecksum;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a real S3 server. */
@Tag("process")
@Tag("slow")
@Timeout(600)
class S3TargetTest {

  @TempDir private Path folder;

  @Test
  void aBackupIsVerifiedThoughConnectionsBreakAndAnswersGetLost() throws Exception {
    var random = new SplittableRandom(24);
    FaultyProxy.Fault[] faults = FaultyProxy.Fault.values();
    var requests = new AtomicInteger();
    try (var server = new MinioServer(folder);
        var proxy =
            new FaultyProxy(
                server.port(),
                () ->
                    requests.incrementAndGet() % 3 == 0
                        ? FaultyProxy.Fault.NONE
                        : faults[random.nextInt(faults.length)]);
        BackupRepository repository =
            repository("s3://backups/a b/c/", proxy.port(), MinioServer.PASSWORD)) {
      List<BackupRow> rows = FixedCut.randomRows(9);
      new FixedCut(FixedCut.CLUSTER, FixedCut.AT - 5_000, "default", rows, RowChecksum.ZERO)
          .backUp(repository);
      Manifest newest = FixedCut.of(rows).backUp(repository);
      repository.keep(1, Optional.empty(), newest, FixedCut.SILENT);
      for (int i = 0; i < 10; i++) { // so that listings meet each fault
        assertEquals(1, Points.backups(repository).size());
      }
      assertEquals(1, Points.all(repository).size());
      assertEquals(
          RowChecksum.of(rows),
          RowChecksum.of(BackupFilesTest.rows(Points.find(repository, "latest"))));
      assertEquals(Set.of(faults), proxy.happened);
    }
  }

  @Test
  void theCodeOfTheStoreIsNamed() throws Exception {
    try (var server = new MinioServer(folder)) {
      assertFails(
          "403 SignatureDoesNotMatch", repository("s3://backups", server.port(), "mistyped"));
      assertFails(
          "404 NoSuchBucket", repository("s3://other/demo", server.port(), MinioServer.PASSWORD));
    }
  }

  private static void assertFails(String words, BackupRepository repository) {
    try (repository) {
      String message = assertThrows(IOException.class, repository::probe).getMessage();
      assertTrue(message.contains(words), message);
    }
  }

  private static BackupRepository repository(String url, int port, String password) {
    Map<String, String> environment =
        Map.of(
            "AWS_ENDPOINT_URL",
            "http://127.0.0.1:" + port,
            "AWS_ACCESS_KEY_ID",
            MinioServer.USER,
            "AWS_SECRET_ACCESS_KEY",
            password + "\n");
    return new BackupRepository(url, BackupTargets.open(url, environment), Optional.empty());
  }
}
