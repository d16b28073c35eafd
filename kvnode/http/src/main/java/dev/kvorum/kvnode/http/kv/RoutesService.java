package dev.kvorum.kvnode.http.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.http.auth.Caller;
import dev.kvorum.kvnode.http.auth.Gate;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.route.NodeControl;
import io.helidon.http.HttpPrologue;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells any user of a keyspace its shards, their leaders, and which node has answered. It has the
 * keyspace's path, so a proxy that forwards only that one doesn't send the token elsewhere.
 *
 * <pre>{@code
 * curl 'http://127.0.0.1:8081/kv/default?routes=true'
 * {"cluster":"0f6f5c2e-…","node":"7","mode":"raft","defaultTtlMs":0}
 * {"shard":1,"hashFrom":0,"hashTo":4294967296,"leader":"7","term":5}
 * }</pre>
 *
 * @param keys gets all other requests
 */
public record RoutesService(NodeControl node, HttpLimits limits, Gate.Guarded keys)
    implements Gate.Guarded {
  static final String PARAMETER = "routes";
  private static final Set<String> PARAMETERS = Set.of(PARAMETER, "format", "timeout");

  @Override
  public HttpResponse answer(ServerRequest request, Caller caller) {
    HttpPrologue prologue = request.prologue();
    if (mayAskForRoutes(prologue)
        && KvPath.parse(prologue) instanceof KvPath.Keyspace(String keyspace)) {
      caller.requireSomeRight(keyspace);
      if (QueryParameters.of(prologue, ScanParameters.KNOWN).flag(PARAMETER)) {
        return routes(keyspace, QueryParameters.of(prologue, PARAMETERS));
      }
    }
    return keys.answer(request, caller);
  }

  /** Without parsing the query, which may be malformed. */
  static boolean isNamedIn(HttpPrologue prologue) {
    String query = prologue.hasQuery() ? prologue.query().rawValue() : "";
    return query.startsWith(PARAMETER) || query.contains("&" + PARAMETER);
  }

  private static boolean mayAskForRoutes(HttpPrologue prologue) {
    return isNamedIn(prologue)
        && List.of("GET", "HEAD").contains(prologue.method().text())
        && !KvPath.hasKey64(prologue);
  }

  private HttpResponse routes(String keyspace, QueryParameters parameters) {
    LineFormat format = LineFormat.of(parameters);
    var _ = RequestOptions.timeout(parameters, limits); // only checked: no other node is asked
    NodeControl.Routes routes = node.routes(keyspace);
    // Otherwise a client that reaches all pods would send calls to one that starts or stops.
    if (routes.phase() != NodeControl.Phase.READY) {
      return Problems.answer(ProblemType.NOT_READY, "This node starts or stops: ask another one.");
    }
    if (routes.shards().isEmpty()) {
      return OutcomeResponses.of(new Outcome.NoSuchKeyspace());
    }
    ArrayNode rows = rows(routes);
    return switch (format) {
      case JSON -> Json.answer(Status.OK_200, Json.object().set("rows", rows));
      case NDJSON ->
          new HttpResponse.Whole(
              Status.OK_200,
              List.of(format.contentType(), CacheControl.NO_CACHE),
              rows.valueStream()
                  .map(JsonNode::toString)
                  .collect(Collectors.joining("\n", "", "\n"))
                  .getBytes(StandardCharsets.UTF_8));
    };
  }

  private static ArrayNode rows(NodeControl.Routes routes) {
    ArrayNode rows = Json.array();
    rows.addObject()
        .put("cluster", routes.clusterId())
        .put("node", Long.toUnsignedString(routes.nodeId()))
        .put("mode", routes.isLeaderless() ? "leaderless" : "raft")
        .put("defaultTtlMs", routes.defaultTtlMillis());
    for (NodeControl.ShardRoute shard : routes.shards()) {
      ObjectNode row =
          rows.addObject()
              .put("shard", shard.id())
              .put("hashFrom", shard.hashFrom())
              .put("hashTo", shard.hashTo());
      shard.leaderNode().ifPresent(leader -> row.put("leader", Long.toUnsignedString(leader)));
      shard.term().ifPresent(term -> row.put("term", term));
    }
    return rows;
  }
}
