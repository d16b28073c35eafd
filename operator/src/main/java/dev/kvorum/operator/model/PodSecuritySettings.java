package dev.kvorum.operator.model;

import dev.kvorum.operator.api.Access;
import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.Tls;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Writes {@link NodeSecurity} into a pod, and reads it from one. The defaults add nothing. */
public final class PodSecuritySettings {

  private static final String NODES = "KVORUM_TLS_NODES";
  private static final String CLIENTS = "KVORUM_TLS_CLIENTS";
  private static final String ACCESS = "KVORUM_ACCESS";

  private static final String VOLUME = "tls";
  private static final String FOLDER = "/etc/kvorum/tls";

  /** The CAs for {@code kv}. They include a former one, whose certificate a node may still show. */
  private static final String TRUST = "trust.crt";

  /** The files belong to root and to the pod's {@code fsGroup}. */
  private static final int OWNER_AND_GROUP_READ = 0440;

  /** For a pod that may get no {@code fsGroup}. Only its own containers see the files. */
  private static final int ALL_READ = 0444;

  private PodSecuritySettings() {}

  /** The settings of a pod, or of the template of pods. */
  public static NodeSecurity of(PodSpec pod) {
    Access.Mode access = setting(pod, ACCESS).map(Access.Mode::valueOf).orElse(Access.Mode.OPEN);
    return setting(pod, NODES)
        .map(
            nodes ->
                new NodeSecurity(
                    Tls.Nodes.valueOf(nodes),
                    setting(pod, CLIENTS).map(Tls.Clients::valueOf).orElse(Tls.Clients.OPTIONAL),
                    access,
                    secret(pod)))
        .orElseGet(() -> NodeSecurity.plain(access));
  }

  private static Optional<String> setting(PodSpec pod, String variable) {
    return pod.getContainers().stream()
        .filter(container -> container.getName().equals(ObjectNames.CONTAINER))
        .flatMap(container -> container.getEnv().stream())
        .filter(each -> each.getName().equals(variable))
        .map(each -> each.getValue().toUpperCase(Locale.ROOT))
        .findFirst();
  }

  private static Optional<String> secret(PodSpec pod) {
    return pod.getVolumes().stream()
        .filter(volume -> volume.getName().equals(VOLUME))
        .map(volume -> volume.getProjected().getSources().getFirst().getSecret().getName())
        .findFirst();
  }

  static List<EnvVar> environment(KVCluster cluster) {
    NodeSecurity security = NodeSecurity.of(cluster);
    List<EnvVar> variables = new ArrayList<>();
    if (security.access() != Access.Mode.OPEN) {
      variables.add(word(ACCESS, security.access()));
    }
    if (security.secret().isPresent()) {
      variables.addAll(
          List.of(
              word(NODES, security.nodes()),
              word(CLIENTS, security.clients()),
              file("KVORUM_TLS_CERT", ObjectNames.CERTIFICATE_KEY),
              file("KVORUM_TLS_KEY", ObjectNames.PRIVATE_KEY),
              file("KVORUM_TLS_CA", ObjectNames.CA_KEY),
              value("KVORUM_TLS_NAME", ObjectNames.tlsName(cluster)),
              // The others are for kubectl exec POD -- kv.
              value("KVORUM_ENDPOINTS", "https://127.0.0.1:" + ObjectNames.CLIENT_TLS_PORT),
              value("KVORUM_ADMIN", "https://127.0.0.1:" + ObjectNames.ADMIN_TLS_PORT),
              file("KVORUM_CERT", ObjectNames.CERTIFICATE_KEY),
              file("KVORUM_KEY", ObjectNames.PRIVATE_KEY),
              file("KVORUM_CA", TRUST)));
    }
    return variables;
  }

  static List<ContainerPort> ports(KVClusterSpec spec) {
    return NodeSecurity.usesTls(spec)
        ? List.of(
            port(ObjectNames.HTTPS, ObjectNames.CLIENT_TLS_PORT),
            port(ObjectNames.ADMIN_HTTPS, ObjectNames.ADMIN_TLS_PORT))
        : List.of();
  }

  static List<VolumeMount> mounts(KVClusterSpec spec) {
    return NodeSecurity.usesTls(spec)
        ? List.of(
            new VolumeMountBuilder()
                .withName(VOLUME)
                .withMountPath(FOLDER)
                .withReadOnly(true)
                .build())
        : List.of();
  }

  static List<Volume> volumes(KVCluster cluster) {
    String trust = ObjectNames.trust(cluster.getMetadata().getName());
    boolean hasGroup = SecurityContexts.ofPod(cluster.getSpec()).getFsGroup() != null;
    int mode = hasGroup ? OWNER_AND_GROUP_READ : ALL_READ;
    return NodeSecurity.of(cluster).secret().map(secret -> volume(secret, trust, mode)).stream()
        .toList();
  }

  /** A node starts without the ConfigMap, which only {@code kv} reads. */
  private static Volume volume(String secret, String trust, int mode) {
    return new VolumeBuilder()
        .withName(VOLUME)
        .withNewProjected()
        .withDefaultMode(mode)
        .addNewSource()
        .withNewSecret()
        .withName(secret)
        .withItems(
            item(ObjectNames.CERTIFICATE_KEY),
            item(ObjectNames.PRIVATE_KEY),
            item(ObjectNames.CA_KEY))
        .endSecret()
        .endSource()
        .addNewSource()
        .withNewConfigMap()
        .withName(trust)
        .withOptional(true)
        .withItems(new KeyToPath(ObjectNames.CA_KEY, null, TRUST))
        .endConfigMap()
        .endSource()
        .endProjected()
        .build();
  }

  private static KeyToPath item(String key) {
    return new KeyToPath(key, null, key);
  }

  private static ContainerPort port(String name, int number) {
    return new ContainerPortBuilder().withName(name).withContainerPort(number).build();
  }

  private static EnvVar word(String name, Enum<?> value) {
    return value(name, value.name().toLowerCase(Locale.ROOT));
  }

  private static EnvVar file(String name, String file) {
    return value(name, FOLDER + "/" + file);
  }

  private static EnvVar value(String name, String value) {
    return new EnvVar(name, value, null);
  }
}
