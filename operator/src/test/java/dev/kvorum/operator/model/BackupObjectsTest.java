package dev.kvorum.operator.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.operator.Samples;
import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupObjectsTest {

  private static final String CLOSED = "tls: {nodes: Required}, access: {mode: Enforced}";

  @Test
  void podFollowsTheClusterAndIsNoNode() {
    PodTemplateSpec template =
        template(
            "imageRegistry: mirror.example, pod: {tolerations: [{key: db}], nodeSelector: {pool: a},"
                + " imagePullSecrets: [one], labels: {team: a}},"
                + " backup: {imagePullSecrets: [one, two], target: {url: 's3://b'}}");
    PodSpec pod = template.getSpec();
    assertEquals("db", pod.getTolerations().getLast().getKey());
    assertEquals(Map.of("pool", "a"), pod.getNodeSelector());
    assertEquals(
        List.of("two", "one"),
        pod.getImagePullSecrets().stream().map(LocalObjectReference::getName).toList());
    assertTrue(
        pod.getContainers().getFirst().getImage().startsWith("mirror.example/kvorum/backup:"));
    assertNull(template.getMetadata().getLabels().get("team"), "a Service may select it");
    assertNull(template.getMetadata().getLabels().get(ObjectNames.CLUSTER_LABEL));
  }

  @Test
  void podOfAClosedClusterHasTokenAndBothCas() {
    PodSpec pod =
        template(
                CLOSED
                    + ", backup: {target: {url: 's3://b', caConfigMap: store, serviceAccountName: iam}}")
            .getSpec();
    assertEquals("iam", pod.getServiceAccountName());
    assertEquals("kv-trust", volumeOf(pod, "KVORUM_CA").getConfigMap().getName());
    assertEquals("store", volumeOf(pod, "AWS_CA_BUNDLE").getConfigMap().getName());
    assertEquals("kv-user-backup", volumeOf(pod, "KVORUM_TOKEN_FILE").getSecret().getSecretName());
    assertEquals("https://kv-peers.shop.svc:9443", variable(pod, "KVORUM_ADMIN"));
  }

  @Test
  void jobIsToldHowLongLastCopiesStay() {
    PodSpec pod = template("backup: {keepDropped: 30d, target: {url: 's3://b'}}").getSpec();

    assertEquals(
        "backup create --to s3://b --keep 14 --keep-dropped 30d",
        String.join(" ", pod.getContainers().getFirst().getArgs()));
  }

  @Test
  void jobAsksForAPlainBackup() {
    PodSpec pod = template("backup: {plain: true, target: {url: 's3://b'}}").getSpec();

    assertEquals(
        "backup create --to s3://b --keep 14 --plain",
        String.join(" ", pod.getContainers().getFirst().getArgs()));
  }

  @Test
  void jobAsksForServerSideEncryption() {
    PodSpec pod =
        template(
                "backup: {target: {url: 's3://b', serverSideEncryption: 'aws:kms', kmsKeyId: alias/k}}")
            .getSpec();

    assertEquals("aws:kms", variable(pod, "KV_S3_SERVER_SIDE_ENCRYPTION"));
    assertEquals("alias/k", variable(pod, "KV_S3_KMS_KEY_ID"));
  }

  @Test
  void onlyAClaimGetsAContainerThatRunsAsRoot() {
    String chown = "storage: {size: 1Gi, chown: true}, backup: {target: {%s}}";
    assertEquals(1, template(chown.formatted("claimName: c")).getSpec().getInitContainers().size());
    assertEquals(
        0, template(chown.formatted("url: 's3://b'")).getSpec().getInitContainers().size());
    assertEquals(
        0, template("backup: {target: {claimName: c}}").getSpec().getInitContainers().size());
  }

  @Test
  void duringARollJobsUseWhatAllNodesAccept() {
    NodeSecurity plain = NodeSecurity.plain(Access.Mode.OBSERVE);
    NodeSecurity tls = NodeSecurity.of(Samples.cluster("tls: {nodes: Preferred}"));
    assertEquals(
        plain,
        new SecurityRollout(tls, List.of(plain, tls), List.of(), Optional.empty()).forJobs());
    assertEquals(
        tls, new SecurityRollout(tls, List.of(tls), List.of(), Optional.empty()).forJobs());
  }

  @Test
  void longNameIsCutAsTheChartCutIt() {
    KVCluster cluster = Samples.cluster("");
    cluster.getMetadata().setName("a".repeat(44) + "-longer");
    assertEquals("a".repeat(44) + "-backup", BackupObjects.cronJobName(cluster));
  }

  private static PodTemplateSpec template(String spec) {
    return BackupObjects.cronJob(Samples.cluster(spec))
        .getSpec()
        .getJobTemplate()
        .getSpec()
        .getTemplate();
  }

  private static String variable(PodSpec pod, String name) {
    return pod.getContainers().getFirst().getEnv().stream()
        .filter(each -> each.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  /** The volume with the file that a variable names. */
  private static Volume volumeOf(PodSpec pod, String variable) {
    return pod.getContainers().getFirst().getVolumeMounts().stream()
        .filter(mount -> variable(pod, variable).startsWith(mount.getMountPath() + "/"))
        .flatMap(
            mount ->
                pod.getVolumes().stream().filter(each -> each.getName().equals(mount.getName())))
        .findFirst()
        .orElseThrow();
  }
}
