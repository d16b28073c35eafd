package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.http.metrics.LoadSample;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.shards.ShardPhase;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds what is wrong with a cluster: the alerts of {@code docs/reference/alerts.md} that nodes can
 * see, and more. Unlike an alert, a warning doesn't wait to see whether the trouble lasts. Pure.
 */
record Warnings(Overview overview, Runbook runbook, ComparisonSummary comparison, long nowMillis) {

  private static final double FAILED_PART_MAX = 0.05;

  /** The worst first. */
  List<Warning> all() {
    // These nodes have opened no replica, so all else would look like the loss of a quorum.
    if (overview.state().level() < FeatureLevel.OLDEST) {
      return new NodeWarnings(overview, runbook).notReady().toList();
    }
    return Stream.of(
            new DiskCopyWarnings(overview).all(),
            new SicknessWarnings(overview, runbook).all(),
            new ShardWarnings(overview, runbook).all(),
            new NodeWarnings(overview, runbook).all(),
            new TimeWarnings(overview, runbook).all(),
            new QuotaWarnings(overview, runbook).all(),
            new SizeWarnings(overview, runbook).all(),
            new StandbyWarnings(overview, runbook, nowMillis).all(),
            awaitedRestore().stream(),
            failedRequests().stream(),
            overdue().stream(),
            blocked())
        .flatMap(some -> some)
        .sorted(Comparator.comparing(Warning::severity))
        .toList();
  }

  /** The sentence on health where no warning says more. */
  String allIsWell() {
    int nodes = overview.nodes().size();
    List<OverviewShard> shards = overview.servingShards();
    long founding =
        overview.state().shards().stream()
            .filter(shard -> shard.phase() == ShardPhase.FOUNDING)
            .count();
    return "%s, and all %d shards %s%s."
        .formatted(
            nodes == 1 ? "The only node answers" : "All " + nodes + " nodes answer",
            shards.size(),
            shards.stream().allMatch(shard -> shard.spareVoters() > 0)
                ? "have a replica to spare"
                : "serve requests",
            founding == 0
                ? ""
                : "; %d more %s being created".formatted(founding, founding == 1 ? "is" : "are"));
  }

  private Optional<Warning> awaitedRestore() {
    return Optional.of(overview.state().restores().awaited())
        .filter(name -> !name.isEmpty())
        .map(
            name ->
                new Warning(
                    "KvorumAwaitsRestore",
                    Severity.CRITICAL,
                    "The cluster refuses all clients until restore %s is completed."
                        .formatted(name),
                    List.of(),
                    List.of(),
                    runbook.describe("Look at the progress of that restore.")));
  }

  private Optional<Warning> overdue() {
    List<Long> shards = comparison.overdue();
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    String text =
        "The comparison of replicas is overdue in " + Wording.count(shards.size(), "shard") + ".";
    Step next =
        Step.of(
            "Compare them now; the command says why if it can't.", runbook.kv("shards compare"));
    return Optional.of(
        new Warning("KvorumComparisonOverdue", Severity.WARNING, text, shards, List.of(), next));
  }

  private Optional<Warning> failedRequests() {
    LoadSample all =
        overview.nodes().stream()
            .flatMap(node -> node.status().stream())
            .map(NodeOverview.Status::lastMinute)
            .reduce(LoadSample.EMPTY, LoadSample::plus);
    if (all.failed() <= FAILED_PART_MAX * all.requestCount()) {
      return Optional.empty();
    }
    return Optional.of(
        new Warning(
            "KvorumRequestsFail",
            Severity.WARNING,
            "%d of %s failed in the last minute."
                .formatted(all.failed(), Wording.count(all.requestCount(), "request")),
            List.of(),
            nodesWhere(status -> status.lastMinute().failed() > 0),
            Step.of("If no other warning says why, look at the error type in the responses.")));
  }

  /** Steps wait for each other all the time while the cluster changes. */
  private Stream<Warning> blocked() {
    boolean isChanging =
        !overview.state().operations().isEmpty()
            || overview.state().permit().isPresent()
            || overview.observed().stream()
                .flatMap(seen -> seen.shards().values().stream())
                .flatMap(shard -> shard.replicas().values().stream())
                .anyMatch(ObservedCluster.ReplicaSummary::adopting);
    return overview.observed().stream()
        .flatMap(seen -> seen.waiting().stream())
        .map(
            blocked ->
                new Warning(
                    "KvorumOperationBlocked",
                    isChanging ? Severity.INFO : Severity.WARNING,
                    Wording.sentence("A change waits: " + blocked.why()),
                    blocked.shards(),
                    List.of(),
                    Step.of(
                        "It goes on by itself when that is resolved.", runbook.kv("operations"))));
  }

  private List<Long> nodesWhere(Predicate<NodeOverview.Status> isMeant) {
    return nodeIds(
        overview.nodes().stream()
            .filter(node -> node.status().filter(isMeant).isPresent())
            .toList());
  }

  static List<Long> shardIds(List<OverviewShard> shards) {
    return shards.stream().map(OverviewShard::id).toList();
  }

  static List<Long> nodeIds(List<OverviewNode> nodes) {
    return nodes.stream().map(OverviewNode::id).toList();
  }
}
