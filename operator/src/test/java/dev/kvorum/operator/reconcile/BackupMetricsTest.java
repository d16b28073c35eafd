package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupMetricsTest {

  private static final String ENABLED =
      "conditions: [{type: BackedUp}]\nbackup:\n  enabledTime: '2026-01-01T00:00:00Z'\n";

  @Test
  void ageCountsFromTheLastBackupOrWithoutOneFromTheStart() {
    assertEquals(List.of("age_seconds 600.0", "scheduled 0.0"), samples("", ENABLED));
    assertEquals(
        List.of("age_seconds 60.0", "scheduled 1.0"),
        samples("", ENABLED + "  cronJob: kv-backup\n  lastVerifiedTime: '2026-01-01T00:09:00Z'"));
  }

  @Test
  void incrementIsOverdueFromItsStartUntilItHasMadeAPoint() {
    String status = ENABLED + "  newestPointTime: '2026-01-01T00:08:00Z'\n  increments: {%s}";

    assertEquals(
        List.of(
            "kvorum_operator_restore_point_age_seconds 120.0",
            "kvorum_operator_increment_overdue 0.0"),
        samples("", status.formatted("")).subList(2, 4));
    assertEquals(
        "kvorum_operator_increment_overdue 1.0",
        samples("", status.formatted("dueTime: '2026-01-01T00:09:00Z'")).getLast());
  }

  @Test
  void clusterWhoseFieldWasDroppedIsNotScheduled() {
    assertEquals(List.of("scheduled 0.0"), samples("", "conditions: [{type: BackedUp}]"));
  }

  @Test
  void clusterThatHibernatesOrHasNoBackupsHasNoAge() {
    assertEquals(
        List.of("scheduled 1.0"), samples("hibernate: true", ENABLED + "  cronJob: kv-backup"));
    assertEquals(List.of(), samples("", "conditions: [{type: Ready}]"));
  }

  @Test
  void clusterThatServesNoKeyspaceHasNoAge() {
    String status = ENABLED.replace("BackedUp", "BackedUp, reason: NothingServes");
    assertEquals(List.of("scheduled 1.0"), samples("", status + "  cronJob: kv-backup"));
  }

  private static List<String> samples(String spec, String status) {
    KVCluster cluster = Samples.cluster(spec);
    cluster.setStatus(Serialization.unmarshal(status, KVClusterStatus.class));
    var metrics = new BackupMetrics(InstantSource.fixed(Instant.parse("2026-01-01T00:10:00Z")));
    metrics.follow(() -> Stream.of(cluster));
    return metrics.collect().stream()
        .flatMap(family -> family.samples.stream())
        .map(sample -> sample.name.replace("kvorum_operator_backup_", "") + " " + sample.value)
        .toList();
  }
}
