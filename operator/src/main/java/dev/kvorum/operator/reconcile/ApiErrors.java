package dev.kvorum.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Set;

/** Classifies the API server's errors. */
public final class ApiErrors {

  /** Bad request; forbidden by RBAC, a quota or a webhook; refused by the kind's validation. */
  private static final Set<Integer> REFUSALS = Set.of(400, 403, 422);

  private static final int CONFLICT = 409;

  private ApiErrors() {}

  /** Whether the object has changed since it was read. */
  static boolean isConflict(KubernetesClientException e) {
    return e.getCode() == CONFLICT;
  }

  /** Whether the same request would fail again until somebody changes something. */
  public static boolean isRefusal(KubernetesClientException e) {
    return REFUSALS.contains(e.getCode());
  }

  /** The API server's message if there is one, otherwise the client's. */
  public static String message(KubernetesClientException e) {
    return e.getStatus() == null || e.getStatus().getMessage() == null
        ? String.valueOf(e.getMessage())
        : e.getStatus().getMessage();
  }
}
