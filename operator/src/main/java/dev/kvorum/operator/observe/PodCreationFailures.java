package dev.kvorum.operator.observe;

import dev.kvorum.operator.model.ObjectNames;
import io.fabric8.kubernetes.api.model.Event;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Why pods couldn't be created, as with a full quota or a missing priority class. Only the
 * StatefulSet's Events say so, not its status.
 */
final class PodCreationFailures {

  private static final String FAILED = "FailedCreate";
  private static final String DONE = "SuccessfulCreate";
  private static final String WHY = " failed error: ";
  private static final String CHOWN_ADVICE =
      ". That container comes from spec.storage.chown: set it to false if the volumes respect fsGroup or have the right owner already, or let the namespace allow the level baseline";

  private PodCreationFailures() {}

  /**
   * @param missing ordinals of pods that should exist and don't
   * @param events of the StatefulSet
   * @return the API server's reasons by ordinal; none where the last attempt succeeded
   */
  static SortedMap<Integer, String> refused(
      String cluster, SortedSet<Integer> missing, List<Event> events) {
    SortedMap<Integer, String> refused = new TreeMap<>();
    for (int ordinal : missing) {
      String what = "Pod " + ObjectNames.pod(cluster, ordinal) + " in StatefulSet ";
      events.stream()
          .filter(event -> isAbout(event, what))
          .max(Comparator.comparing(PodCreationFailures::time))
          .filter(event -> event.getReason().equals(FAILED))
          .ifPresent(event -> refused.put(ordinal, why(event.getMessage())));
    }
    return refused;
  }

  /** Ignores Events about the creation of the pod's volume claim. */
  private static boolean isAbout(Event event, String what) {
    String message = String.valueOf(event.getMessage());
    return FAILED.equals(event.getReason()) && message.contains(what)
        || DONE.equals(event.getReason()) && message.startsWith("create " + what);
  }

  private static String time(Event event) {
    return Optional.ofNullable(event.getLastTimestamp())
        .or(() -> Optional.ofNullable(event.getMetadata().getCreationTimestamp()))
        .orElse("");
  }

  private static String why(String message) {
    int at = message.indexOf(WHY);
    String why = at < 0 ? message : message.substring(at + WHY.length());
    return why.contains("violates PodSecurity") && why.contains("\"chown\"")
        ? why + CHOWN_ADVICE
        : why;
  }
}
