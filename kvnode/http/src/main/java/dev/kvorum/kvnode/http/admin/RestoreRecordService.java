package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.RestoreInfo;
import dev.kvorum.client.admin.RestoreList;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.RestoreCheck;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.RestoreRecord;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import dev.kvorum.kvnode.meta.RestoreRun;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;

/** Shows the records of restores, and takes the reports of their runs, on any node. */
record RestoreRecordService(ClusterControl cluster) {

  void bind(AdminRouter router) {
    router.on(AdminRoutes.RESTORES, _ -> list());
    router.on(AdminRoutes.START_RUN, call -> start(call.request(), call.audit()));
    router.on(AdminRoutes.REPORT_PROGRESS, this::progress);
    router.on(
        AdminRoutes.REPORT_FAILURE,
        call -> report(RestoreBody.failure(call.request(), cluster.checkedMillis())));
  }

  private Answer<RestoreList> list() {
    List<RestoreRecord> records =
        ClusterService.requireMember(cluster.state()).restores().records();
    return Answer.ok(new RestoreList(records.stream().map(RestoreRecordService::info).toList()));
  }

  private Answer<RestoreInfo> start(ServerRequest request, AuditEntry audit) {
    RestoreRecordCommand.Start start = RestoreBody.start(request, cluster.checkedMillis());
    audit.add(start.run().name() + " " + start.run().backup());
    AdminRequestOutcome outcome =
        cluster
            .dateConflict()
            .or(() -> RestoreCheck.clockBehind(start.backupAtMillis(), start.atMillis()))
            .<AdminRequestOutcome>map(AdminRequestOutcome.Refused::new)
            .orElseGet(() -> cluster.restores().start(start));
    return answer(outcome, start.run());
  }

  private Answer<RestoreInfo> progress(AdminCall call) {
    call.audit().markUnchanged();
    return report(RestoreBody.progress(call.request(), cluster.checkedMillis()));
  }

  private Answer<RestoreInfo> report(RestoreRecordCommand report) {
    return answer(cluster.restores().report(report), report.run());
  }

  private static Answer<RestoreInfo> answer(AdminRequestOutcome outcome, RestoreRun run) {
    return AdminRequestResponses.of(
        outcome,
        now -> info(now.restores().recordOf(run).orElseThrow()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private static RestoreInfo info(RestoreRecord record) {
    boolean hasFailed = !record.isCompleted() && !record.failure().isEmpty();
    String unfinished = hasFailed ? "failed" : "running";
    return new RestoreInfo(
        record.run().name(),
        record.run().backup(),
        record.isCompleted() ? "completed" : unfinished,
        record.backupAtMillis(),
        record.startedAtMillis(),
        record.updatedAtMillis(),
        Optional.of(record.failure()).filter(_ -> hasFailed),
        record.keyspaces().stream().map(RestoreRecordService::progressOf).toList());
  }

  private static RestoreInfo.KeyspaceProgress progressOf(RestoreRecord.Part part) {
    String unfinished = part.isLoading() ? "loading" : "pending";
    return new RestoreInfo.KeyspaceProgress(
        part.name(),
        part.restored() ? "restored" : unfinished,
        part.rows(),
        part.rowsLoaded(),
        part.restored() || part.isLoading() ? Optional.of(Labels.id(part.id())) : Optional.empty());
  }
}
