package dev.kvorum.kvnode.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * An answer of {@code /admin/overview}, in states that take real nodes long to reach. It is put
 * together from the parts in {@code overview-parts.json}. Node {@code demo-1} has the id 101, and
 * shard n lies on the nodes n, n + 1 and n + 2, of which the first leads.
 */
final class RecordedCluster {

  private static final JsonNode PARTS = readParts();
  private static final int NODES = 4;

  private final ObjectNode json = part("overview");

  /** A healthy cluster that has just started, with so many shards in each keyspace. */
  RecordedCluster(int... shardCounts) {
    for (int node = 0; node < NODES; node++) {
      list("/nodes").add(part("node").setAll(identity(node)));
    }
    addShards("", 1);
    for (int index = 0; index < shardCounts.length; index++) {
      String name = List.of("default", "orders").get(index);
      ObjectNode keyspace = part("keyspace").put("id", "" + index).put("name", name);
      int count = shardCounts[index];
      list("/keyspaces").add(keyspace.put("shards", count).put("shardsWanted", count));
      addShards(name, count);
    }
  }

  /** Adds 15 minutes of samples, events, a finished operation and a comparison. */
  RecordedCluster used() {
    json.setAll(part("used"));
    for (int slot = 0; slot < 450; slot++) {
      double load = 1 + Math.sin(slot / 20.0) / 8;
      ObjectNode point = list("/samples/points").addObject();
      point.put("slot", slot).put("ageMillis", (450 - slot) * 2000);
      part("point")
          .properties()
          .forEach(it -> point.put(it.getKey(), it.getValue().asDouble() * load));
    }
    return this;
  }

  /** Silences a node that leads no shard afterwards. */
  RecordedCluster silent(int node) {
    list("/nodes").set(node, identity(node).put("state", "silent").put("silentMillis", 42_000));
    ObjectNode warning = part("atRisk");
    for (JsonNode each : list("/shards")) {
      var shard = (ObjectNode) each;
      for (JsonNode replica : shard.path("replicas")) {
        if (replica.path("node").asText().equals(id(node))) {
          ((ObjectNode) replica).put("role", "follower").put("state", "silent").remove("bytes");
          elect(shard.put("spareVoters", shard.path("spareVoters").asInt() - 1));
        }
      }
    }
    if (!shardsThatAre("unavailable").isEmpty()) {
      warning = part("withoutLeader");
    }
    warning.set("shards", shardsThatAre(warning.remove("of").asText()));
    list("/warnings").insert(0, warning);
    json.set("health", warning.deepCopy().retain("severity", "text"));
    return this;
  }

  /** Shard 1 moves from demo-3 to demo-0, where it has a learner. */
  RecordedCluster moving(String phase) {
    list("/operations/running").add(part("move").put("phase", phase));
    ((ObjectNode) json.at("/shards/1")).put("operation", "7");
    list("/shards/1/replicas").add(replica(0, "learner").put("lag", 48_210));
    return this;
  }

  /** The keyspace default is retired, and orders is a stalled standby. */
  RecordedCluster withStalledStandby(String problem) {
    ((ObjectNode) json.at("/keyspaces/0")).put("phase", "retired");
    ((ObjectNode) json.at("/keyspaces/1")).put("phase", "standby").put("name", "orders+1");
    for (JsonNode shard : list("/shards")) {
      if (shard.path("keyspace").asText().equals("orders")) {
        ((ObjectNode) shard).put("keyspace", "orders+1");
      }
    }
    json.putArray("standbys").add(part("standby").put("problem", problem));
    return this;
  }

  RecordedCluster inPhase(int shard, String phase) {
    ((ObjectNode) json.at("/shards/" + shard)).put("phase", phase);
    return this;
  }

  @Override
  public String toString() {
    return json.toString();
  }

  private void addShards(String keyspace, int count) {
    for (long index = 0; index < count; index++) {
      int id = list("/shards").size();
      ObjectNode shard = part("shard").put("id", "" + id).put("keyspace", keyspace);
      shard.put("hashFrom", (index << 32) / count).put("hashTo", ((index + 1) << 32) / count);
      ArrayNode replicas = shard.putArray("replicas");
      List.of(id, id + 1, id + 2).forEach(node -> replicas.add(replica(node % NODES, "follower")));
      list("/shards").add(shard);
      elect(shard);
    }
  }

  private static void elect(ObjectNode shard) {
    int spare = shard.path("spareVoters").asInt();
    shard.put("health", spare < 0 ? "unavailable" : spare == 0 ? "at-risk" : "ok").remove("leader");
    for (JsonNode replica : shard.path("replicas")) {
      if (!replica.path("state").asText().equals("silent")) {
        String role = spare < 0 || shard.has("leader") ? "follower" : "leader";
        ((ObjectNode) replica).put("role", role).put("state", role);
        if (role.equals("leader")) {
          shard.set("leader", replica.path("node"));
        }
      }
    }
  }

  private ArrayNode shardsThatAre(String health) {
    ArrayNode ids = json.arrayNode();
    for (JsonNode shard : list("/shards")) {
      if (shard.path("health").asText().equals(health)) {
        ids.add(shard.path("id"));
      }
    }
    return ids;
  }

  private static ObjectNode identity(int node) {
    ObjectNode identity = part("identity").put("id", id(node)).put("ordinal", node);
    return identity.put("name", "demo-" + node).put("zone", node < 2 ? "a" : "b");
  }

  private static ObjectNode replica(int node, String role) {
    return part("replica").put("node", id(node)).put("role", role).put("state", role);
  }

  private static String id(int node) {
    return "10" + node;
  }

  private ArrayNode list(String pointer) {
    return (ArrayNode) json.at(pointer);
  }

  private static ObjectNode part(String name) {
    return PARTS.required(name).deepCopy();
  }

  private static JsonNode readParts() {
    try (InputStream parts = RecordedCluster.class.getResourceAsStream("/overview-parts.json")) {
      return new ObjectMapper().readTree(parts);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
