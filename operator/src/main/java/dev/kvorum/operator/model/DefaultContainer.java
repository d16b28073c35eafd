package dev.kvorum.operator.model;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Optional;

/**
 * Makes {@code kubectl exec} and {@code kubectl logs} choose the node's container, also if a
 * webhook has put a sidecar first.
 */
public final class DefaultContainer {

  private static final String ANNOTATION = "kubectl.kubernetes.io/default-container";

  private DefaultContainer() {}

  /**
   * Adds the annotation, unless the spec has its own. A StatefulSet of an earlier operator gets it
   * only with the next change of its pods. Otherwise Kubernetes would report an unfinished update
   * after an upgrade of the operator, which restarts no node.
   *
   * @param seen empty if there is none
   */
  public static StatefulSet addTo(Optional<StatefulSet> seen, StatefulSet wanted) {
    boolean staysAsItIs =
        seen.filter(set -> !hasAnnotation(set) && digest(set).equals(digest(wanted))).isPresent();
    if (staysAsItIs || hasAnnotation(wanted)) {
      return wanted;
    }
    return wanted
        .edit()
        .editSpec()
        .editTemplate()
        .editMetadata()
        .addToAnnotations(ANNOTATION, NodePod.CONTAINER)
        .endMetadata()
        .endTemplate()
        .endSpec()
        .build();
  }

  private static boolean hasAnnotation(StatefulSet set) {
    return template(set).getAnnotations().containsKey(ANNOTATION);
  }

  private static String digest(StatefulSet set) {
    return template(set).getLabels().getOrDefault(ObjectNames.TEMPLATE_LABEL, "");
  }

  private static ObjectMeta template(StatefulSet set) {
    return set.getSpec().getTemplate().getMetadata();
  }
}
