package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.AdminRoutes;
import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.common.QueryParameters;
import dev.kvorum.kvnode.http.overview.OverviewRounds;
import dev.kvorum.kvnode.shard.machine.entry.TimeCommand;
import java.util.List;
import java.util.stream.Stream;

/**
 * Shows the outages that are longer than the limit, and counts or dismisses them.
 *
 * <pre>{@code
 * curl -X POST 'http://127.0.0.1:9081/admin/outages/count?confirm=true'
 * }</pre>
 */
record OutageService(ClusterControl cluster, OverviewRounds rounds) {

  void bind(AdminRouter router) {
    router.on(AdminRoutes.OUTAGES, _ -> show());
    router.on(AdminRoutes.COUNT_OUTAGES, this::count);
    router.on(AdminRoutes.DISMISS_OUTAGES, _ -> decide(TimeCommand.Decision.DISMISS));
  }

  private Answer<OutageList> show() {
    ClusterService.requireMember(cluster.state());
    return Answer.ok(rounds.outages());
  }

  private Answer<OutageList> count(AdminCall call) {
    if (!call.query().flag("confirm")) {
      throw QueryParameters.bad(
          "confirm",
          "has to be true: this deletes for good the keys whose TTL has ended in an outage.");
    }
    return decide(TimeCommand.Decision.COUNT);
  }

  /**
   * Succeeds only if all shards have confirmed, and no leader has an undecided outage afterwards.
   */
  private Answer<OutageList> decide(TimeCommand.Decision decision) {
    ClusterService.requireMember(cluster.state());
    List<Long> unconfirmed = cluster.outages().decide(decision);
    OutageList after = rounds.outages();
    List<String> open =
        Stream.concat(
                unconfirmed.stream().map(Labels::id),
                after.undecided().stream().flatMap(outage -> outage.shards().stream()))
            .distinct()
            .toList();
    return open.isEmpty()
        ? Answer.ok(after)
        : AdminRequestResponses.unknown(
            "These shards have not confirmed the decision: "
                + String.join(", ", open)
                + ". They may have no leader, or be in a split or merge. All other shards have applied it."
                + " It is safe to send the request again.");
  }
}
