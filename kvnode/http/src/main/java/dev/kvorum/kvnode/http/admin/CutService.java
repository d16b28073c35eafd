package dev.kvorum.kvnode.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.CutKeyspace;
import dev.kvorum.kvnode.backup.CutRefusedException;
import dev.kvorum.kvnode.backup.CutReply;
import dev.kvorum.kvnode.backup.CutRequest;
import dev.kvorum.kvnode.backup.PinnedViews;
import dev.kvorum.kvnode.backup.RowPage;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.AllowedMethods;
import dev.kvorum.kvnode.http.common.BodyReader;
import dev.kvorum.kvnode.http.common.CacheControl;
import dev.kvorum.kvnode.http.common.HeapProblems;
import dev.kvorum.kvnode.http.common.HttpLimits;
import dev.kvorum.kvnode.http.common.HttpResponse;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.Problems;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.common.RequestMemory;
import dev.kvorum.kvnode.http.common.ValueMemory;
import dev.kvorum.kvnode.http.metrics.Metrics;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes and reads cuts for {@code kv backup}, on any node.
 *
 * <pre>{@code
 * curl -X POST -d '{"keyspaces":["default"]}' http://127.0.0.1:9081/admin/cuts
 * curl 'http://127.0.0.1:9081/admin/cuts/5f0c2a9be1d47c01/rows?shard=1&node=7&page=0'
 * curl -X POST http://127.0.0.1:9081/admin/cuts/5f0c2a9be1d47c01/renew
 * curl -X DELETE http://127.0.0.1:9081/admin/cuts/5f0c2a9be1d47c01
 * }</pre>
 */
final class CutService {

  static final String ROOT = "/admin/cuts";

  private static final Pattern ONE = Pattern.compile(ROOT + "/([0-9a-f]{16})(|/rows|/renew)");
  private static final String FORM =
      "The body is empty for all keyspaces, or an object such as {\"keyspaces\":[\"default\"]}.";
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
    pages = memory.stage(memory.account().guaranteedBytes() / PAGE_COPIES, PAGE_COPIES);
  }

  /** Empty for any other path. */
  Optional<HttpResponse> answer(String path, ServerRequest request, AuditEntry audit) {
    if (path.equals(ROOT)) {
      return Optional.of(AllowedMethods.only("POST", request, () -> cut(request, audit)));
    }
    Matcher one = ONE.matcher(path);
    if (!one.matches()) {
      return Optional.empty();
    }
    audit.markUnchanged();
    long id = HexFormat.fromHexDigitsToLong(one.group(1));
    return Optional.of(
        switch (one.group(2)) {
          case "/rows" -> AllowedMethods.only("GET", request, () -> rows(id, request));
          case "/renew" ->
              AllowedMethods.only(
                  "POST", request, () -> tell(request, () -> cluster.backups().renew(id)));
          default ->
              AllowedMethods.only(
                  "DELETE", request, () -> tell(request, () -> cluster.backups().release(id)));
        });
  }

  private HttpResponse cut(ServerRequest request, AuditEntry audit) {
    QueryParameters.of(request.prologue(), Set.of());
    List<String> keyspaces = keyspaces(BodyReader.read(request, BODY_BYTES_MAX));
    ClusterService.member(cluster.state());
    try {
      Cut cut = cluster.backups().cut(keyspaces);
      metrics.cutMade(TimeUnit.MICROSECONDS.toNanos(cut.pauseMicros()));
      audit.add(cut.id() + " " + cut.keyspaces().stream().map(CutKeyspace::name).toList());
      return Json.answer(Status.CREATED_201, Json.of(cut));
    } catch (CutRefusedException e) {
      return Problems.answer(
          problemType(e.reason()), AdminRequestResponses.sentence(e.getMessage()));
    }
  }

  private static List<String> keyspaces(byte[] body) {
    if (body.length == 0) {
      return List.of();
    }
    JsonNode names = JsonRequestBody.parse(body, Set.of("keyspaces"), FORM).path("keyspaces");
    if (!names.isMissingNode()
        && !(names.isArray() && names.valueStream().allMatch(JsonNode::isTextual))) {
      throw JsonRequestBody.bad(FORM);
    }
    return names.valueStream().map(JsonNode::textValue).toList();
  }

  private static ProblemType problemType(CutRefusedException.Reason reason) {
    return switch (reason) {
      case NO_SUCH_KEYSPACE -> ProblemType.KEYSPACE_NOT_FOUND;
      case LEADERLESS -> ProblemType.NEEDS_RAFT;
      case IN_USE -> ProblemType.CUT_IN_USE;
      case UNAVAILABLE -> ProblemType.NO_LEADER;
    };
  }

  private HttpResponse rows(long cut, ServerRequest request) {
    var query =
        QueryParameters.of(
            request.prologue(), Set.of("shard", "node", "page", "bytes", "sum-only"));
    var page =
        new CutRequest.ReadPage(
            cut,
            number(query, "shard"),
            Math.clamp(number(query, "page"), -1, Integer.MAX_VALUE),
            query.has("bytes")
                ? Math.clamp(number(query, "bytes"), 1, RowPage.BYTES_MAX)
                : RowPage.BYTES_MAX,
            query.flag("sum-only"));
    long node = number(query, "node");
    int bytes = page.sumOnly() ? 0 : RowPage.BYTES_MAX; // a small page may have one large row
    if (!pages.reserve(bytes, System.nanoTime() + limits.timeouts().request().toNanos())) {
      return Problems.answer(HeapProblems.REQUESTS);
    }
    try {
      return read(node, page);
    } finally {
      pages.release(bytes);
    }
  }

  private HttpResponse read(long node, CutRequest.ReadPage page) {
    return switch (cluster.backups().read(node, page)) {
      case CutReply.Page(byte[] encoded) ->
          new HttpResponse.Whole(
              Status.OK_200,
              List.of(HeaderValues.CONTENT_TYPE_OCTET_STREAM, CacheControl.NO_CACHE),
              encoded);
      case CutReply.Failed(String why) ->
          Problems.answer(
              ProblemType.BUSY, "Shard %d can't be read: %s.".formatted(page.shard(), why));
      default ->
          Problems.answer(
              ProblemType.CUT_GONE,
              "The node that had the view of shard %d has restarted, or the cut was not renewed for %d s, or the page is out of turn. Make another cut."
                  .formatted(page.shard(), PinnedViews.LEASE.toSeconds()));
    };
  }

  private static long number(QueryParameters query, String name) {
    String text = query.text(name).orElse("");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw QueryParameters.bad(
          name, "takes a number, and not '" + QueryParameters.quoted(text) + "'.");
    }
  }

  private static HttpResponse tell(ServerRequest request, Runnable allNodes) {
    QueryParameters.of(request.prologue(), Set.of());
    allNodes.run();
    return HttpResponse.empty(Status.NO_CONTENT_204, CacheControl.NO_CACHE);
  }
}
