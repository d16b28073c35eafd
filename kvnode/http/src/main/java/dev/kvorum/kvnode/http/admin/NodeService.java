package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.LeaderTransfer;
import dev.kvorum.client.admin.StopPermit;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.shard.route.NodeControl;
import dev.kvorum.kvnode.shard.route.NodeControl.SafeToStop;
import dev.kvorum.kvnode.shard.route.NodeControl.Transfer;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;

/** The status of this node, its stop permit, and transfers of its leaderships. */
record NodeService(NodeControl node, ClusterControl cluster, HttpOptions options) {
  void bind(AdminRouter router) {
    router.on(AdminRoutes.STATUS, _ -> Answer.ok(StatusJson.of(node.status(), options)));
    router.on(AdminRoutes.SAFE_TO_STOP, _ -> isSafeToStop());
    router.on(AdminRoutes.PERMIT_OWN_STOP, _ -> permit());
    router.on(AdminRoutes.TRANSFER_LEADER, this::transfer);
  }

  private Answer<LeaderTransfer> transfer(AdminCall call) {
    long id = id("the shard in the path", call.name(), ProblemType.PATH_NOT_FOUND);
    return switch (node.transferLeadership(id, toNode(call.request()))) {
      case Transfer.Begun(long toNode) ->
          Answer.of(Status.ACCEPTED_202, new LeaderTransfer(Labels.id(id), Labels.id(toNode)));
      case Transfer.Refused(String why) -> Answer.problem(ProblemType.TRANSFER_REFUSED, why);
    };
  }

  private static Optional<Long> toNode(ServerRequest request) {
    byte[] body = BodyReader.read(request, HttpLimits.ADMIN_BODY_BYTES_MAX);
    if (body.length == 0) {
      return Optional.empty();
    }
    JsonNode json = Json.parse(body);
    json.fieldNames()
        .forEachRemaining(
            name -> {
              if (!name.equals("node")) {
                throw JsonRequestBody.bad(
                    "'"
                        + QueryParameters.quoted(name)
                        + "' is not known here; the body may have the member 'node'.");
              }
            });
    JsonNode toNode = json.path("node");
    if (!json.isObject() || !(toNode.isTextual() || toNode.isMissingNode())) {
      throw JsonRequestBody.bad(
          "The body is empty, or an object such as {\"node\":\"7\"} with the node's id as a"
              + " string.");
    }
    return toNode.isMissingNode()
        ? Optional.empty()
        : Optional.of(id("node", toNode.textValue(), ProblemType.BAD_BODY));
  }

  /** Reports whether it is safe and changes nothing. */
  private Answer<StopPermit> isSafeToStop() {
    SafeToStop judged = node.safeToStop();
    return judged.safe()
        ? Answer.ok(new StopPermit(true, List.of(), Optional.empty()))
        : AdminRequestResponses.unsafe(judged.reasons());
  }

  /** Grants a permit if it is safe: until it expires, no other node gets one. */
  private Answer<StopPermit> permit() {
    return cluster.state().isEmpty()
        ? isSafeToStop()
        : AdminRequestResponses.ofStop(cluster.permits().request(node.status().nodeId()));
  }

  private static long id(String what, String text, ProblemType blame) {
    try {
      if (text.matches("\\d{1,20}")) {
        return Long.parseUnsignedLong(text);
      }
    } catch (NumberFormatException e) {
      // above 2^64 - 1: refused below
    }
    throw Problem.of(
            blame,
            what
                + " is an id, a decimal number below 2^64, and not '"
                + QueryParameters.quoted(text)
                + "'.")
        .asException();
  }
}
