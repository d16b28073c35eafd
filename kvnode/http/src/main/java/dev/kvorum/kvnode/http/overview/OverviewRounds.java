package dev.kvorum.kvnode.http.overview;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.http.common.HttpOptions;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Problem;
import dev.kvorum.kvnode.http.common.ProblemType;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.metrics.Metrics;
import dev.kvorum.kvnode.http.usage.NodeUsage;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.overview.OverviewRequest;
import dev.kvorum.kvnode.shard.route.NodeControl;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shares one round of questions a second among all viewers. One answer is written at a time, so
 * further viewers cost no more memory than their responses. Thread-safe.
 */
public final class OverviewRounds {

  /**
   * A little less than a second, so that a viewer who asks each second never gets a round twice.
   */
  private static final long PERIOD_NANOS = Duration.ofMillis(900).toNanos();

  private static final Pattern CURSOR =
      Pattern.compile("([0-9a-f]{1,16}-[0-9a-f]{1,16})-(\\d{1,18})");

  private final NodeControl node;
  private final ClusterControl cluster;
  private final NodeOverviewWriter own;
  private final OverviewCollector collector;
  private final Members more;
  private final ReentrantLock lock = new ReentrantLock();
  private Optional<Round> last = Optional.empty();

  /** Adds the members that other answers of the admin API have, too. */
  @FunctionalInterface
  public interface Members {

    /**
     * @param bytesByKeyspace the sizes that count towards quotas, by name
     */
    void addTo(
        ObjectNode json,
        ClusterState state,
        Optional<ObservedCluster> observed,
        Map<String, Long> bytesByKeyspace);
  }

  /**
   * @param origin names this node and its start in cursors
   * @param members the JSON object that all its viewers get
   */
  private record Round(
      String origin, long beganNanos, long endedNanos, byte[] members, OutageList outages) {}

  /** From now on this node answers other nodes, too. */
  public OverviewRounds(
      NodeControl node,
      ClusterControl cluster,
      HttpOptions options,
      Metrics metrics,
      NodeUsage usage,
      Members more) {
    this.node = node;
    this.cluster = cluster;
    this.more = more;
    var writer = new NodeOverviewWriter(node, cluster.overview(), options, metrics);
    own = writer;
    collector = new OverviewCollector(cluster, writer, options.heap().account(HeapShare.REQUESTS));
    cluster
        .overview()
        .answerWith(
            request -> {
              if (request.equals(OverviewRequest.USAGE)) {
                return Json.bytes(AdminJson.write(usage.report()));
              }
              return request.equals(OverviewRequest.PHASE)
                  ? ReadyPeers.reply(node.status().phase())
                  : writer.write(request).encode();
            });
  }

  /**
   * The overview as JSON, of a node that belongs to a cluster. Blocks for about a second at most.
   *
   * @param since empty, the cursor of an earlier answer, or {@code now}
   */
  public byte[] answer(String since) {
    Matcher cursor = CURSOR.matcher(since);
    boolean isCursor = cursor.matches();
    if (!isCursor && !since.isEmpty() && !since.equals("now")) {
      throw QueryParameters.bad("since", "is the cursor of an earlier answer, or now.");
    }
    Clock clock = cluster.overview().clock();
    long arrived = clock.nanos();
    lock.lock();
    try {
      Round round =
          round(
              known ->
                  arrived - known.beganNanos() < PERIOD_NANOS || arrived - known.endedNanos() < 0);
      long known = since.equals("now") ? collector.round() : 0;
      if (isCursor && cursor.group(1).equals(round.origin())) {
        known = Long.parseLong(cursor.group(2));
      }
      return joined(round.members(), news(round, known, clock));
    } finally {
      lock.unlock();
    }
  }

  /**
   * From a round that begins after this call, so that it shows the effect of an earlier decision.
   */
  public OutageList outages() {
    long arrived = cluster.overview().clock().nanos();
    lock.lock();
    try {
      return round(known -> arrived - known.beganNanos() < 0).outages();
    } finally {
      lock.unlock();
    }
  }

  private Round round(Predicate<Round> isFresh) {
    Round round = last.filter(isFresh).orElseGet(() -> collect(cluster.overview().clock()));
    last = Optional.of(round);
    return round;
  }

  private Round collect(Clock clock) {
    long began = clock.nanos();
    long self = node.status().nodeId();
    ClusterState state = cluster.state().orElseThrow();
    if (state.node(self).isEmpty()) {
      throw Problem.of(
              ProblemType.NOT_READY, "This node is no member of its cluster: ask another one.")
          .asException();
    }
    Overview overview = collector.collect(state, self);
    var runbook = new Runbook(cluster.overview().deployment(), overview.self());
    ObjectNode json =
        OverviewJson.of(
            overview,
            new Warnings(
                overview, runbook, cluster.comparisons().summary(state), cluster.nowMillis()),
            cluster.roundTrips());
    more.addTo(json, state, overview.observed(), overview.bytesByKeyspace());
    String origin = Long.toHexString(self) + "-" + Long.toHexString(own.start());
    return new Round(
        origin, began, clock.nanos(), Json.bytes(json), new OutageReports(overview).merge());
  }

  private byte[] news(Round round, long knownRound, Clock clock) {
    ObjectNode json =
        Json.object()
            .put("cursor", round.origin() + "-" + collector.round())
            .put("complete", knownRound == 0)
            .put("nowMillis", clock.wallMillis());
    json.set("samples", collector.samples().json(knownRound, clock.nanos()));
    json.set("events", collector.events().json(knownRound, clock.nanos()));
    return Json.bytes(json);
  }

  /** One object with the members of two, each of which ends with a brace and a line feed. */
  private static byte[] joined(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length - 2)
        .put(first, 0, first.length - 2)
        .put((byte) ',')
        .put(second, 1, second.length - 1)
        .array();
  }
}
