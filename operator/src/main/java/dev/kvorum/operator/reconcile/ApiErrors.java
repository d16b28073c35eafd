package dev.kvorum.operator.reconcile;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies the API server's errors. */
public final class ApiErrors {

  /** Bad request; forbidden by RBAC, a quota or a webhook; refused by the kind's validation. */
  private static final Set<Integer> REFUSALS = Set.of(400, 403, 422);

  private static final int CONFLICT = 409;

  /** An apply that doesn't fit the schema, as with a name twice in a list, gets this and a 500. */
  private static final String MISFIT = "failed to create typed patch object";

  private static final Pattern FIELD_OF_MISFIT = Pattern.compile("(?<=\\s)\\.\\S+(?=: )");

  private static final int MESSAGE_CHARS_MAX = 4000;

  private ApiErrors() {}

  /** Whether the object has changed since it was read. */
  static boolean isConflict(KubernetesClientException e) {
    return e.getCode() == CONFLICT;
  }

  /** Whether the same request would fail again until somebody changes something. */
  public static boolean isRefusal(KubernetesClientException e) {
    return REFUSALS.contains(e.getCode()) || message(e).startsWith(MISFIT);
  }

  /**
   * The API server's message if there is one, otherwise the client's. The middle of a long message
   * is left out: it quotes a value of the spec, which may be too large for a status.
   */
  public static String message(KubernetesClientException e) {
    String message =
        e.getStatus() == null || e.getStatus().getMessage() == null
            ? String.valueOf(e.getMessage())
            : e.getStatus().getMessage();
    int half = MESSAGE_CHARS_MAX / 2;
    return message.length() > MESSAGE_CHARS_MAX
        ? message.substring(0, half) + " ... " + message.substring(message.length() - half)
        : message;
  }

  /** The paths of the fields for which the API server has refused an object. */
  static Stream<String> refusedFields(KubernetesClientException e) {
    if (message(e).startsWith(MISFIT)) {
      return FIELD_OF_MISFIT.matcher(message(e)).results().map(MatchResult::group);
    }
    return Optional.ofNullable(e.getStatus()).map(Status::getDetails).stream()
        .flatMap(details -> details.getCauses().stream())
        .flatMap(cause -> Stream.ofNullable(cause.getField()));
  }
}
