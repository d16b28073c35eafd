package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.RestoreConditions;
import dev.kvorum.kvnode.meta.RestoreRecord;
import dev.kvorum.kvnode.meta.RestoreRecordCommand;
import dev.kvorum.kvnode.meta.RestoreRun;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import io.helidon.webserver.http.ServerRequest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads the JSON bodies of the requests of a restore. */
final class RestoreBody {

  /** For the settings of as many keyspaces as a cluster may have. */
  private static final int LIST_BYTES_MAX = 64 << 10;

  private static final String PLAN =
      "The body is an object such as {\"name\":\"orders\",\"replace\":false,\"atMillis\":1798250000000,"
          + "\"highestVersion\":17,\"settings\":{\"shards\":4}}.";
  private static final String PLANS =
      "The body is an object whose member keyspaces lists bodies of POST /admin/restores.";
  private static final String CONDITIONS =
      "conditions is an object that may have cluster, run and replaces, which needs cluster. It excludes replace.";
  private static final String RUN =
      "run is an object such as {\"name\":\"drill\",\"backup\":\"20261226T020000Z-5f0c\",\"id\":\"9be1d47c\"}.";
  private static final String START =
      "The body is an object such as {\"run\":{…},\"atMillis\":1798250000000,\"keyspaces\":[{\"name\":\"orders\",\"rows\":17}]}.";
  private static final String PROGRESS =
      "The body is an object such as {\"run\":{…},\"keyspace\":\"7\",\"rowsLoaded\":17}.";
  private static final String FAILURE =
      "The body is an object such as {\"run\":{…},\"failure\":\"a part is missing\"}.";

  private static final String ID = "\\d{1,18}";
  private static final String WORD = "[A-Za-z0-9-]{1,64}";
  private static final String CLUSTER = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

  private RestoreBody() {}

  static JsonNode ofPlan(ServerRequest request) {
    return JsonRequestBody.read(request, AdminBodies.RestoreTarget.class, PLAN);
  }

  static List<RestoreRequests.Plan> plans(ServerRequest request, ClusterState state) {
    return keyspaces(readList(request, AdminBodies.RestoreTargets.class, PLANS), PLANS)
        .map(
            each -> plan(JsonRequestBody.check(each, AdminBodies.RestoreTarget.class, PLAN), state))
        .toList();
  }

  static RestoreRequests.Plan plan(JsonNode json, ClusterState state) {
    String name = keyspaceName(json);
    if (json.has("replace") && !json.path("replace").isBoolean()) {
      throw JsonRequestBody.bad(PLAN);
    }
    boolean replaces = json.path("replace").asBoolean();
    if (replaces && json.has("conditions")) {
      throw JsonRequestBody.bad(CONDITIONS);
    }
    var backup =
        new RestoreRequests.Source(
            number(json, "atMillis", PLAN),
            number(json, "highestVersion", PLAN, Long.MAX_VALUE),
            KeyspaceBody.flag(json, "live").orElse(false));
    KeyspaceRequests.Plan keyspace =
        KeyspaceService.plan(state, KeyspaceBody.ofMember(json.path("settings")));
    if (keyspace.mode() != KeyspaceMode.RAFT
        && (keyspace.defaultTtlMillis() > 0
            || keyspace.historyMillis() > 0
            || keyspace.historyKeeps() != HistoryKeeps.KEYS)) {
      throw JsonRequestBody.bad("A leaderless keyspace has no defaultTtl and no history.");
    }
    return new RestoreRequests.Plan(
        name, keyspace, backup, replaces, member(json, "conditions").map(RestoreBody::conditions));
  }

  private static RestoreConditions conditions(JsonNode json) {
    JsonRequestBody.check(json, AdminBodies.Conditions.class, CONDITIONS);
    if (json.has("replaces") && !json.has("cluster")) {
      throw JsonRequestBody.bad(CONDITIONS);
    }
    return new RestoreConditions(
        cluster(json),
        member(json, "replaces").stream().map(id -> id(id, "replaces")).toList(),
        member(json, "run").stream().map(RestoreBody::run).toList());
  }

