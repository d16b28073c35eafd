package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The CronJob and the status of {@code spec.backup.incrementSchedule}. */
@ExtendWith(K3s.class)
class IncrementLiveTest {
  private static final String POINT =
      "{\"id\":\"20261229T140200Z-5f0c\",\"atMillis\":1798552920400,\"leftOut\":[{\"name\":\"carts\",\"reason\":\"leaderless\"}]}";

  @Test
  void statusHasTheNewestPointWhatIsLeftOutAndAFailure(LiveCluster cluster) throws Exception {
    var backups = new LiveBackups(cluster);
    cluster.create(
        3,
        "storage: {size: 1Gi}",
        "backup: {schedule: '%1$s', incrementSchedule: '%1$s', target: {url: 's3://backups/kv'}}"
            .formatted(LiveBackups.NEVER));
    try (LiveOperator _ = cluster.startOperator()) {
      backups.until("there are two CronJobs", () -> backups.names(CronJob.class).size() == 2);
      CronJob increments = backups.all(CronJob.class).withName("kv-increment").require();
      assertEquals(
          List.of("backup", "create", "--to", "s3://backups/kv", "--incremental"),
          increments
              .getSpec()
              .getJobTemplate()
              .getSpec()
              .getTemplate()
              .getSpec()
              .getContainers()
              .getFirst()
              .getArgs());

      backups.start("first", increments);
      backups.end("first", 3, "{\"error\":\"no keyspace has increments\"}");
      backups.await("IncrementFailed", "no keyspace has increments");

      backups.start("skipped", increments);
      backups.end("skipped", 0, "{\"skipped\":\"another run is under way\"}");
      backups.start("second", increments);
      backups.end("second", 0, POINT);
      backups.until("the point is known", () -> backups.status().newestPointTime() != null);
      assertEquals("2026-12-29T14:02:00Z", backups.status().newestPointTime());
      assertEquals("20261229T140200Z-5f0c", backups.status().increments().lastVerifiedId());
      assertEquals(List.of("carts"), backups.status().increments().leftOut());
      assertNull(backups.status().lastVerifiedTime());
      assertTrue(
          backups
              .events("KeyspaceLeftOut")
              .getFirst()
              .startsWith("Warning: increments lack the keyspaces carts"));
      backups.await("NoBackupYet");

      backups.start("full", increments);
      backups.end("full", 0, "{\"id\":\"20261229T140300Z-5f0c\",\"source\":\"cut\"}");
      backups.await("Verified", "20261229T140300Z-5f0c");

      backups.start("finds", increments);
      backups.end("finds", 0, "{\"id\":\"20261229T140400Z-5f0c\",\"damaged\":[\"broken\"]}");
      backups.until(
          "the damage is told",
          () -> backups.status().damaged() != null && !backups.events("BackupDamaged").isEmpty());
      backups.await("Verified", "these points are damaged: broken");
      backups.start("sound", increments);
      backups.end("sound", 0, "{\"id\":\"20261229T140500Z-5f0c\",\"damaged\":[]}");
      backups.until("the damage is gone", () -> backups.status().damaged() == null);

      cluster.patchSpec("{\"backup\":{\"incrementSchedule\":null}}");
      backups.until(
          "CronJob and status are gone",
          () ->
              backups.names(CronJob.class).equals(List.of(LiveBackups.NAME))
                  && backups.status().increments() == null);
    }
  }

  @Test
  void theColumnOfARestoreToATimeHasTheIdOfThePoint(LiveCluster cluster, K3s.Server server)
      throws Exception {
    cluster.create(3);
    create(
        cluster,
        "apiVersion: kvorum.dev/v1alpha1\nkind: KVRestore\nmetadata: {name: r}\n"
            + "spec: {cluster: kv, before: '2026-12-29T14:03:00Z', target: {url: 's3://b/kv'}}");
    var restore = new LiveRestore(cluster, "r");
    try (LiveOperator _ = cluster.startOperator()) {
      restore.endPod(0, "{\"backups\":[\"20261229T140200Z-5f0c\",\"20261229T020000Z-ffff\"]}");
      restore.await("Completed", "Restored");
    }
    // As an earlier operator has left it.
    LiveRestore.create(cluster, "without-status", "");
    String path =
        "/apis/kvorum.dev/v1alpha1/namespaces/%s/kvrestores".formatted(cluster.namespace());
    assertEquals(
        List.of("20261229T140200Z-5f0c", LiveRestore.BACKUP),
        TableRequests.of(server, path)
            .path("rows")
            .valueStream()
            .map(row -> row.at("/cells/2").asText())
            .toList());
  }

  @Test
  void aRestoreTakesEitherABackupOrATimeWithItsZone(LiveCluster cluster) {
    String restore =
        "apiVersion: kvorum.dev/v1alpha1\nkind: KVRestore\nmetadata: {name: r}\nspec: {cluster: kv, %s}";
    for (String wrong :
        List.of(
            "keyspace: a",
            "before: '2026-12-29T14:03:00'",
            "before: '2026-02-30T14:03:00Z'",
            "before: '2026-12-29T14:03:00Z', backup: 20261229T140200Z-5f0c")) {
      var refusal =
          assertThrows(
              KubernetesClientException.class,
              () -> create(cluster, restore.formatted(wrong)),
              wrong);
      assertTrue(refusal.getMessage().contains("before"), refusal::getMessage);
    }
    create(cluster, restore.formatted("before: '2026-12-29T15:03:00+01:00'"));
  }

  private static void create(LiveCluster cluster, String yaml) {
    cluster.client().resource(yaml).inNamespace(cluster.namespace()).create();
  }
}
