package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This build opens the data and the backups of each release, and finds every key. */
@Timeout(600)
@Tag("process")
class ReleasedDataTest {

  private static final String BACKUP_KEY = "0123456789abcdef".repeat(4);

  @TempDir private Path folder;

  private ReleasedCluster cluster;

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void theFirstReleaseOpensWhole(EngineKind engine) throws Exception {
    cluster = new ReleasedCluster(Release.FIRST, folder, engine);
    assertWholeAtTheFloorAndAfterTheUpgrade();
  }

  @ParameterizedTest
  @EnumSource(from = "SECOND")
  void aLaterReleaseOpensWhole(Release release) throws Exception {
    cluster = new ReleasedCluster(release, folder);
    assertWholeAtTheFloorAndAfterTheUpgrade();

    cluster.stop();
    cluster.startAll();
    cluster.assertWhole();
    cluster.kv("keyspaces", "undrop", "6");
    cluster.assertRows(cluster.expected("dropped"), "dropped");
  }

  /** TTLs go on by the wall clock in a backup, and those of these backups end in December 2036. */
  @ParameterizedTest
  @EnumSource(from = "SECOND")
  @Tag("slow")
  void backupsOfAReleaseAreRestored(Release release) throws Exception {
    start(release);
    assertRestored(release, "backups");
    cluster.kv("upgrade", "finish");
    Path key = Files.writeString(folder.resolve("backup.key"), BACKUP_KEY);
    assertRestored(release, "encrypted", "--key-file=" + key);
  }

  @Test
  void theThirdReleaseKeepsItsCounterItsFactorAndItsRestoreRecord() throws Exception {
    start(Release.THIRD);
    cluster.kv("upgrade", "finish");

    assertEquals("7", cluster.kv("add", "count", "2").strip());
    assertEquals(1, cluster.admin("keyspaces/leveldb").path("replicationFactor").asInt());
    JsonNode record = cluster.admin("restores").path("restores").path(0);
    assertEquals("drill", record.path("name").asText(), record::toString);
    assertEquals("completed", record.path("phase").asText(), record::toString);
  }

  @Test
  void theFifthReleaseKeepsTheLimitsOfAUserAndALogOfWrites() throws Exception {
    start(Release.FIFTH);
    cluster.kv("upgrade", "finish");

    JsonNode limits = cluster.admin("users/orders").path("limits");
    assertEquals(500, limits.path("requestsPerSecond").asInt(), limits::toString);
    assertEquals(10 << 20, limits.path("bytesPerSecond").asInt(), limits::toString);
    assertTrue(cluster.admin("keyspaces/feed").path("logWrites").asBoolean());
  }

  @ParameterizedTest
  @EnumSource(from = "FOURTH")
  void incrementsOfAReleaseAreVerifiedAndRestored(Release release) throws Exception {
    start(release);
    String points = "--in=" + folder.resolve("points");
    cluster.kv("backup", "verify", "latest", points);
    ProcessCluster.await("the coordinator hears all nodes", cluster::areAllHeard);
    cluster.kv("backup", "restore", "latest", points, "--keyspace=feed", "--as=copy");
    assertEquals(cluster.expected("feed"), cluster.scan(0, "copy"));
  }

  private void start(Release release) throws IOException {
    cluster = new ReleasedCluster(release, folder);
    cluster.startAll();
  }

  private void assertWholeAtTheFloorAndAfterTheUpgrade() throws Exception {
    cluster.startAll();
    cluster.assertWhole();
    cluster.assertDiskLevel(FeatureLevel.OLDEST);

    cluster.kv("upgrade", "finish");
    cluster.assertDiskLevel(FeatureLevel.NEWEST);
    cluster.assertWhole();
  }

  private void assertRestored(Release release, String backups, String... options) throws Exception {
    for (String keyspace : release.backedUp) {
      String copy = backups + "-" + keyspace;
      var words = new ArrayList<>(List.of("backup", "restore", "latest", "--as=" + copy));
      words.addAll(List.of("--in=" + folder.resolve(backups), "--keyspace=" + keyspace));
      words.addAll(List.of(options));
      ProcessCluster.await("the coordinator hears all nodes", cluster::areAllHeard);
      cluster.kv(words.toArray(String[]::new));
      assertEquals(cluster.expected(keyspace), cluster.scan(0, copy), copy);
    }
  }
}
