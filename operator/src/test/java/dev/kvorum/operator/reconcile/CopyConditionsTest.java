package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.admin.ClusterInfo;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyConditionsTest {

  private final ConditionMetadata metadata = new ConditionMetadata(1, List.of(), Instant.EPOCH);

  @ParameterizedTest
  @CsvSource({
    "Progressing, resharding, true, True Reshaping resharding runs",
    "Progressing, resharding, false, False Before before; resharding runs",
    "Progressing, rebuild, true, False Before before; rebuild runs",
    "Progressing, backup, true, False Before before",
    "BackedUp, backup, true, False Before before; backup runs",
    "Ready, resharding, true, False Before before"
  })
  void aCopyShowsInTheConditionThatItConcerns(
      String type, String kind, boolean isIdle, String expected) {
    Condition shown =
        new CopyConditions(cluster(kind), isIdle, metadata)
            .withProgress(metadata.condition(type, false, "Before", "before"));
    assertEquals(
        expected, String.join(" ", shown.getStatus(), shown.getReason(), shown.getMessage()));
  }

  private static ClusterInfo cluster(String kind) {
    var copy =
        new ClusterInfo.Copy(
            kind, "default", List.of(), List.of(), 1, 2, Optional.empty(), kind + " runs");
    return new ClusterInfo(
        "id",
        1,
        true,
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(copy),
        Optional.empty(),
        Optional.empty());
  }
}
