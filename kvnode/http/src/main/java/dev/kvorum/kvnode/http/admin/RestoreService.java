package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.KeyspaceInfo;
import dev.kvorum.client.admin.ResourceId;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreRun;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes a keyspace from the rows of a backup for {@code kv backup restore}, on any node. */
final class RestoreService {

  private static final HeaderName PROGRESS = HeaderNames.create(RowPage.PROGRESS_HEADER);
  private static final Pattern PROGRESS_FORM = Pattern.compile("(\\d{1,17})/(\\d{1,17})");

  /** For a page, or one row with the largest key and value. */
  private static final int ROWS_BYTES_MAX = RowPage.BYTES_MAX + (8 << 10);

  /** Requests with rows at once; each has a thread for every shard that it writes to. */
  private static final int LOADS_MAX = 8;

  /** The heap has a body, its rows as objects, and their commands. */
  private static final int BODY_COPIES = 6;

  private final ClusterControl cluster;

  private final HttpLimits limits;
  private final ValueMemory bodies;
  private final Semaphore loads = new Semaphore(LOADS_MAX);

  RestoreService(ClusterControl cluster, HttpLimits limits, RequestMemory memory) {
    this.cluster = cluster;

    this.limits = limits;
    bodies = memory.phase(memory.account().guaranteedBytes() / BODY_COPIES, BODY_COPIES);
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

  static Answer<ResourceId> withId(AdminRequestOutcome outcome, Keyspace keyspace) {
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
    if (!loads.tryAcquire()) {
      return Answer.refused(new Outcome.Busy(Limit.RESTORE_BODIES));
    }
    try (var body =
        BodyReader.readValue(
            request,
            ROWS_BYTES_MAX,
            bodies,
            System.nanoTime() + limits.timeouts().request().toNanos())) {
      return cluster
          .backups()
          .load(keyspace, rows(body.value(), keyspace), progress(request))
          .<Answer<Void>>map(Answer::refused)
          .orElseGet(Answer::noContent);
    } finally {
      loads.release();
    }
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

  private List<BackupRow> rows(byte[] body, Keyspace keyspace) {
    List<BackupRow> rows;
    try {
      rows = RowPage.decodeRows(body);
    } catch (IllegalArgumentException e) {
      throw JsonRequestBody.bad(
          "The body has no rows as 'kv backup restore' sends them: " + e.getMessage() + ".");
    }
    if (!rows.stream().allMatch(row -> isValid(row, keyspace))) {
      throw JsonRequestBody.bad(
          "A row has an empty or too long key, a too large value, an end before 1970 or in a leaderless keyspace, or a version that the backup doesn't have.");
    }
    return rows;
  }

  private boolean isValid(BackupRow row, Keyspace keyspace) {
    return row.key().length > 0
        && row.key().length <= limits.keyBytesMax()
        && row.value().length <= limits.valueBytesMax()
        && row.version() > 0
        && (keyspace.isLeaderless()
            ? row.expiresAtMillis() == StoredValue.NEVER
            : row.version() <= keyspace.settings().versionsAbove() && row.expiresAtMillis() >= 0);
  }

  private ClusterState state() {
    return ClusterService.requireMember(cluster.state());
  }
}
