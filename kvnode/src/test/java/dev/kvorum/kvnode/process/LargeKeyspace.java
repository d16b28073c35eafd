package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A keyspace with so much data that a test can interrupt its splits and merges. */
record LargeKeyspace(ProcessCluster cluster, String name, int megabytes) {

  private static final int VALUE_BYTES = 50_000;
  private static final int TIMEOUT_MILLIS = 90_000;

  void fill() throws IOException {
    try (var http = new RawHttp(cluster.clientPort(0), TIMEOUT_MILLIS)) {
      for (int key = 0; key < keys(); key++) {
        RawHttp.Answer answer = http.send("PUT", path(key), Map.of(), value(key));
        assertEquals(201, answer.status(), answer::body);
      }
    }
  }

  /** Reads each key. A comparison then shows that the other replicas have the same. */
  void check() throws IOException {
    try (var http = new RawHttp(cluster.clientPort(0), TIMEOUT_MILLIS)) {
      for (int key = 0; key < keys(); key++) {
        RawHttp.Answer answer = http.send("GET", path(key), Map.of(), "");
        assertEquals(200, answer.status(), path(key));
        assertTrue(value(key).equals(answer.body()), path(key) + " has another value");
      }
    }
    SickCluster.kvAt(cluster.adminPort(0), "shards compare");
  }

  /** Whether each replica takes part in a split or a merge that is not finished. */
  boolean isBeingCopied() {
    return !replicas().isEmpty()
        && replicas().stream().allMatch(replica -> replica.path("adopting").asBoolean());
  }

  boolean isSettledWith(int shards) {
    List<JsonNode> replicas = replicas();
    return replicas.size() == shards * cluster.size()
        && replicas.stream().allMatch(replica -> !replica.path("adopting").asBoolean(true));
  }

  private List<JsonNode> replicas() {
    return cluster
        .admin(0, "GET", "/admin/cluster")
        .path("shards")
        .valueStream()
        .filter(shard -> shard.path("keyspace").asText().equals(name))
        .flatMap(shard -> shard.path("replicas").valueStream())
        .toList();
  }

  private int keys() {
    return megabytes * 1_000_000 / VALUE_BYTES;
  }

  private String path(int key) {
    return "/kv/%s/k%d?timeout=60s".formatted(name, key);
  }

  private static String value(int key) {
    var bytes = new byte[VALUE_BYTES / 2];
    new SplittableRandom(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
