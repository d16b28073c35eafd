package dev.kvorum.operator.model;

import dev.kvorum.operator.api.KVCluster;
import dev.kvorum.operator.api.KVClusterSpec;
import dev.kvorum.operator.api.PodOverrides;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applies {@code spec.pod} and {@code spec.imageRegistry} to the template of a pod. The template's
 * own labels, annotations and variables win.
 */
public final class PodSettings {

  private static final String DEFAULT_REGISTRY = "docker.io/";

  private PodSettings() {}

  /**
   * A Job runs on the machines that nodes may run on, but isn't spread as they are. It doesn't get
   * their labels and annotations: a Service may select those, and a sidecar would never let it end.
   */
  public static PodTemplateSpec forJob(KVCluster cluster, PodTemplateSpec template) {
    KVClusterSpec spec = cluster.getSpec();
    PodTemplateSpec pod =
        apply(spec, labelled(template, spec.commonLabels(), spec.commonAnnotations()));
    Affinity affinity = overrides(spec).affinity();
    if (affinity == null || affinity.getNodeAffinity() == null) {
      return pod;
    }
    return pod.edit()
        .editSpec()
        .editOrNewAffinity()
        .withNodeAffinity(affinity.getNodeAffinity())
        .endAffinity()
        .endSpec()
        .build();
  }

  static PodTemplateSpec forNode(KVClusterSpec spec, PodTemplateSpec template) {
    PodOverrides more = overrides(spec);
    return apply(spec, labelled(template, more.labels(), more.annotations()));
  }

  private static PodTemplateSpec labelled(
      PodTemplateSpec template, Map<String, String> labels, Map<String, String> annotations) {
    ObjectMeta own = template.getMetadata();
    return template
        .edit()
        .editMetadata()
        .withLabels(merged(labels, own.getLabels()))
        .withAnnotations(merged(annotations, own.getAnnotations()))
        .endMetadata()
        .build();
  }

  private static Map<String, String> merged(Map<String, String> added, Map<String, String> own) {
    Map<String, String> all = new TreeMap<>(added);
    all.putAll(own);
    return all;
  }

  private static PodTemplateSpec apply(KVClusterSpec spec, PodTemplateSpec template) {
    PodOverrides more = overrides(spec);
    return template
        .edit()
        .editSpec()
        .withPriorityClassName(more.priorityClassName())
        .addToNodeSelector(more.nodeSelector())
        .addAllToTolerations(more.tolerations())
        .addAllToImagePullSecrets(
            more.imagePullSecrets().stream().map(LocalObjectReference::new).toList())
        .withSecurityContext(SecurityContexts.ofPod(spec))
        .withInitContainers(containers(spec, template.getSpec().getInitContainers()))
        .withContainers(containers(spec, template.getSpec().getContainers()))
        .endSpec()
        .build();
  }

  static PodOverrides overrides(KVClusterSpec spec) {
    return Objects.requireNonNullElse(spec.pod(), PodOverrides.NONE);
  }

  private static List<Container> containers(KVClusterSpec spec, List<Container> containers) {
    return containers.stream().map(container -> container(spec, container)).toList();
  }

  private static Container container(KVClusterSpec spec, Container given) {
    PodOverrides more = overrides(spec);
    Set<String> taken = given.getEnv().stream().map(EnvVar::getName).collect(Collectors.toSet());
    ContainerBuilder container = given.edit().withImage(image(spec, given.getImage()));
    more.env().stream()
        .filter(each -> !taken.contains(each.name()))
        .forEach(
            each -> container.addToEnv(new EnvVar(each.name(), each.value(), each.valueFrom())));
    if (more.imagePullPolicy() != null) {
      container.withImagePullPolicy(more.imagePullPolicy().text());
    }
    if (given.getSecurityContext() == null) {
      container.withSecurityContext(SecurityContexts.ofContainer());
    }
    return container.build();
  }

  /** The image with {@code spec.imageRegistry} applied. */
  public static String image(KVClusterSpec spec, String image) {
    return spec.imageRegistry() != null && image.startsWith(DEFAULT_REGISTRY)
        ? spec.imageRegistry() + "/" + image.substring(DEFAULT_REGISTRY.length())
        : image;
  }
}
