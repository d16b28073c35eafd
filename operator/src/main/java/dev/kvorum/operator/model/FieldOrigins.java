package dev.kvorum.operator.model;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Tells which fields of a KVCluster give a field of one of its objects its value. The API server
 * refuses {@code spec.ingressClassName} of an Ingress, but the user wrote {@code
 * spec.ingress.className}.
 */
public final class FieldOrigins {

  /** The first row that matches counts. */
  private static final List<Origin> ORIGINS =
      List.of(
          new Origin("StatefulSet", "template\\.(metadata\\.)?labels", "spec.pod.labels"),
          new Origin("StatefulSet", "template\\.(metadata\\.)?annotations", "spec.pod.annotations"),
          new Origin("Service", "\\.labels", "spec.service.labels or spec.commonLabels"),
          new Origin("PodMonitor", "\\.labels", "spec.metrics.labels or spec.commonLabels"),
          new Origin("\\w+", "\\.labels", "spec.commonLabels"),
          new Origin(
              "Service", "\\.annotations", "spec.service.annotations or spec.commonAnnotations"),
          new Origin(
              "Ingress", "\\.annotations", "spec.ingress.annotations or spec.commonAnnotations"),
          new Origin("\\w+", "\\.annotations", "spec.commonAnnotations"),
          new Origin(
              "StatefulSet",
              "\\.podAntiAffinity.*topologyKey",
              "spec.topologySpread.key or spec.pod.affinity"),
          new Origin("\\w+", "\\.affinity", "spec.pod.affinity"),
          new Origin("\\w+", "\\.env\\b", "spec.pod.env"),
          new Origin("\\w+", "\\.nodeSelector", "spec.pod.nodeSelector"),
          new Origin("\\w+", "\\.priorityClassName", "spec.pod.priorityClassName"),
          new Origin("\\w+", "\\.(securityContext|hostNetwork)", "spec.pod.securityContext"),
          new Origin("\\w+", "\\.tolerations", "spec.pod.tolerations"),
          new Origin("StatefulSet", "\\.volumeClaimTemplates", "spec.storage"),
          new Origin("StatefulSet", "\\.topologySpreadConstraints", "spec.topologySpread"),
          new Origin("StatefulSet", "\\.imagePullSecrets", "spec.pod.imagePullSecrets"),
          new Origin("StatefulSet", "\\.image", "spec.image"),
          new Origin("StatefulSet", "\\.resources", "spec.resources"),
          new Origin(
              "CronJob",
              "\\.imagePullSecrets",
              "spec.backup.imagePullSecrets or spec.pod.imagePullSecrets"),
          new Origin("CronJob", "\\.image", "spec.backup.image"),
          new Origin("CronJob", "\\.resources", "spec.backup.resources"),
          new Origin(
              "CronJob", "\\.schedule", "spec.backup.schedule or spec.backup.incrementSchedule"),
          new Origin("CronJob", "\\.timeZone", "spec.backup.timeZone"),
          new Origin("CronJob", "\\.(serviceAccountName|volumes|envFrom)", "spec.backup.target"),
          new Origin("Service", "(?i:\\.loadBalancer)", "spec.service.loadBalancerSourceRanges"),
          new Origin("Ingress", "\\.ingressClassName", "spec.ingress.className"),
          new Origin("Ingress", "\\.secretName", "spec.ingress.tlsSecretName"),
          new Origin("Ingress", "\\.path\\b", "spec.ingress.path"),
          new Origin("Ingress", "\\.host", "spec.ingress.host"),
          new Origin("HTTPRoute", "spec\\.", "spec.httpRoute"),
          new Origin("PodMonitor", "\\.interval", "spec.metrics.interval"));

  private record Origin(Pattern refused, String fields) {
    Origin(String kinds, String pathPart, String fields) {
      this(Pattern.compile("^" + kinds + " .*" + pathPart), fields);
    }
  }

  private FieldOrigins() {}

  /**
   * @param path of a field in the object, as the API server names it
   * @return empty if the operator sets that field by itself
   */
  public static Optional<String> of(HasMetadata object, String path) {
    String kind = object.getKind();
    return ORIGINS.stream()
        .filter(origin -> origin.refused().matcher(kind + " " + path).find())
        .map(Origin::fields)
        .map(
            fields ->
                isAdminService(object)
                    ? fields.replace("spec.service.", "spec.admin.service.")
                    : fields)
        .findFirst();
  }

  private static boolean isAdminService(HasMetadata object) {
    String cluster = object.getMetadata().getLabels().getOrDefault(ObjectNames.CLUSTER_LABEL, "");
    return object.getMetadata().getName().equals(ObjectNames.adminService(cluster));
  }
}
