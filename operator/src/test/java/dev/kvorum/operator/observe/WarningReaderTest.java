package dev.kvorum.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.WarningList;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarningReaderTest {
  private static final WarningList.Warning SLOW = warning("warning");

  private long nanos;
  private final WarningReader reader = new WarningReader(new NodeAdminClient(), () -> nanos);

  @Test
  void aWarningAgesWhileEachObservationOfItsClusterHasIt() {
    assertEquals(List.of(0L), agesAfter(0, "a", SLOW));
    assertEquals(List.of(15L), agesAfter(15, "a", SLOW));
    assertEquals(List.of(0L), agesAfter(0, "b", SLOW));
    assertEquals(List.of(30L), agesAfter(15, "a", SLOW));
    assertEquals(List.of(), agesAfter(15, "a", warning("info")));
    assertEquals(List.of(0L), agesAfter(15, "a", SLOW));
    assertEquals(List.of(0L), agesAfter(600, "a", SLOW));
  }

  @Test
  void aWarningConcernsClientsUnlessAllItsShardsAreOfDroppedKeyspaces() {
    List<WarningList.Warning> warnings =
        List.of(warning("critical", "2"), warning("critical", "1", "2"), warning("critical"));
    assertEquals(
        List.of(true, false, false),
        reader.withAges(warnings, cluster("a")).stream()
            .map(NodeWarning::concernsOnlyDroppedKeyspaces)
            .toList());
  }

  private List<Long> agesAfter(int seconds, String cluster, WarningList.Warning warning) {
    nanos += Duration.ofSeconds(seconds).toNanos();
    return reader.withAges(List.of(warning), cluster(cluster)).stream()
        .map(each -> each.age().toSeconds())
        .toList();
  }

  private static WarningList.Warning warning(String severity, String... shards) {
    return new WarningList.Warning(
        "KvorumDiskSlow", severity, "", List.of(shards), List.of(), "", Optional.empty());
  }

  private static ClusterInfo cluster(String id) {
    String yaml =
        """
        clusterId: %s
        keyspaces: [{name: default, phase: active}, {name: default~0, phase: dropped}]
        shards: [{id: "1", keyspace: default}, {id: "2", keyspace: default~0}]
        """;
    return AdminJson.read(
        Serialization.unmarshal(yaml.formatted(id), JsonNode.class), ClusterInfo.class);
  }
}
