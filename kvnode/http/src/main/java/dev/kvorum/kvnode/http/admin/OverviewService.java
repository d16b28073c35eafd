package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.CallerInfo;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.client.admin.StandbyList;
import dev.kvorum.kvnode.access.AccessMode;
import dev.kvorum.kvnode.access.Principal;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.Gzip;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.console.ConsoleFiles;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.overview.OverviewRounds;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.status.StandbyStatus;
import dev.kvorum.kvnode.shard.route.NodeControl;
import io.helidon.http.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All that the console shows, in one answer, and the rights of its user. It needs no majority. */
final class OverviewService {

  private final ClusterControl cluster;
  private final AccessMode access;
  private final OverviewRounds rounds;

  OverviewService(
      NodeControl node,
      ClusterControl cluster,
      HttpOptions options,
      Metrics metrics,
      NodeUsage usage) {
    this.cluster = cluster;
    access = options.security().access();
    rounds = new OverviewRounds(node, cluster, options, metrics, usage, this::addMembers);
  }

  void bind(AdminRouter router) {
    router.on(AdminRoutes.OVERVIEW, call -> new Answer<>(overview(call)));
    router.on(AdminRoutes.ME, call -> Answer.ok(me(call.caller())));
  }

  OverviewRounds rounds() {
    return rounds;
  }

  private HttpResponse overview(AdminCall call) {
    ClusterService.requireMember(cluster.state());
    byte[] json = rounds.answer(call.query().text("since").orElse(""));
    var headers = List.of(Json.CONTENT_TYPE, CacheControl.NO_CACHE, Gzip.VARY);
    return Gzip.isAccepted(call.request())
        ? new HttpResponse.Whole(Status.OK_200, headers, Gzip.compress(json)).with(Gzip.ENCODING)
        : new HttpResponse.Whole(Status.OK_200, headers, json);
  }

  private void addMembers(
      ObjectNode json,
      ClusterState state,
      Optional<ObservedCluster> observed,
      Map<String, Long> bytesByKeyspace) {
    ArrayNode keyspaces = json.putArray("keyspaces");
    for (Keyspace keyspace : state.keyspaces()) {
      Optional<Long> bytes = Optional.ofNullable(bytesByKeyspace.get(keyspace.name()));
      keyspaces.add(AdminJson.write(KeyspaceJson.of(keyspace, state, bytes)));
    }
    json.setAll(AdminJson.write(new StandbyList(StandbyStatus.all(state, cluster.nowMillis()))));
    json.set("operations", AdminJson.write(OperationJson.all(state, observed)));
    if (state.level() < FeatureLevel.NEWEST) {
      json.set("upgrade", AdminJson.write(UpgradeJson.of(state, cluster.levels())));
    }

    ComparisonInfo suspects =
        ComparisonJson.withShards(
            cluster.comparisons().summary(state), shard -> !shard.suspects().isEmpty(), false);
    json.set("comparison", AdminJson.write(suspects));
    json.put("build", ConsoleFiles.bundled().build());
  }

  private CallerInfo me(Caller caller) {
    Principal rights = caller.effectiveRights();
    return new CallerInfo(
        caller.name(),
        Labels.word(access),
        rights.admin().text(),
        UserJson.grants(rights.grants()));
  }
}
