package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Reads why pods are missing from a StatefulSet's Events, with the messages of its controller. */
class PodCreationFailuresTest {

  private static final String QUOTA =
      "create Pod kv-2 in StatefulSet kv failed error: pods \"kv-2\" is forbidden: exceeded quota:"
          + " team";

  @Test
  void aRefusalIsReportedWithTheMessageOfItsEvent() {
    assertEquals(
        Map.of(2, "pods \"kv-2\" is forbidden: exceeded quota: team"),
        refused(
            event("12:00:00", "SuccessfulCreate", "create Pod kv-1 in StatefulSet kv successful"),
            event("12:00:01", "FailedCreate", QUOTA),
            event(
                "12:00:02",
                "SuccessfulCreate",
                "create Claim data-kv-2 Pod kv-2 in StatefulSet kv success")));
  }

  @Test
  void podSecurityThatRefusesTheContainerChownNamesItsSetting() {
    String failed = "create Pod kv-2 in StatefulSet kv failed error: ";
    String why =
        "pods \"kv-2\" is forbidden: violates PodSecurity \"restricted:latest\": runAsUser=0 (container \"%s\" must not set runAsUser=0)";
    assertEquals(
        Map.of(
            2,
            why.formatted("chown")
                + ". That container comes from spec.storage.chown: set it to false if the volumes respect fsGroup or have the right owner already, or let the namespace allow the level baseline"),
        refused(event("12:00:01", "FailedCreate", failed + why.formatted("chown"))));
    assertEquals(
        Map.of(2, why.formatted("sidecar")),
        refused(event("12:00:01", "FailedCreate", failed + why.formatted("sidecar"))));
  }

  @Test
  void newestOfManyRefusalsCounts() {
    assertEquals(
        Map.of(2, "no such priority class"),
        refused(
            event("12:00:01", "FailedCreate", QUOTA),
            event(
                "12:00:02",
                "FailedCreate",
                "(combined from similar events): create Pod kv-2 in StatefulSet kv failed error: no"
                    + " such priority class")));
  }

  @Test
  void refusalIsOverWhenThePodWasMade() {
    assertEquals(
        Map.of(),
        refused(
            event("12:00:01", "FailedCreate", QUOTA),
            event("12:00:02", "SuccessfulCreate", "create Pod kv-2 in StatefulSet kv successful"),
            event("12:00:03", "SuccessfulDelete", "delete Pod kv-2 in StatefulSet kv successful")));
  }

  private static Map<Integer, String> refused(Event... events) {
    return PodCreationFailures.refused("kv", new TreeSet<>(Set.of(2)), List.of(events));
  }

  private static Event event(String time, String reason, String message) {
    return new EventBuilder()
        .withNewMetadata()
        .endMetadata()
        .withLastTimestamp("2026-01-01T" + time + "Z")
        .withReason(reason)
        .withMessage(message)
        .build();
  }
}
