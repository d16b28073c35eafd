package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.chart.Helm;
import dev.kvorum.operator.chart.Program;
import dev.kvorum.operator.chart.ReleasedFiles;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A release of the chart of 0.2.0 with backups, and with its CRDs, is upgraded. */
@ExtendWith(K3s.class)
@Isolated("other clusters would go by the CRD and the roles of 0.2.0")
class BackupChartLiveTest {

  private static final String CHART = "../helm/kvorum";
  private static final String LAST_BACKUP = "2026-01-01T02:00:00Z";

  private static final String VALUES =
      """
      operator: {replicas: 0}
      cluster:
        enabled: true
        name: kv
        closed: false
        user: false
        spec: {access: {mode: Observe}, pod: {nodeSelector: {%s: "true"}}}
      backup: {to: "s3://backups/kv", schedule: "%s", keep: 5, resources: {limits: {cpu: 0.5}}}
      """
          .formatted(FakeKubelet.NOWHERE, LiveBackups.NEVER);

  @TempDir Path scratch;
  private LiveCluster cluster;
  private LiveBackups backups;

  @BeforeEach
  void installReleased(LiveCluster given, K3s.Server server) throws Exception {
    cluster = given;
    backups = new LiveBackups(given);
    Files.writeString(scratch.resolve("kubeconfig"), server.kubeconfig());
    Path values = Files.writeString(scratch.resolve("values.yaml"), VALUES);
    Path chart = ReleasedFiles.SECOND.extract(scratch).resolve("helm/kvorum");
    // The release has no such CRD, and Helm adopts none that it hasn't made.
    server
        .client()
        .apiextensions()
        .v1()
        .customResourceDefinitions()
        .withName("kvrestores.kvorum.dev")
        .withTimeout(Eventually.LONG.toSeconds(), TimeUnit.SECONDS)
        .delete();
    done("install", "kvorum", chart.toString(), "--take-ownership", "--values", values.toString());
  }

  @AfterEach
  void restore(K3s.Server server) throws Exception {
    helm("uninstall", "kvorum");
    for (String crd : List.of("crd", "keyspace-crd", "restore-crd", "user-crd")) {
      String yaml = Files.readString(Path.of("../manifests/00-" + crd + ".yaml"));
      server.client().resourceList(yaml).forceConflicts().serverSideApply();
    }
    server.grant();
  }

  @Test
  void oneRunBringsCrdAndFieldAndTheOneCronJobOutlivesTheRelease() throws Exception {
    backups
        .cronJob()
        .editStatus(
            each ->
                each.edit()
                    .editOrNewStatus()
                    .withLastSuccessfulTime(LAST_BACKUP)
                    .endStatus()
                    .build());
    String token;
    try (LiveOperator operator = cluster.startOperator()) {
      cluster.awaitDesiredState();
      token = backups.awaitToken(LiveBackups.NAME);
    }
    Program.Answer early =
        helm("upgrade", "kvorum", CHART, "--reuse-values", "--set=crd.install=false");
    assertTrue(early.err().contains("apply manifests/00-*.yaml first"), early.err());

    done("upgrade", "kvorum", CHART, "--reuse-values");
    done("rollback", "kvorum");
    done("upgrade", "kvorum", CHART, "--reset-then-reuse-values");
    assertEquals(5, cluster.spec().backup().keep());
    try (LiveOperator operator = cluster.startOperator()) {
      backups.await("Verified");
      assertEquals(LAST_BACKUP, backups.status().lastVerifiedTime());
      assertTrue(backups.isOwned(backups.cronJob()));
      assertTrue(backups.isOwned(backups.all(KVUser.class).withName(LiveBackups.NAME)));
      assertEquals(token, backups.awaitToken(LiveBackups.NAME));
    }
    String uid = backups.cronJob().require().getMetadata().getUid();

    done("upgrade", "kvorum", CHART, "--reset-then-reuse-values", "--set=backup.keep=6");
    done("uninstall", "kvorum");
    assertEquals(6, cluster.spec().backup().keep());
    assertEquals(uid, backups.cronJob().require().getMetadata().getUid());
    assertEquals(List.of(LiveBackups.NAME), backups.names(CronJob.class));
    assertFalse(
        backups.all(KVUser.class).withName(LiveBackups.NAME).require().isMarkedForDeletion());
  }

  @Test
  void droppedFieldIsReportedWithItsRepairWhileTheOldCronJobGoesOn() throws Exception {
    done("upgrade", "kvorum", CHART, "--reset-then-reuse-values");
    cluster.patchSpec("{\"backup\":null}");
    try (LiveOperator operator = cluster.startOperator()) {
      String advice = backups.await("FieldDropped");
      assertEquals(List.of(), backups.cronJob().require().getMetadata().getOwnerReferences());

      cluster.patchSpec(advice.replaceFirst(".* -p '\\{\"spec\":(.*)}'$", "$1"));
      backups.await("NoBackupYet");
      assertTrue(backups.isOwned(backups.cronJob()));

      done("upgrade", "kvorum", CHART, "--reset-then-reuse-values", "--set=backup.to=");
      backups.until(
          "backups are off",
          () ->
              cluster.condition("BackedUp").isEmpty()
                  && backups.names(CronJob.class).isEmpty()
                  && backups.names(KVUser.class).isEmpty());
    }
  }

  @Test
  void onlyAClusterWithTheFormerDefaultScheduleKeepsItWithoutAValue() throws Exception {
    for (String schedule : List.of("0 2 * * *", "0 3 * * *")) {
      done(
          "upgrade",
          "kvorum",
          CHART,
          "--reset-then-reuse-values",
          "--set=backup.schedule=" + schedule);
      done("upgrade", "kvorum", CHART, "--reset-then-reuse-values", "--set=backup.schedule=");
      assertEquals(schedule.replace("3", "4"), cluster.spec().backup().schedule());
    }
  }

  private void done(String... words) throws Exception {
    Program.Answer answer = helm(words);
    assertEquals(0, answer.exit(), answer.err());
  }

  private Program.Answer helm(String... words) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(words));
    arguments.add("--kubeconfig=" + scratch.resolve("kubeconfig"));
    arguments.add("--namespace=" + cluster.namespace());
    return Helm.orSkip(scratch).run(arguments);
  }
}
