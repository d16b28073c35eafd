package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.http.common.HttpSecurity;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.shard.route.NodeControl.Node;
import dev.kvorum.kvnode.shard.route.NodeControl.NodeStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ReplicaStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.ShardStatus;
import dev.kvorum.kvnode.shard.route.NodeControl.Storage;
import dev.kvorum.kvnode.shard.route.NodeControl.Sweep;
import dev.kvorum.kvnode.tls.LiveTls;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A node's status as JSON. The operator, the chaos job and {@code kv} parse it: members are added,
 * never renamed or removed, and empty optional ones are left out. Ids are decimal strings, since
 * they use all 64 bits and JSON numbers keep 53.
 */
final class StatusJson {

  private StatusJson() {}

  static ObjectNode of(NodeStatus status) {
    ObjectNode json = Json.object();
    status.clusterId().ifPresent(id -> json.put("clusterId", id));
    json.put("nodeId", Labels.id(status.nodeId()));
    json.put("name", status.name());
    json.put("phase", Labels.phase(status.phase()));
    json.put("detail", status.detail());
    json.put("version", status.version());
    json.set("storage", storage(status.storage()));
    ArrayNode nodes = json.putArray("nodes");
    status.nodes().forEach(node -> nodes.add(node(node)));
    ArrayNode shards = json.putArray("shards");
    status.shards().forEach(shard -> shards.add(shard(shard)));
    return json;
  }

  static ObjectNode security(HttpSecurity security) {
    Optional<LiveTls> tls = security.certificates();
    ObjectNode json =
        Json.object()
            .put("tlsNodes", tls.map(own -> lower(own.mode())).orElse("off"))
            .put("tlsClients", security.requiresTlsOfClients() ? "required" : "optional")
            .put("access", lower(security.access()));
    tls.map(LiveTls::status)
        .ifPresent(
            status -> {
              json.putObject("certificate")
                  .put("serial", status.serial())
                  .put("notAfter", status.notAfter().toString());
              status.problem().ifPresent(problem -> json.put("certificateProblem", problem));
            });
    return json;
  }

  private static String lower(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode storage(Storage storage) {
    return Json.object()
        .put("engine", storage.engine())
        .put("sync", storage.sync())
        .put("walBytes", storage.walBytes())
        .put("freeBytes", storage.freeBytes())
        .put("sizeBytes", storage.sizeBytes())
        .put("empty", storage.empty())
        .put("writable", storage.writable());
  }

  private static ObjectNode node(Node node) {
    return Json.object()
        .put("id", Labels.id(node.id()))
        .put("ordinal", node.ordinal())
        .put("address", node.address())
        .put("reachable", node.reachable());
  }

  private static ObjectNode shard(ShardStatus shard) {
    ObjectNode json = Json.object();
    json.put("id", Labels.id(shard.id()));
    json.put("keyspace", shard.keyspace());
    json.put("hashFrom", shard.hashFrom());
    json.put("hashTo", shard.hashTo());
    json.put("epoch", shard.epoch());
    if (shard.isLeaderless()) {
      json.put("mode", "leaderless");
    }
    shard.leaderNode().ifPresent(node -> json.put("leaderNode", Labels.id(node)));
    ArrayNode nodes = json.putArray("nodes");
    shard.nodes().forEach(node -> nodes.add(Labels.id(node)));
    shard.local().ifPresent(local -> json.set("local", local(local)));
    ObjectNode lags = json.putObject("lagByNode");
    shard.lagByNode().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(Labels::id)))
        .forEach(lag -> lags.put(Labels.id(lag.getKey()), lag.getValue()));
    shard.spareVoters().ifPresent(spare -> json.put("spareVoters", spare));
    return json;
  }

  private static ObjectNode local(ReplicaStatus local) {
    ObjectNode json = Json.object();
    local.sweep().ifPresent(sweep -> json.set("sweep", sweep(sweep)));
    return json.put("replica", Labels.id(local.replica()))
        .put("role", local.role())
        .put("term", local.term())
        .put("commit", local.commit())
        .put("applied", local.applied())
        .put("last", local.last())
        .put("logBytes", local.logBytes())
        .put("engineBytes", local.engineBytes())
        .put("queued", local.queued())
        .put("quiet", local.quiet());
  }

  private static ObjectNode sweep(Sweep sweep) {
    ObjectNode json = Json.object();
    json.put("current", sweep.isCurrent());
    sweep.ageMillis().ifPresent(age -> json.put("ageMs", age));
    return json.put("deletions", sweep.deletions());
  }
}
