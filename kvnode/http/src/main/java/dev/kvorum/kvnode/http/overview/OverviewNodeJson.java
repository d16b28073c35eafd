package dev.kvorum.kvnode.http.overview;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kvorum.kvnode.control.NodeReport;
import dev.kvorum.kvnode.http.common.Json;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.meta.nodes.NodeInfo;
import java.util.List;

/** A node in {@link OverviewJson}. */
final class OverviewNodeJson {

  private static final double MICROS_PER_MILLI = 1000;

  private OverviewNodeJson() {}

  /**
   * @param roundTrips of the node that answers
   */
  static ObjectNode of(
      OverviewNode node, Overview overview, List<NodeReport.RoundTrip> roundTrips) {
    NodeInfo info = node.info();
    ObjectNode json =
        Json.object()
            .put("id", Labels.id(info.id()))
            .put("ordinal", info.ordinal())
            .put("name", node.name())
            .put("address", info.address())
            .put("zone", info.zone())
            .put("membership", Labels.word(info.state()))
            .put("state", Labels.word(node.state()))
            .put("replicas", overview.shardsOn(node, _ -> true).size())
            .put(
                "leaders",
                overview.shardsOn(node, each -> each.role() == OverviewShard.Role.LEADER).size());
    node.version().ifPresent(version -> json.put("version", version));
    node.level().ifPresent(level -> json.put("level", level));
    node.time().ifPresent(time -> json.put("clockAheadMillis", time.date().aheadMillis()));
    node.silentMillis().ifPresent(millis -> json.put("silentMillis", millis));
    if (node.isSilent()
        && overview
            .state()
            .successors(info)
            .anyMatch(
                next ->
                    overview.nodes().stream()
                        .noneMatch(other -> other.id() == next.id() && other.isSilent()))) {
      json.put("replaced", true);
    }
    overview.observed().stream()
        .flatMap(seen -> seen.leaderEligibility().stream())
        .filter(each -> each.node() == info.id() && !each.objection().isEmpty())
        .forEach(each -> json.put("shouldNotLead", each.objection()));
    roundTrips.stream()
        .filter(each -> each.node() == info.id() && !node.isSilent())
        .forEach(
            each ->
                json.put(
                    "roundTripMillis", ClusterSamples.rounded(each.micros() / MICROS_PER_MILLI)));
    node.status().stream()
        .flatMap(status -> status.admin().stream())
        .forEach(admin -> json.put("adminUrl", Runbook.adminUrl(info, admin)));
    node.status().ifPresent(status -> put(status, json.put("uptimeMillis", node.uptimeMillis())));
    return json;
  }

  private static void put(NodeOverview.Status status, ObjectNode json) {
    if (!status.detail().isEmpty()) {
      json.put("detail", status.detail());
    }
    json.putObject("disk")
        .put("sizeBytes", status.storage().sizeBytes())
        .put("freeBytes", status.storage().freeBytes())
        .put("writable", status.storage().writable());
    LoadSample minute = status.lastMinute();
    json.put("sync", status.storage().sync())
        .put("requestsPerSecond", ClusterSamples.rounded(minute.perSecond(minute.requestCount())))
        .put("syncsPerSecond", ClusterSamples.rounded(minute.perSecond(minute.syncCount())));
    ClusterSamples.putP99s(json, minute);
    for (NodeOverview.Certificate certificate : status.certificate()) {
      ObjectNode shown =
          json.putObject("certificate")
              .put("serial", certificate.serial())
              .put("expiresInMillis", certificate.expiresInMillis())
              .put("caExpiresInMillis", certificate.caExpiresInMillis());
      if (!certificate.problem().isEmpty()) {
        shown.put("problem", certificate.problem());
      }
    }
  }
}
