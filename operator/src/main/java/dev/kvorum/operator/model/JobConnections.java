package dev.kvorum.operator.model;

import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvFromSourceBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.List;

/** The variables and volumes by which a {@link JobPod} reaches the nodes and the backups. */
final class JobConnections {

  private final List<EnvFromSource> secrets = new ArrayList<>();
  private final List<EnvVar> environment = new ArrayList<>();
  private final List<Volume> volumes = new ArrayList<>();
  private final List<VolumeMount> mounts = new ArrayList<>();

  JobConnections(JobPod pod) {
    mount("tmp", "/tmp", new VolumeBuilder().withNewEmptyDir().endEmptyDir());
    if (!pod.user().isEmpty()) {
      connectToNodes(pod.cluster(), pod.user());
    }
    connectToBackups(pod.location(), pod.purpose());
  }

  List<EnvFromSource> secrets() {
    return secrets;
  }

  List<EnvVar> environment() {
    return environment;
  }

  List<Volume> volumes() {
    return volumes;
  }

  List<VolumeMount> mounts() {
    return mounts;
  }

  private void connectToNodes(KVCluster cluster, String user) {
    String name = cluster.getMetadata().getName();
    String host = ObjectNames.tlsName(cluster);
    if (NodeSecurity.usesTls(cluster.getSpec())) {
      set("KVORUM_ADMIN", "https://" + host + ":" + ObjectNames.ADMIN_TLS_PORT);
      set("KVORUM_CA", "/trust/" + ObjectNames.CA_KEY);
      mount(
          "trust",
          "/trust",
          new VolumeBuilder().withNewConfigMap().withName(ObjectNames.trust(name)).endConfigMap());
    } else {
      set("KVORUM_ADMIN", "http://" + host + ":" + ObjectNames.ADMIN_PORT);
    }
    if (JobPod.needsUser(cluster)) {
      set("KVORUM_TOKEN_FILE", "/user/token");
      mount(
          "user",
          "/user",
          new VolumeBuilder()
              .withNewSecret()
              .withSecretName(ObjectNames.userSecret(name, user))
              .endSecret());
    }
    // Some network plugins admit a new pod only after some seconds.
    set("KVORUM_CONNECT_WAIT", "30s");
  }

  private void connectToBackups(BackupLocation location, JobPod.Purpose purpose) {
    if (location.secretName() != null) {
      secrets.add(
          new EnvFromSourceBuilder()
              .withNewSecretRef()
              .withName(location.secretName())
              .endSecretRef()
              .build());
    }
    if (location.caConfigMap() != null) {
      set("AWS_CA_BUNDLE", "/store-ca/" + ObjectNames.CA_KEY);
      mount(
          "store-ca",
          "/store-ca",
          new VolumeBuilder()
              .withNewConfigMap()
              .withName(location.caConfigMap())
              .withOptional(true)
              .endConfigMap());
    }
    if (location.serverSideEncryption() != null) {
      set("KV_S3_SERVER_SIDE_ENCRYPTION", location.serverSideEncryption());
    }
    if (location.kmsKeyId() != null) {
      set("KV_S3_KMS_KEY_ID", location.kmsKeyId());
    }
    if (location.claimName() != null) {
      Boolean readOnly = purpose.writesBackups() ? null : Boolean.TRUE;
      mount(
          ObjectNames.volume(),
          NodePod.DATA,
          new VolumeBuilder().withNewPersistentVolumeClaim(location.claimName(), readOnly));
    }
  }

  private void set(String variable, String value) {
    environment.add(new EnvVar(variable, value, null));
  }

  private void mount(String name, String folder, VolumeBuilder source) {
    volumes.add(source.withName(name).build());
    mounts.add(new VolumeMountBuilder().withName(name).withMountPath(folder).build());
  }
}
