package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import io.fabric8.kubernetes.api.model.Condition;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonConditionTest {
  private static final String CLUSTER =
      """
      {"nodes":[{"id":"7","ordinal":0},{"id":"8","ordinal":1}],"comparison":%s,
       "shards":[{"id":"3","replicas":[{"node":"7"},{"node":"8","suspect":true}]}]}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"verdict":"equal"}                       | True Equal all replicas have the same data
          {"verdict":"different","reason":"1 does"} | False Different 1 does: shard 3 on demo-1
          {"verdict":"unknown","reason":"not yet"}  | Unknown NotCompared not yet
          null | Unknown NotCompared the nodes report no comparison
          """)
  void theConditionFollowsTheVerdict(String comparison, String expected) throws IOException {
    JsonNode json = new ObjectMapper().readTree(CLUSTER.formatted(comparison));

    assertEquals(expected, text(Optional.of(AdminJson.read(json, ClusterInfo.class))));
  }

  @Test
  void withoutAnAnswerItIsUnknown() {
    assertTrue(text(Optional.empty()).startsWith("Unknown"));
  }

  private static String text(Optional<ClusterInfo> cluster) {
    Condition condition =
        ComparisonCondition.of("demo", cluster, new ConditionMetadata(1, List.of(), Instant.EPOCH));
    return String.join(" ", condition.getStatus(), condition.getReason(), condition.getMessage());
  }
}
