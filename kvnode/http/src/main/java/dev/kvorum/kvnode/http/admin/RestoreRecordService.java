package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.RestoreCheck;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.RestoreRecord;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import dev.kvorum.kvnode.meta.RestoreRun;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;

/**
 * Shows the records of restores, and takes the reports of their runs, on any node.
 *
 * <pre>{@code
 * curl http://127.0.0.1:9081/admin/restores
 * }</pre>
 */
record RestoreRecordService(ClusterControl cluster) {

  HttpResponse list() {
    ArrayNode all = Json.array();
    ClusterService.member(cluster.state())
        .restores()
        .records()
        .forEach(each -> all.add(json(each)));
    return Json.answer(Status.OK_200, Json.object().set("restores", all));
  }

  HttpResponse start(ServerRequest request, AuditEntry audit) {
    RestoreRecordCommand.Start start = RestoreBody.start(request, cluster.nowMillis());
    audit.add(start.run().name() + " " + start.run().backup());
    AdminRequestOutcome outcome =
        RestoreCheck.clockBehind(start.backupAtMillis(), start.atMillis())
            .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
            .orElseGet(() -> cluster.restores().start(start));
    return answer(outcome, start.run());
  }

  HttpResponse progress(ServerRequest request, AuditEntry audit) {
    audit.markUnchanged();
    return report(RestoreBody.progress(request, cluster.nowMillis()));
  }

  HttpResponse failure(ServerRequest request) {
    return report(RestoreBody.failure(request, cluster.nowMillis()));
  }

  private HttpResponse report(RestoreRecordCommand report) {
    return answer(cluster.restores().report(report), report.run());
  }

  private static HttpResponse answer(AdminRequestOutcome outcome, RestoreRun run) {
    return AdminRequestResponses.of(
        outcome,
        now -> json(now.restores().recordOf(run).orElseThrow()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private static ObjectNode json(RestoreRecord record) {
    boolean hasFailed = !record.isCompleted() && !record.failure().isEmpty();
    String unfinished = hasFailed ? "failed" : "running";
    ObjectNode json =
        Json.object()
            .put("name", record.run().name())
            .put("backup", record.run().backup())
            .put("phase", record.isCompleted() ? "completed" : unfinished)
            .put("startedAtMillis", record.startedAtMillis())
            .put("updatedAtMillis", record.updatedAtMillis());
    if (hasFailed) {
      json.put("failure", record.failure());
    }
    ArrayNode keyspaces = json.putArray("keyspaces");
    record.keyspaces().forEach(part -> keyspaces.add(json(part)));
    return json;
  }

  private static ObjectNode json(RestoreRecord.Part part) {
    String unfinished = part.isLoading() ? "loading" : "pending";
    ObjectNode json =
        Json.object()
            .put("name", part.name())
            .put("phase", part.restored() ? "restored" : unfinished)
            .put("rows", part.rows())
            .put("rowsLoaded", part.rowsLoaded());
    return part.restored() || part.isLoading() ? json.put("id", Labels.id(part.id())) : json;
  }
}
