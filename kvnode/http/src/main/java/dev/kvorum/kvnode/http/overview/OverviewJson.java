package dev.kvorum.kvnode.http.overview;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.control.NodeReport;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.overview.Deployment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An {@link Overview} as JSON. Members are added, never renamed or removed; unknown ones are left
 * out.
 */
final class OverviewJson {

  private static final int ID_CHARS = 8;

  private OverviewJson() {}

  static ObjectNode of(
      Overview overview, Warnings warnings, List<NodeReport.RoundTrip> roundTrips) {
    ObjectNode json = Json.object().put("answeredBy", Labels.id(overview.self().id()));
    json.set("cluster", cluster(overview, warnings.runbook()));
    putWarnings(json, warnings);
    ArrayNode nodes = json.putArray("nodes");
    overview.nodes().forEach(node -> nodes.add(OverviewNodeJson.of(node, overview, roundTrips)));
    Map<Long, Long> operations = operationsByShard(overview.state());
    ArrayNode shards = json.putArray("shards");
    overview.shards().forEach(shard -> shards.add(shard(shard, operations)));
    return json;
  }

  private static ObjectNode cluster(Overview overview, Runbook runbook) {
    String id = overview.state().clusterId().toString();
    ObjectNode json = Json.object().put("id", id);
    switch (runbook.deployment()) {
      case Deployment.Kubernetes(String namespace, String name) ->
          json.put("name", name).put("platform", "kubernetes").put("namespace", namespace);
      case Deployment.Local _ -> json.put("name", "local").put("platform", "local");
      case Deployment.Servers _ ->
          json.put("name", id.substring(0, ID_CHARS)).put("platform", "servers");
    }
    json.putObject("kv")
        .put("before", runbook.beforeKvArguments())
        .put("after", runbook.afterKvArguments());
    json.put("level", overview.state().level());
    overview.state().leaderZones().forEach(json.putArray("leaderZones")::add);
    return json.put("coordinatorHeard", overview.observed().isPresent());
  }

  private static void putWarnings(ObjectNode json, Warnings warnings) {
    List<Warning> all = warnings.all();
    Optional<Warning> worst =
        all.stream().filter(each -> each.severity() != Warning.Severity.INFO).findFirst();
    json.putObject("health")
        .put("severity", worst.map(each -> Labels.word(each.severity())).orElse("ok"))
        .put("text", worst.map(Warning::text).orElseGet(warnings::allIsWell));
    ArrayNode list = json.putArray("warnings");
    for (Warning warning : all) {
      ObjectNode one =
          list.addObject()
              .put("name", warning.name())
              .put("severity", Labels.word(warning.severity()))
              .put("text", warning.text());
      warning.shards().stream().map(Labels::id).forEach(one.putArray("shards")::add);
      warning.nodes().stream().map(Labels::id).forEach(one.putArray("nodes")::add);
      one.put("next", warning.next().text());
      warning.next().command().ifPresent(command -> one.put("command", command));
    }
  }

  private static Map<Long, Long> operationsByShard(ClusterState state) {
    Map<Long, Long> byShard = new HashMap<>();
    for (Operation operation : state.operations()) {
      List<Long> shards =
          switch (operation) {
            case Operation.Move move -> List.of(move.shard());
            case Operation.Merge merge -> List.of(merge.receiver(), merge.donor());
            case Operation.Reshard _ -> List.of();
          };
      shards.forEach(shard -> byShard.put(shard, operation.id()));
    }
    return byShard;
  }

  private static ObjectNode shard(OverviewShard shard, Map<Long, Long> operations) {
    ShardDescriptor descriptor = shard.descriptor();
    ObjectNode json =
        Json.object()
            .put("id", Labels.id(shard.id()))
            .put("keyspace", descriptor.keyspace())
            .put("hashFrom", descriptor.range().from())
            .put("hashTo", descriptor.range().to())
            .put(
                "mode",
                Labels.word(shard.isLeaderless() ? KeyspaceMode.LEADERLESS : KeyspaceMode.RAFT))
            .put("phase", Labels.word(descriptor.phase()))
            .put("change", Labels.change(descriptor.change()))
            .put("health", Labels.word(shard.health()))
            .put("spareVoters", shard.spareVoters());
    shard.leader().ifPresent(leader -> json.put("leader", Labels.id(leader.node())));
    shard.leader().ifPresent(leader -> json.put("term", leader.term()));
    shard.replicas().stream()
        .flatMap(replica -> replica.bytes().stream())
        .max(Long::compare)
        .ifPresent(bytes -> json.put("bytes", bytes));
    Optional.ofNullable(operations.get(shard.id()))
        .ifPresent(id -> json.put("operation", Labels.id(id)));
    shard.sweepAgeMillis().ifPresent(age -> json.put("sweepAgeMillis", age));
    ArrayNode replicas = json.putArray("replicas");
    shard.replicas().forEach(replica -> replicas.add(replica(replica)));
    return json;
  }

  private static ObjectNode replica(OverviewShard.Replica replica) {
    ObjectNode json =
        Json.object()
            .put("node", Labels.id(replica.node()))
            .put("role", Labels.word(replica.role()))
            .put("state", state(replica));
    replica.lag().ifPresent(lag -> json.put("lag", lag));
    replica.bytes().ifPresent(bytes -> json.put("bytes", bytes));
    replica.sweepAgeMillis().ifPresent(age -> json.put("sweepAgeMillis", age));
    return json;
  }

  private static String state(OverviewShard.Replica replica) {
    if (replica.isSilent()) {
      return "silent";
    }
    if (replica.isSuspect()) {
      return "suspect";
    }
    return replica.isLagging() || replica.isSick() ? "lagging" : Labels.word(replica.role());
  }
}
