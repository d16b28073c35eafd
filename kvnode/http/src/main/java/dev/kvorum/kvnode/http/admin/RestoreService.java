package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.OutcomeResponses;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceValidation;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RestoreRun;
import dev.kvorum.kvnode.shard.machine.BackupRow;
import dev.kvorum.kvnode.shard.machine.Outcome;
import dev.kvorum.kvnode.shard.machine.StoredValue;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a keyspace from the rows of a backup for {@code kv backup restore}, on any node.
 *
 * <pre>{@code
 * curl -X POST -d '{"name":"orders","atMillis":1798250000000,"highestVersion":17,"settings":{"shards":4}}' \
 *   http://127.0.0.1:9081/admin/restores
 * curl -X POST --data-binary @rows http://127.0.0.1:9081/admin/restores/7/rows
 * curl -X POST http://127.0.0.1:9081/admin/restores/7/finish
 * curl -X DELETE http://127.0.0.1:9081/admin/restores/7
 * }</pre>
 */
final class RestoreService {

  private static final String ROOT = "/admin/restores";
  private static final Pattern ONE = Pattern.compile(ROOT + "/(\\d{1,18})(|/rows|/finish)");

  /** For a page, or one row with the largest key and value. */
  private static final int ROWS_BYTES_MAX = RowPage.BYTES_MAX + (8 << 10);

  /** Requests with rows at once; each has a thread for every shard that it writes to. */
  private static final int LOADS_MAX = 8;

  /** The heap has a body, its rows as objects, and their commands. */
  private static final int BODY_COPIES = 6;

  private final ClusterControl cluster;
  private final RestoreRecordService records;
  private final HttpLimits limits;
  private final ValueMemory bodies;
  private final Semaphore loads = new Semaphore(LOADS_MAX);

  RestoreService(ClusterControl cluster, HttpLimits limits, RequestMemory memory) {
    this.cluster = cluster;
    records = new RestoreRecordService(cluster);
    this.limits = limits;
    bodies = memory.stage(memory.account().guaranteedBytes() / BODY_COPIES, BODY_COPIES);
  }

  /** Empty for any other path. */
  Optional<HttpResponse> answer(String path, ServerRequest request, AuditEntry audit) {
    Matcher one = ONE.matcher(path);
    if (one.matches()) {
      return Optional.of(answerForKeyspace(one.group(1), one.group(2), request, audit));
    }
    Map<String, Supplier<HttpResponse>> byMethod =
        switch (path) {
          case ROOT -> Map.of("GET", records::list, "POST", () -> begin(request, audit));
          case ROOT + "/check" -> Map.of("POST", () -> check(request, audit));
          case ROOT + "/start" -> Map.of("POST", () -> records.start(request, audit));
          case ROOT + "/progress" -> Map.of("POST", () -> records.progress(request, audit));
          case ROOT + "/failure" -> Map.of("POST", () -> records.failure(request));
          default -> Map.of();
        };
    if (byMethod.isEmpty()) {
      return Optional.empty();
    }
    QueryParameters.of(request.prologue(), Set.of());
    return Optional.of(AllowedMethods.by(request, byMethod));
  }

  private HttpResponse answerForKeyspace(
      String id, String step, ServerRequest request, AuditEntry audit) {
    QueryParameters parameters =
        QueryParameters.of(request.prologue(), step.equals("/finish") ? Set.of("run") : Set.of());
    return switch (step) {
      case "/rows" ->
          AllowedMethods.only("POST", request, () -> load(keyspace(id), request, audit));
      case "/finish" ->
          AllowedMethods.only("POST", request, () -> finish(keyspace(id), parameters.text("run")));
      default -> AllowedMethods.only("DELETE", request, () -> cancel(keyspace(id)));
    };
  }

  /** By the id, a client tells this success from the 200 of a proxy or another server. */
  private HttpResponse check(ServerRequest request, AuditEntry audit) {
    audit.markUnchanged();
    return AdminRequestResponses.of(
        cluster.restores().check(RestoreBody.plans(request, state())),
        now -> Json.object().put("id", now.clusterId().toString()),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private HttpResponse begin(ServerRequest request, AuditEntry audit) {
    JsonNode json = RestoreBody.ofPlan(request);
    RestoreRequests.Plan plan = RestoreBody.plan(json, state());
    audit.add(json.toString());
    KeyspaceRequests.Made begun = cluster.restores().begin(plan);
    return KeyspaceService.answer(begun.outcome(), Long.toString(begun.keyspace()));
  }

  /** Only its own run knows that the keyspace of a recorded restore has all rows. */
  private HttpResponse finish(Keyspace keyspace, Optional<String> run) {
    Optional<String> own =
        state().restores().guard(keyspace.id()).stream()
            .flatMap(guard -> guard.conditions().run().stream())
            .map(RestoreRun::id)
            .findFirst();
    if (keyspace.takesRows() && !own.equals(run)) {
      return Problems.answer(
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

  private HttpResponse cancel(Keyspace keyspace) {
    return AdminRequestResponses.of(
        cluster.restores().cancel(keyspace.id()),
        _ -> Json.object().put("id", Labels.id(keyspace.id())),
        ProblemType.KEYSPACE_NOT_FOUND);
  }

  private HttpResponse load(Keyspace keyspace, ServerRequest request, AuditEntry audit) {
    audit.markUnchanged();
    Optional<RequestRefusal> refusal = KeyspaceValidation.restoring(state(), keyspace.id());
    if (refusal.isPresent()) {
      return Problems.answer(
          AdminRequestResponses.problem(refusal.get(), ProblemType.KEYSPACE_NOT_FOUND));
    }
    if (!loads.tryAcquire()) {
      return OutcomeResponses.of(new Outcome.Busy());
    }
    try (var body =
        BodyReader.readValue(
            request,
            ROWS_BYTES_MAX,
            bodies,
            System.nanoTime() + limits.timeouts().request().toNanos())) {
      return cluster
          .backups()
          .load(keyspace, rows(body.value(), keyspace))
          .<HttpResponse>map(OutcomeResponses::of)
          .orElseGet(() -> HttpResponse.empty(Status.NO_CONTENT_204, CacheControl.NO_CACHE));
    } finally {
      loads.release();
    }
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
    return ClusterService.member(cluster.state());
  }
}
