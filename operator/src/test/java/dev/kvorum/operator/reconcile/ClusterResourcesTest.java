package dev.kvorum.operator.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.operator.api.KVUser;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterResourcesTest {

  @Test
  void resourceOfTheSameSecondDoesNotDisplaceAnAcceptedOne() {
    KVUser accepted = user("b");
    KVUser later = user("a");
    assertEquals(
        Optional.empty(),
        ClusterResources.olderRival(accepted, Stream.of(later), accepted::equals));
    assertEquals(
        Optional.of(accepted),
        ClusterResources.olderRival(later, Stream.of(accepted), accepted::equals));
  }

  private static KVUser user(String uid) {
    return Serialization.unmarshal(
        "metadata: {uid: %s, creationTimestamp: '2026-01-01T00:00:00Z'}".formatted(uid),
        KVUser.class);
  }
}
