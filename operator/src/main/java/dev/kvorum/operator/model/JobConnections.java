package dev.kvorum.operator.model;

import dev.kvorum.operator.api.BackupLocation;
import dev.kvorum.operator.api.KVCluster;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvFromSourceBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.List;

/** The variables and volumes by which a {@link JobPod} reaches the nodes and the backups. */
final class JobConnections {
  private static final String SOURCE_PREFIX = "KVORUM_SOURCE_";

  private final List<EnvFromSource> secrets = new ArrayList<>();
  private final List<EnvVar> environment = new ArrayList<>();
  private final List<Volume> volumes = new ArrayList<>();
  private final List<VolumeMount> mounts = new ArrayList<>();

  /** Begins the names of the variables for a cluster. */
  private final String variablePrefix;

  /** Begins the names of the volumes for a cluster. */
  private final String volumePrefix;

  JobConnections(JobPod pod) {
    this("KVORUM_", "");
    mount("tmp", "/tmp", new VolumeBuilder().withNewEmptyDir().endEmptyDir());
    if (!pod.user().isEmpty()) {
      connectToNodes(pod.cluster(), pod.user());
    }
    connectToBackups(pod.location(), pod.purpose());
  }

  private JobConnections(String variablePrefix, String volumePrefix) {
    this.variablePrefix = variablePrefix;
    this.volumePrefix = volumePrefix;
  }

  /** By which a copier reaches its source in the same namespace. */
  static JobConnections toSource(KVCluster source, String user) {
    var connections = new JobConnections(SOURCE_PREFIX, "source-");
    connections.connectToNodes(source, user);
    return connections;
  }

  /** By which a copier reaches a source elsewhere. The Secret has the keys of a KVUser's. */
  static JobConnections toSource(String secret) {
    var connections = new JobConnections(SOURCE_PREFIX, "source-");
    connections.useCredentials(secret);
    return connections;
  }

  static String adminUrl(KVCluster cluster) {
    String host = ObjectNames.tlsName(cluster);
    return NodeSecurity.usesTls(cluster.getSpec())
        ? "https://" + host + ":" + ObjectNames.ADMIN_TLS_PORT
        : "http://" + host + ":" + ObjectNames.ADMIN_PORT;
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
    set(variablePrefix + "ADMIN", adminUrl(cluster));
    if (NodeSecurity.usesTls(cluster.getSpec())) {
      String trust = volumePrefix + "trust";
      set(variablePrefix + "CA", "/" + trust + "/" + ObjectNames.CA_KEY);
      mount(
          trust,
          "/" + trust,
          new VolumeBuilder().withNewConfigMap().withName(ObjectNames.trust(name)).endConfigMap());
    }
    if (JobPod.needsUser(cluster)) {
      mountToken(ObjectNames.userSecret(name, user));
    }
    // Some network plugins admit a new pod only after some seconds.
    set(variablePrefix + "CONNECT_WAIT", "30s");
  }

  private void useCredentials(String secret) {
    set(variablePrefix + "CA", mountToken(secret) + "/" + ObjectNames.CA_KEY);
    environment.add(
        new EnvVarBuilder()
            .withName(variablePrefix + "TLS_NAME")
            .withNewValueFrom()
            .withNewSecretKeyRef("KVORUM_TLS_NAME", secret, true)
            .endValueFrom()
            .build());
  }

  /** Returns the folder with the Secret's keys. */
  private String mountToken(String secret) {
    String volume = volumePrefix + "user";
    set(variablePrefix + "TOKEN_FILE", "/" + volume + "/token");
    mount(
        volume,
        "/" + volume,
        new VolumeBuilder().withNewSecret().withSecretName(secret).endSecret());
    return "/" + volume;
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
