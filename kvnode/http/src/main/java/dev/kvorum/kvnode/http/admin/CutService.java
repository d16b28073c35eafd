package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.client.admin.AdminBodies;
import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.kvnode.admission.RequestMemory;
import dev.kvorum.kvnode.admission.ValueMemory;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.backup.LeaderlessPage;
import dev.kvorum.kvnode.backup.PageQuery;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.watch.WatchCursor;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Makes and reads cuts for {@code kv backup}, on any node. */
final class CutService {

  private static final String FORM =
      "The body is empty for all keyspaces, or an object such as {\"keyspaces\":[\"default\"],\"leaderless\":true}.";
  private static final int BODY_BYTES_MAX = 8 << 10;

  /** A page from another node is on the heap as its message, and decoded. */
  private static final int PAGE_COPIES = 2;

  private final ClusterControl cluster;
  private final ValueMemory pages;
  private final Metrics metrics;
  private final HttpLimits limits;

  CutService(ClusterControl cluster, Metrics metrics, HttpLimits limits, RequestMemory memory) {
    this.cluster = cluster;
    this.metrics = metrics;
    this.limits = limits;
    pages = memory.phase(memory.account().guaranteedBytes() / PAGE_COPIES, PAGE_COPIES);
  }

  void bind(AdminRouter router) {
    router.on(AdminRoutes.MAKE_CUT, this::cut);
    router.on(AdminRoutes.CUT_ROWS, call -> rows(cutId(call), call.query()));
    router.on(
        AdminRoutes.LEADERLESS_ROWS,
        call -> leaderlessRows(Long.parseLong(call.name()), call.query()));
    router.on(AdminRoutes.RENEW_CUT, call -> tell(call, cluster.backups()::renew));
    router.on(AdminRoutes.RELEASE_CUT, call -> tell(call, cluster.backups()::release));
  }

  private static long cutId(AdminCall call) {
    return HexFormat.fromHexDigitsToLong(call.name());
  }

  private Answer<JsonNode> cut(AdminCall call) {
    JsonNode body = body(BodyReader.read(call.request(), BODY_BYTES_MAX));
    List<String> keyspaces = body.path("keyspaces").valueStream().map(JsonNode::textValue).toList();
    ClusterService.requireMember(cluster.state());
    try {
      Cut cut = cut(body, keyspaces);
      metrics.cutMade(TimeUnit.MICROSECONDS.toNanos(cut.pauseMicros()));
      if (body.path("standby").booleanValue()) {
        call.audit().markUnchanged(); // one comes every few seconds
      }
      call.audit().add(cut.id() + " " + cut.keyspaces().stream().map(CutKeyspace::name).toList());
      return new Answer<>(Json.answer(Status.CREATED_201, Json.of(cut)));
    } catch (CutRefusedException e) {
      return Answer.problem(
          problemType(e.reason()), AdminRequestResponses.sentence(e.getMessage()));
    }
  }

  private Cut cut(JsonNode body, List<String> keyspaces) {
    cluster.awaitDateCheck();
    if (body.path("standby").booleanValue()) {
      if (keyspaces.size() != 1) {
        throw JsonRequestBody.bad("The cut for a standby has one keyspace.");
      }
      return cluster.backups().cutForStandby(keyspaces.getFirst());
    }
    if (body.path("incremental").booleanValue()) {
      return cluster.backups().cutForIncrement(keyspaces);
    }
    return body.path("leaderless").booleanValue()
        ? cluster.backups().cutWithLeaderless(keyspaces)
        : cluster.backups().cut(keyspaces);
  }

  private static JsonNode body(byte[] bytes) {
    if (bytes.length == 0) {
      return Json.object();
    }
    JsonNode body = JsonRequestBody.parse(bytes, AdminBodies.CutScope.class, FORM);
    JsonNode names = body.path("keyspaces");
    if (!names.isMissingNode()
        && !(names.isArray() && names.valueStream().allMatch(JsonNode::isTextual))) {
      throw JsonRequestBody.bad(FORM);
    }
    if (Stream.of("leaderless", "incremental", "standby")
        .anyMatch(flag -> body.has(flag) && !body.get(flag).isBoolean())) {
      throw JsonRequestBody.bad(FORM);
    }
    return body;
  }

  private static ProblemType problemType(CutRefusedException.Reason reason) {
    return switch (reason) {
      case NO_SUCH_KEYSPACE -> ProblemType.KEYSPACE_NOT_FOUND;
      case LEADERLESS -> ProblemType.NEEDS_RAFT;
      case NO_RENEWALS -> ProblemType.HISTORY_OFF;
      case IN_USE -> ProblemType.CUT_IN_USE;
      case UNAVAILABLE -> ProblemType.NO_LEADER;
    };
  }

