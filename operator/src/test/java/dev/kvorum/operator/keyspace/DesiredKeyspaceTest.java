package dev.kvorum.operator.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.operator.api.KVKeyspace;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

class DesiredKeyspaceTest {
  private static final String CURRENT =
      "---\n"
          + "{name: orders, shards: 1, shardsWanted: 4, defaultTtl: 1800s, history: 3600s,"
          + " quotaBytes: 10737418240, mode: raft, engine: rocksdb, replicationFactor: 3}";

  private static DesiredKeyspace of(String spec) {
    return DesiredKeyspace.of(
        Serialization.unmarshal(
            """
            apiVersion: kvorum.dev/v1alpha1
            kind: KVKeyspace
            metadata: {name: orders}
            spec: {cluster: kv, %s}
            """
                .formatted(spec),
            KVKeyspace.class));
  }

  private static boolean isMet(String spec) {
    return of(spec)
        .isMetBy(
            AdminJson.read(Serialization.unmarshal(CURRENT, JsonNode.class), KeyspaceInfo.class));
  }

  @Test
  void theLogOfWritesFollowsTheSpec() {
    assertEquals("{\"logWrites\":true}", body("logWrites: true"));
    assertFalse(isMet("logWrites: true"));
    assertTrue(isMet("logWrites: false"));
  }

  @Test
  void aRequestHasWhatTheSpecNames() {
    assertEquals("{}", body(""));
    assertEquals("other", of("name: other").name());
    assertEquals(
        "{\"shards\":4,\"defaultTtl\":\"30m\",\"history\":\"1h\",\"quotaBytes\":10737418240,\"engine\":\"lmdb\",\"replicationFactor\":1}",
        body(
            "shards: 4, defaultTtl: 30m, history: 1h, quota: 10Gi, engine: lmdb, replicationFactor:"
                + " 1"));
  }

  @Test
  void durationsAreComparedByTheirLength() {
    assertTrue(isMet("defaultTtl: 0.5h, history: 1h0m0s"));
    assertFalse(isMet("defaultTtl: 30m0.5s"));
  }

  @Test
  void aLeaderlessKeyspaceIsAskedFor() {
    assertEquals("{\"mode\":\"leaderless\"}", body("mode: leaderless"));
    assertFalse(isMet("mode: leaderless"));
    assertTrue(isMet("mode: raft"));
  }

  @Test
  void onlyADifferenceFromTheSpecNeedsARequest() {
    assertTrue(isMet(""));
    assertTrue(isMet("shards: 4, defaultTtl: 30m, quota: 10Gi, engine: rocksdb"));
    assertTrue(isMet("defaultTtl: 1800s"));
    assertTrue(isMet("history: 60m"));
    assertFalse(isMet("history: none"));
    assertFalse(isMet("shards: 1"));
    assertFalse(isMet("defaultTtl: none"));
    assertFalse(isMet("quota: '0'"));
    assertFalse(isMet("engine: memory"));
    assertFalse(isMet("replicationFactor: 1"));
  }

  private static String body(String spec) {
    return AdminJson.write(of(spec).body()).toString();
  }
}
