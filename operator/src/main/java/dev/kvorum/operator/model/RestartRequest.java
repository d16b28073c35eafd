package dev.kvorum.operator.model;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Optional;

/**
 * What {@code kubectl rollout restart} asks for. The command writes the time into an annotation of
 * the pod template, which each new pod inherits. A pod without that time awaits its restart.
 */
public final class RestartRequest {

  private static final String RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
  private static final String NONE = "none";

  private RestartRequest() {}

  /** Whether a restart was asked for after this pod was created. */
  public static boolean isPending(StatefulSet set, Pod pod) {
    String asked = restartedAt(template(set));
    return !asked.equals(NONE) && !asked.equals(restartedAt(pod.getMetadata()));
  }

  /**
   * Adds what a StatefulSet that is about to be applied must keep of the existing one.
   *
   * @param seen empty if there is none
   */
  public static StatefulSet carryOver(Optional<StatefulSet> seen, StatefulSet set) {
    // If spec.pod.annotations has the annotation too, the apply would take the command back.
    seen.map(RestartRequest::template)
        .filter(before -> digest(before).equals(digest(template(set))))
        .map(RestartRequest::restartedAt)
        .filter(asked -> !asked.equals(NONE) && !restartedAt(template(set)).equals(NONE))
        .ifPresent(asked -> template(set).getAnnotations().put(RESTARTED_AT, asked));
    return set;
  }

  private static String restartedAt(ObjectMeta metadata) {
    return metadata.getAnnotations().getOrDefault(RESTARTED_AT, NONE);
  }

  private static Optional<String> digest(ObjectMeta template) {
    return Optional.ofNullable(template.getLabels().get(ObjectNames.TEMPLATE_LABEL));
  }

  private static ObjectMeta template(StatefulSet set) {
    return set.getSpec().getTemplate().getMetadata();
  }
}
