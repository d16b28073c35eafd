package dev.kvorum.operator.live;

import static dev.kvorum.operator.live.LiveRestore.BACKUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVRestore;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code spec.restoreFrom} at the API server, with Kubernetes' own Job controller. */
@ExtendWith(K3s.class)
class InitialRestoreLiveTest {
  private static final String STORAGE = "storage: {size: 1Gi}";
  private static final String BACKUPS =
      "backup: {schedule: '0 0 30 2 *', timeZone: Europe/Berlin, target: {url: 's3://backups/kv'}}";
  private static final String FINDER = "kv-backup-latest";

  @Test
  void choosesTheLatestBackupOnceAndIsReadyWhenThatIsRestored(LiveCluster cluster)
      throws Exception {
    var backups = new LiveBackups(cluster);
    cluster.create(3, STORAGE, BACKUPS, "restoreFrom: {}");
    try (LiveOperator _ = cluster.startOperator()) {
      var finders = backups.all(Pod.class).withLabel("job-name", FINDER);
      backups.until("a Job looks for the backup", () -> !finders.list().getItems().isEmpty());
      backups.end(
          FINDER, 2, "{\"error\":\"several clusters\",\"advice\":\"Name the id of one: a; b.\"}");
      // Before its end, the pod may have been reported for the same reason: it has no machine.
      backups.until(
          "the advice of the Job is passed on",
          () ->
              cluster
                  .awaitReason("Ready", "RestoreFailed")
                  .contains("Name the id of one: a; b. Set restoreFrom.clusterId"));
      cluster.await("Accepted", false);

      Job first = backups.all(Job.class).withName(FINDER).require();
      cluster.patchSpec("{\"restoreFrom\":{\"clusterId\":\"0b6f3c1e\"}}");
      backups.until(
          "another Job looks for it",
          () ->
              finders.list().getItems().stream()
                  .map(pod -> pod.hasOwnerReferenceFor(first))
                  .toList()
                  .equals(List.of(false)));
      backups.end(FINDER, 0, "{\"id\":\"%s\"}".formatted(BACKUP));
      var restore = new LiveRestore(cluster, "kv-initial");
      backups.until("there is a KVRestore", () -> restore.resource().get() != null);
      restore.awaitPod();
      cluster.awaitReason("Ready", "Restoring");
      assertEquals(BACKUP, cluster.kv().get().getStatus().initialBackup());
      assertTrue(
          cluster
              .record()
              .getData()
              .get("cluster.json")
              .contains("\"awaitedRestore\":\"kv-initial\""));
      assertTrue(backups.cronJob().require().getSpec().getSuspend());
      assertEquals("Europe/Berlin", backups.cronJob().require().getSpec().getTimeZone());

      String uid = restore.resource().get().getMetadata().getUid();
      restore.resource().delete();
      backups.until(
          "another KVRestore has the same backup",
          () ->
              backups.all(KVRestore.class).list().getItems().stream()
                  .anyMatch(
                      each ->
                          !each.getMetadata().getUid().equals(uid)
                              && each.getSpec().backup().equals(BACKUP)));
      cluster.nodes().restores().completed("kv-initial", BACKUP);
      cluster.awaitDesiredState();
      backups.until("backups begin", () -> !backups.cronJob().require().getSpec().getSuspend());

      restore.resource().delete();
      cluster.patchSpec("{\"restoreFrom\":{\"backup\":\"20270101T000000Z-0000\"}}");
      cluster.awaitDesiredState();
      assertNull(restore.resource().get());
      assertEquals(BACKUP, cluster.kv().get().getStatus().initialBackup());
    }
  }

  @Test
  void hasNoEffectOnAClusterThatExists(LiveCluster cluster) throws Exception {
    cluster.create(3);
    try (LiveOperator _ = cluster.startOperator()) {
      cluster.awaitDesiredState();
      cluster.patchSpec("{\"restoreFrom\":{\"target\":{\"url\":\"s3://backups/kv\"}}}");
      cluster.awaitDesiredState();

      assertEquals(List.of(), cluster.names(Job.class));
      assertEquals(List.of(), cluster.names(KVRestore.class));
      assertFalse(cluster.record().getData().get("cluster.json").contains("awaitedRestore"));
    }
  }
}