  private Answer<byte[]> rows(long cut, QueryParameters query) {
    long shard = number(query, "shard");
    var page =
        new CutRequest.ReadPage(
            cut,
            shard,
            Math.clamp(number(query, "page"), -1, Integer.MAX_VALUE),
            bytesMax(query),
            query.flag("sum-only"),
            new PageQuery(
                content(query),
                query.text("after").map(cursor -> positions(cursor, shard)).orElse(List.of())));
    long node = number(query, "node");
    int bytes = page.sumOnly() ? 0 : RowPage.BYTES_MAX; // a small page may have one large row
    if (!pages.reserve(bytes, System.nanoTime() + limits.timeouts().request().toNanos())) {
      return Answer.problem(Problem.busy(Limit.REQUEST_MEMORY));
    }
    try {
      return read(node, page);
    } finally {
      pages.release(bytes);
    }
  }

  /** A node of an older version would not understand the request of another node for the others. */
  private PageQuery.Content content(QueryParameters query) {
    Optional<String> text = query.text("content");
    if (text.isEmpty()) {
      return PageQuery.Content.KEYS;
    }
    return Stream.of(PageQuery.Content.values())
        .filter(content -> Labels.word(content).equals(text.get()))
        .filter(_ -> ClusterService.requireMember(cluster.state()).level() >= FeatureLevel.STANDBYS)
        .findFirst()
        .orElseThrow(
            () ->
                QueryParameters.bad(
                    "content",
                    "takes keys, keys-and-deadlines, permanent-keys or retry-records, from feature level 8 on."));
  }

  /** The view of a shard doesn't know its keyspace, so the map is asked. */
  private List<WatchPosition> positions(String text, long shard) {
    WatchCursor cursor =
        WatchCursor.parse(text)
            .orElseThrow(() -> QueryParameters.bad("after", "takes the cursor of a watch."));
    ClusterState state = ClusterService.requireMember(cluster.state());
    if (state
        .shard(shard)
        .flatMap(found -> state.keyspace(found.keyspace()))
        .filter(keyspace -> keyspace.id() != cursor.keyspace())
        .isPresent()) {
      throw QueryParameters.bad("after", "has the cursor of another keyspace than the shard's.");
    }
    return cursor.positions();
  }

  private Answer<byte[]> read(long node, CutRequest.ReadPage page) {
    return switch (cluster.backups().read(node, page)) {
      case CutReply.Page(byte[] encoded) -> binary(encoded);
      case CutReply.Failed(String why) ->
          Answer.problem(
              Problem.refusal(
                  ProblemType.BUSY,
                  Limit.SNAPSHOT_READ,
                  "Shard %d can't be read: %s.".formatted(page.shard(), why)));
      case CutReply.HistoryGone _ ->
          Answer.problem(
              ProblemType.HISTORY_GONE,
              "The history of shard %d lacks changes after that cursor. Read all its keys."
                  .formatted(page.shard()));
      default ->
          Answer.problem(
              ProblemType.CUT_GONE,
              "The node that had the view of shard %d has restarted, or is too short of disk space to keep it for a slow standby, or the cut was not renewed for %d s, or the page is out of turn. Make another cut."
                  .formatted(page.shard(), PinnedViews.LEASE.toSeconds()));
    };
  }

  private Answer<byte[]> leaderlessRows(long keyspace, QueryParameters query) {
    var page =
        new LeaderlessPage.Request(
            keyspace,
            query.bytes64("from64").orElse(new byte[0]),
            bytesMax(query),
            query.flag("sum-only"));
    ClusterService.requireMember(cluster.state());
    return switch (cluster.backups().readLeaderless(page)) {
      case CutReply.Page(byte[] encoded) -> binary(encoded);
      case CutReply.Failed(String why) ->
          Answer.problem(
              Problem.refusal(
                  ProblemType.BUSY,
                  Limit.SNAPSHOT_READ,
                  "The keyspace with id %d can't be read: %s.".formatted(keyspace, why)));
      default ->
          Answer.problem(
              ProblemType.CUT_GONE,
              "No open leaderless keyspace has the id %d. If it was dropped or replaced, make another cut."
                  .formatted(keyspace));
    };
  }

  private static Answer<byte[]> binary(byte[] page) {
    return new Answer<>(
        new HttpResponse.Whole(
            Status.OK_200,
            List.of(HeaderValues.CONTENT_TYPE_OCTET_STREAM, CacheControl.NO_CACHE),
            page));
  }

  private static int bytesMax(QueryParameters query) {
    return query.has("bytes")
        ? Math.clamp(number(query, "bytes"), 1, RowPage.BYTES_MAX)
        : RowPage.BYTES_MAX;
  }

  static long number(QueryParameters query, String name) {
    String text = query.text(name).orElse("");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw QueryParameters.bad(
          name, "takes a number, and not '" + QueryParameters.quoted(text) + "'.");
    }
  }

  private static Answer<Void> tell(AdminCall call, LongConsumer allNodes) {
    call.audit().markUnchanged();
    allNodes.accept(cutId(call));
    return Answer.noContent();
  }
}