  static RestoreRecordCommand.Start start(ServerRequest request, long nowMillis) {
    JsonNode json = readList(request, AdminBodies.RunStart.class, START);
    return new RestoreRecordCommand.Start(
        run(json.path("run")),
        cluster(json),
        number(json, "atMillis", START),
        keyspaces(json, START)
            .map(each -> JsonRequestBody.check(each, AdminBodies.RowCount.class, START))
            .map(
                each -> RestoreRecord.Part.pending(keyspaceName(each), number(each, "rows", START)))
            .toList(),
        nowMillis);
  }

  static RestoreRecordCommand progress(ServerRequest request, long nowMillis) {
    JsonNode json = JsonRequestBody.read(request, AdminBodies.RunProgress.class, PROGRESS);
    return new RestoreRecordCommand.Progress(
        run(json.path("run")),
        id(json.path("keyspace"), "keyspace"),
        number(json, "rowsLoaded", PROGRESS),
        nowMillis);
  }

  static RestoreRecordCommand failure(ServerRequest request, long nowMillis) {
    JsonNode json = JsonRequestBody.read(request, AdminBodies.RunFailure.class, FAILURE);
    int most = RestoreRecordCommand.Fail.CHARACTERS_MAX;
    return new RestoreRecordCommand.Fail(
        run(json.path("run")),
        text(
            json.path("failure"),
            "(?s).{1," + most + "}",
            "failure has 1 to " + most + " characters."),
        nowMillis);
  }

  private static RestoreRun run(JsonNode json) {
    JsonRequestBody.check(json, AdminBodies.Run.class, RUN);
    return new RestoreRun(
        text(json.path("name"), RestoreRun.NAME, "A restore's name " + RestoreRun.NAME_FORM),
        text(json.path("backup"), WORD, RUN),
        text(json.path("id"), WORD, RUN));
  }

  private static List<UUID> cluster(JsonNode json) {
    return member(json, "cluster").stream()
        .map(id -> UUID.fromString(text(id, CLUSTER, "cluster is the id of a cluster, a UUID.")))
        .toList();
  }

  private static JsonNode readList(
      ServerRequest request, Class<? extends Record> members, String form) {
    return JsonRequestBody.parse(BodyReader.read(request, LIST_BYTES_MAX), members, form);
  }

  private static Stream<JsonNode> keyspaces(JsonNode json, String form) {
    if (!json.path("keyspaces").isArray()) {
      throw JsonRequestBody.bad(form);
    }
    return json.path("keyspaces").valueStream();
  }

  private static String keyspaceName(JsonNode json) {
    String name = json.path("name").asText();
    if (!Keyspace.isName(name)) {
      throw JsonRequestBody.bad("A keyspace's name " + Keyspace.NAME_FORM);
    }
    return name;
  }

  private static Optional<JsonNode> member(JsonNode json, String name) {
    return Optional.ofNullable(json.get(name));
  }

  private static long id(JsonNode value, String member) {
    return Long.parseLong(text(value, ID, member + " is the id of a keyspace as a string."));
  }

  private static String text(JsonNode value, String pattern, String form) {
    if (!value.isTextual() || !value.asText().matches(pattern)) {
      throw JsonRequestBody.bad(form);
    }
    return value.asText();
  }

  private static long number(JsonNode json, String member, String form) {
    return number(json, member, form, 1L << 53);
  }

  private static long number(JsonNode json, String member, String form, long max) {
    JsonNode value = json.path(member);
    if (!value.isIntegralNumber()
        || !value.canConvertToLong()
        || value.longValue() < 0
        || value.longValue() > max) {
      throw JsonRequestBody.bad(
          "%s is a whole number from 0 to %d. %s".formatted(member, max, form));
    }
    return value.longValue();
  }
}
