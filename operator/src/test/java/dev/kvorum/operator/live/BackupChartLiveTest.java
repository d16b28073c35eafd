package dev.kvorum.operator.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.api.KVUser;
import dev.kvorum.operator.chart.Helm;
import dev.kvorum.operator.chart.Program;
import dev.kvorum.operator.chart.ReleasedFiles;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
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

/** A release of the chart with backups, and with its CRDs, is upgraded. */
@ExtendWith(K3s.class)
@Isolated("other clusters would go by the CRD and the roles of that release")
class BackupChartLiveTest {

  private static final String CHART = "../helm/kvorum";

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
  void begin(LiveCluster given, K3s.Server server) throws Exception {
    cluster = given;
    backups = new LiveBackups(given);
    Files.writeString(scratch.resolve("kubeconfig"), server.kubeconfig());
  }

  /** For a CRD that the release lacks: Helm adopts none that it hasn't made. */
  private void deleteCrd(String name) {
    cluster
        .client()
        .apiextensions()
        .v1()
        .customResourceDefinitions()
        .withName(name)
        .withTimeout(Eventually.LONG.toSeconds(), TimeUnit.SECONDS)
        .delete();
  }

  private void install(ReleasedFiles release) throws Exception {
    deleteCrd("kvstandbys.kvorum.dev");
    Path values = Files.writeString(scratch.resolve("values.yaml"), VALUES);
    Path chart = release.extract(scratch).resolve("helm/kvorum");
    done("install", "kvorum", chart.toString(), "--take-ownership", "--values", values.toString());
  }

  @AfterEach
  void restore(K3s.Server server) throws Exception {
    helm("uninstall", "kvorum");
    for (String crd : List.of("crd", "keyspace-crd", "restore-crd", "standby-crd", "user-crd")) {
      String yaml = Files.readString(Path.of("../manifests/00-" + crd + ".yaml"));
      server.client().resourceList(yaml).forceConflicts().serverSideApply();
    }
    server.grant();
  }

  @Test
  void aFieldThatTheInstalledCrdLacksIsRefused() throws Exception {
    install(ReleasedFiles.LAST);
    Program.Answer early =
        helm(
            "upgrade",
            "kvorum",
            CHART,
            "--reset-then-reuse-values",
            "--set=crd.install=false,backup.plain=true");
    assertTrue(early.err().contains("has no spec.backup.plain"), early.err());
  }

  @Test
  void noUpgradeDeletesTheCronJobAndUserOfARelease() throws Exception {
    deleteCrd("kvrestores.kvorum.dev");
    install(ReleasedFiles.SECOND);
    Program.Answer early = helm("upgrade", "kvorum", CHART, "--reset-then-reuse-values");
    assertTrue(early.err().contains("would delete CronJob kv-backup"), early.err());

    String keep = "{\"metadata\":{\"annotations\":{\"helm.sh/resource-policy\":\"keep\"}}}";
    var user = backups.all(KVUser.class).withName(LiveBackups.NAME);
    backups.cronJob().patch(PatchContext.of(PatchType.JSON_MERGE), keep);
    user.patch(PatchContext.of(PatchType.JSON_MERGE), keep);
    done("upgrade", "kvorum", CHART, "--reset-then-reuse-values");
    assertEquals(List.of(LiveBackups.NAME), backups.names(CronJob.class));
    assertFalse(user.require().isMarkedForDeletion());
  }

  @Test
  void onlyAClusterWithTheFormerDefaultScheduleKeepsItWithoutAValue() throws Exception {
    install(ReleasedFiles.LAST);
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
