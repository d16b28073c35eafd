package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreRun;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes a keyspace from the rows of a backup for {@code kv backup restore}, on any node. */
final class RestoreService {

  private static final HeaderName PROGRESS = HeaderNames.create(RowPage.PROGRESS_HEADER);
  private static final Pattern PROGRESS_FORM = Pattern.compile("(\\d{1,17})/(\\d{1,17})");

  private final ClusterControl cluster;
  private final RowBodies bodies;

  RestoreService(ClusterControl cluster, RowBodies bodies) {
    this.cluster = cluster;
    this.bodies = bodies;
  }

  void bind(AdminRouter router) {
    router.on(AdminRoutes.CHECK_RESTORE, call -> check(call.request(), call.audit()));
    router.on(AdminRoutes.BEGIN_RESTORE, call -> begin(call.request(), call.audit()));
    router.on(
        AdminRoutes.LOAD_ROWS, call -> load(keyspace(call.name()), call.request(), call.audit()));
    router.on(
        AdminRoutes.FINISH_RESTORE,
        call -> finish(keyspace(call.name()), call.query().text("run")));
    router.on(AdminRoutes.RENEW_RESTORE, call -> renew(keyspace(call.name()), call.audit()));
    router.on(AdminRoutes.CANCEL_RESTORE, call -> cancel(keyspace(call.name())));
  }

  /** By the id, a client tells this success from the 200 of a proxy or another server. */
  private Answer<ResourceId> check(ServerRequest request, AuditEntry audit) {
    audit.markUnchanged();
    return AdminRequestResponses.of(
        cluster.restores().check(RestoreBody.plans(request, state())),
        now -> new ResourceId(now.clusterId().toString()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private Answer<KeyspaceInfo> begin(ServerRequest request, AuditEntry audit) {
    JsonNode json = RestoreBody.ofPlan(request);
    RestoreRequests.Plan plan = RestoreBody.plan(json, state());
    audit.add(json.toString());
    KeyspaceRequests.Made begun = cluster.restores().begin(plan);
    return KeyspaceService.answer(begun.outcome(), Long.toString(begun.keyspace()));
  }

  /** Only its own run knows that the keyspace of a recorded restore has all rows. */
  private Answer<KeyspaceInfo> finish(Keyspace keyspace, Optional<String> run) {
    Optional<String> own =
        state().restores().guard(keyspace.id()).stream()
            .flatMap(guard -> guard.conditions().run().stream())
            .map(RestoreRun::id)
            .findFirst();
    if (keyspace.takesRows() && !own.equals(run)) {
      return Answer.problem(
          ProblemType.CHANGE_REFUSED,
          "Only the run that has loaded keyspace %s can open it: restore again."
              .formatted(keyspace.name()));
    }
    return KeyspaceService.answer(
        cluster.restores().finish(keyspace), Long.toString(keyspace.id()));
  }

  private Keyspace keyspace(String id) {
    cluster.awaitKeyspace(Long.parseLong(id));
    return KeyspaceService.known(state(), id);
  }

  private Answer<ResourceId> renew(Keyspace keyspace, AuditEntry audit) {
    audit.markUnchanged();
    return withId(cluster.restores().renew(keyspace.id()), keyspace);
  }

  private Answer<ResourceId> cancel(Keyspace keyspace) {
    return withId(cluster.restores().cancel(keyspace.id()), keyspace);
  }

  private static Answer<ResourceId> withId(AdminRequestOutcome outcome, Keyspace keyspace) {
    return AdminRequestResponses.of(
        outcome, _ -> new ResourceId(Labels.id(keyspace.id())), ProblemType.KEYSPACE_NOT_FOUND);
  }

  private Answer<Void> load(Keyspace keyspace, ServerRequest request, AuditEntry audit) {
    audit.markUnchanged();
    Optional<RequestRefusal> refusal = KeyspaceValidation.restoring(state(), keyspace.id());
    if (refusal.isPresent()) {
      return Answer.problem(
          AdminRequestResponses.problem(refusal.get(), ProblemType.KEYSPACE_NOT_FOUND));
    }
    return bodies.read(
        request,
        rows ->
            cluster
                .backups()
                .load(keyspace, checked(rows, keyspace), progress(request))
                .<Answer<Void>>map(Answer::refused)
                .orElseGet(Answer::noContent));
  }

  private static Optional<ByteProgress> progress(ServerRequest request) {
    return request.headers().first(PROGRESS).map(RestoreService::progress);
  }

  private static ByteProgress progress(String header) {
    Matcher figures = PROGRESS_FORM.matcher(header);
    if (!figures.matches()) {
      throw JsonRequestBody.bad(
          RowPage.PROGRESS_HEADER + " takes the bytes that are done and all bytes, as 5/20.");
    }
    return new ByteProgress(Long.parseLong(figures.group(1)), Long.parseLong(figures.group(2)));
  }

  private List<BackupRow> checked(List<BackupRow> rows, Keyspace keyspace) {
    if (!rows.stream().allMatch(row -> isValid(row, keyspace))) {
      throw JsonRequestBody.bad(
          "A row has an empty or too long key, a too large value, an end before 1970 or in a leaderless keyspace, or a version that the backup doesn't have.");
    }
    return rows;
  }

  private boolean isValid(BackupRow row, Keyspace keyspace) {
    return bodies.fits(row)
        && row.version() > 0
        && (keyspace.isLeaderless()
            ? row.expiresAtMillis() == StoredValue.NEVER
            : row.version() <= keyspace.settings().versionsAbove() && row.expiresAtMillis() >= 0);
  }

  private ClusterState state() {
    return ClusterService.requireMember(cluster.state());
  }
}
