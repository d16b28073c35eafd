package dev.kvorum.operator.model;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.Resources;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node's pod. Without {@code storage.chown} it satisfies the restricted Pod Security standard.
 */
final class NodePod {

  static final String DATA = "/data";

  private static final Quantity MEMORY_LIMIT = new Quantity("1Gi");

  /** Time for load balancers and clients to learn that the pod is terminating. */
  private static final long LEAVE_SECONDS = 5;

  /** Longer than a node takes to transfer its leaderships and answer requests in flight. */
  private static final long STOP_SECONDS = 60;

  /**
   * A node reads a log of 512 MiB a shard in less. The probe checks {@code /health/live}, not
   * {@code /health/started}, which needs a quorum: a node that waits for others must not be killed.
   */
  private static final int START_SECONDS = 600;

  private NodePod() {}

  static PodTemplateSpec of(KVCluster cluster) {
    String name = cluster.getMetadata().getName();
    KVClusterSpec spec = cluster.getSpec();
    Map<String, String> labels = ObjectNames.labels(name);
    labels.put(ObjectNames.TEMPLATE_LABEL, PodTemplateName.of(spec));
    PodSpreading podSpreading = PodSpreading.of(name, spec);
    PodTemplateSpec template =
        new PodTemplateSpecBuilder()
            .withNewMetadata()
            .withLabels(labels)
            .endMetadata()
            .withNewSpec()
            .withServiceAccountName(name)
            .withEnableServiceLinks(false)
            .withTerminationGracePeriodSeconds(STOP_SECONDS)
            .withAffinity(podSpreading.affinity())
            .withTopologySpreadConstraints(podSpreading.constraints())
            .withInitContainers(
                spec.storage().chown() ? List.of(VolumePermissions.of(spec)) : List.of())
            .withContainers(container(cluster))
            .addNewVolume()
            .withName("tmp")
            .withNewEmptyDir()
            .endEmptyDir()
            .endVolume()
            .addAllToVolumes(PodSecuritySettings.volumes(cluster))
            .endSpec()
            .build();
    PodTemplateSpec pod = PodSettings.forNode(spec, template);
    // Otherwise kubectl exec and kubectl logs choose a sidecar that a webhook has put first.
    pod.getMetadata()
        .getAnnotations()
        .putIfAbsent("kubectl.kubernetes.io/default-container", ObjectNames.CONTAINER);
    return pod;
  }

  private static Container container(KVCluster cluster) {
    String name = cluster.getMetadata().getName();
    KVClusterSpec spec = cluster.getSpec();
    return new ContainerBuilder()
        .withName(ObjectNames.CONTAINER)
        .withImage(spec.image())
        .withEnv(environment(name))
        .addAllToEnv(NodeEnvironment.of(spec))
        .addAllToEnv(PodSecuritySettings.environment(cluster))
        .addNewPort()
        .withName("client")
        .withContainerPort(ObjectNames.CLIENT_PORT)
        .endPort()
        .addNewPort()
        .withName("admin")
        .withContainerPort(ObjectNames.ADMIN_PORT)
        .endPort()
        .addNewPort()
        .withName("peer")
        .withContainerPort(ObjectNames.PEER_PORT)
        .endPort()
        .addAllToPorts(PodSecuritySettings.ports(spec))
        .withResources(resources(spec.resources()))
        .withNewLifecycle()
        .withNewPreStop()
        .withNewSleep()
        .withSeconds(LEAVE_SECONDS)
        .endSleep()
        .endPreStop()
        .endLifecycle()
        .withStartupProbe(probe("/health/live", 1, START_SECONDS))
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .withReadinessProbe(probe("/health/ready", 2, 2))
        .withLivenessProbe(probe("/health/live", 10, 6))
        .addNewVolumeMount()
        .withName(ObjectNames.volume())
        .withMountPath(DATA)
        .endVolumeMount()
        .addNewVolumeMount()
        .withName("tmp")
        .withMountPath("/tmp")
        .endVolumeMount()
        .addAllToVolumeMounts(PodSecuritySettings.mounts(spec))
        .build();
  }

  private static List<EnvVar> environment(String name) {
    return List.of(
        value("KVORUM_DISCOVERY", "kubernetes"),
        value("KVORUM_CLUSTER_NAME", name),
        field("KVORUM_NAMESPACE", "metadata.namespace"),
        field("KVORUM_NAME", "metadata.name"),
        field("KVORUM_ORDINAL", "metadata.labels['apps.kubernetes.io/pod-index']"),
        field("KVORUM_ADVERTISE", "status.podIP"),
        field("KVORUM_ZONE", "spec.nodeName"),
        value("KVORUM_HOST", "0.0.0.0"),
        value("KVORUM_DATA", DATA + "/kvorum"),
        value("KVORUM_CLIENT_PORT", String.valueOf(ObjectNames.CLIENT_PORT)),
        value("KVORUM_ADMIN_PORT", String.valueOf(ObjectNames.ADMIN_PORT)),
        value("KVORUM_PEER_PORT", String.valueOf(ObjectNames.PEER_PORT)));
  }

  private static EnvVar value(String name, String value) {
    return new EnvVarBuilder().withName(name).withValue(value).build();
  }

  private static EnvVar field(String name, String path) {
    return new EnvVarBuilder()
        .withName(name)
        .withNewValueFrom()
        .withNewFieldRef()
        .withApiVersion("v1")
        .withFieldPath(path)
        .endFieldRef()
        .endValueFrom()
        .build();
  }

  static ResourceRequirements resources(Resources given) {
    Map<String, Quantity> requests =
        new TreeMap<>(Map.of("cpu", new Quantity("250m"), "memory", new Quantity("512Mi")));
    Map<String, Quantity> limits = new TreeMap<>(Map.of("memory", MEMORY_LIMIT));
    if (given != null) {
      requests = new TreeMap<>(given.requests());
      limits.putAll(given.limits());
    }
    return new ResourceRequirementsBuilder().withRequests(requests).withLimits(limits).build();
  }

  private static Probe probe(String path, int everySeconds, int failures) {
    return new ProbeBuilder()
        .withNewHttpGet()
        .withPath(path)
        .withNewPort("admin")
        .endHttpGet()
        .withPeriodSeconds(everySeconds)
        .withTimeoutSeconds(2)
        .withFailureThreshold(failures)
        .build();
  }
}
