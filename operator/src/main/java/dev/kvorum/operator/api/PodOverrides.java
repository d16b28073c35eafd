package dev.kvorum.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;

/** Additions to the pods of a cluster: its nodes and its Jobs. */
@ValidationRule(
    value =
        "!has(self.env) || self.env.all(each, !each.name.startsWith('KVORUM_') ||"
            + " each.name == 'KVORUM_JAVA_OPTS')",
    message =
        "pod.env may set no variable that begins with KVORUM_ but KVORUM_JAVA_OPTS: the operator"
            + " sets the others, and spec.config has the nodes' settings")
@ValidationRule(
    value =
        "!has(self.env) || self.env.all(each, self.env.exists_one(other, other.name == each.name))",
    message = "pod.env must name each variable once")
@ValidationRule(
    value =
        "!has(self.securityContext) || !has(self.securityContext.runAsUser) ||"
            + " self.securityContext.runAsUser > 0",
    message = "pod.securityContext.runAsUser must be above 0: nodes don't run as root")
@JsonIgnoreProperties(ignoreUnknown = true)
public record PodOverrides(
    @JsonPropertyDescription("Added to the pods.") Map<String, String> labels,
    @JsonPropertyDescription("Added to the pods.") Map<String, String> annotations,
    @JsonPropertyDescription("As in a pod of Kubernetes.") Map<String, String> nodeSelector,
    @JsonPropertyDescription("As in a pod of Kubernetes.") List<Toleration> tolerations,
    @JsonPropertyDescription("As in a pod of Kubernetes.") Affinity affinity,
    @JsonPropertyDescription("As in a pod of Kubernetes.") String priorityClassName,
    @JsonPropertyDescription("As in a pod of Kubernetes.") List<String> imagePullSecrets,
    @JsonPropertyDescription("Without: Kubernetes' default for the image's tag.")
        PullPolicy imagePullPolicy,
    @JsonPropertyDescription(
            "More environment variables. Of those that begin with KVORUM_, only KVORUM_JAVA_OPTS.")
        @Size(max = 64)
        List<EnvironmentVariable> env,
    @JsonPropertyDescription(
            "Fields that replace those of the default security context. runAsUser is 65532 unless"
                + " given, runAsGroup follows runAsUser, and fsGroup follows runAsGroup.")
        PodSecurityContext securityContext,
    @JsonPropertyDescription(
            "Set no user, group or fsGroup but those of securityContext, so that the platform"
                + " assigns them, as OpenShift does.")
        Boolean platformIds) {

  public static final PodOverrides NONE =
      new PodOverrides(null, null, null, null, null, null, null, null, null, null, null);

  public PodOverrides {
    labels = labels == null ? Map.of() : labels;
    annotations = annotations == null ? Map.of() : annotations;
    nodeSelector = nodeSelector == null ? Map.of() : nodeSelector;
    tolerations = tolerations == null ? List.of() : tolerations;
    imagePullSecrets = imagePullSecrets == null ? List.of() : imagePullSecrets;
    env = env == null ? List.of() : env;
    // False would be part of the pods' digest, and restart the nodes.
    platformIds = Boolean.TRUE.equals(platformIds) ? platformIds : null;
  }

  /** Kubernetes' policies for pulling an image. */
  public enum PullPolicy {
    @JsonProperty("Always")
    ALWAYS("Always"),
    @JsonProperty("IfNotPresent")
    IF_NOT_PRESENT("IfNotPresent"),
    @JsonProperty("Never")
    NEVER("Never");

    private final String text;

    PullPolicy(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }
}
