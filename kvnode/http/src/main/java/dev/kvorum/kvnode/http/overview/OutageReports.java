package dev.kvorum.kvnode.http.overview;

import dev.kvorum.client.admin.OutageList;
import dev.kvorum.kvnode.control.OutageRequests;
import dev.kvorum.kvnode.health.TimeStatus;
import dev.kvorum.kvnode.health.TimeStatus.ShardOutage;
import dev.kvorum.kvnode.http.common.Labels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Merges the outages that the leaders of shards report. Pure. */
record OutageReports(Overview overview) {

  OutageList merge() {
    List<ShardOutage> reported = new ArrayList<>();
    List<ShardOutage> counted = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (OverviewShard shard : overview.servingShards()) {
      if (OutageRequests.concern(overview.state(), shard.descriptor())) {
        Optional<TimeStatus> time = timeOfLeader(shard);
        if (time.isEmpty()) {
          unknown.add(Labels.id(shard.id()));
          continue;
        }
        time.get().outages().stream()
            .filter(each -> each.shard() == shard.id())
            .forEach(reported::add);
        time.get().lastCounted().stream()
            .filter(each -> each.shard() == shard.id())
            .map(each -> new ShardOutage(each.shard(), each.fromMillis(), each.millis(), false, 0))
            .forEach(counted::add);
      }
    }
    return new OutageList(
        reported.stream()
            .collect(Collectors.partitioningBy(ShardOutage::counting))
            .values()
            .stream()
            .flatMap(alike -> overlapping(alike).stream())
            .map(this::outage)
            .sorted(Comparator.comparingLong(OutageList.Outage::fromMillis))
            .toList(),
        unknown,
        overlapping(counted).stream()
            .map(this::outage)
            .max(Comparator.comparingLong(OutageList.Outage::toMillis)));
  }

  /** Empty if the shard has no leader that has answered. */
  private Optional<TimeStatus> timeOfLeader(OverviewShard shard) {
    return shard
        .leader()
        .flatMap(
            leader ->
                overview.nodes().stream().filter(node -> node.id() == leader.node()).findFirst())
        .flatMap(OverviewNode::time);
  }

  /**
   * Each shard measures an outage from its own last entry, so their dates differ a little. Reports
   * belong to one outage if they begin in the first half of the earliest one.
   */
  private static List<List<ShardOutage>> overlapping(List<ShardOutage> reports) {
    List<List<ShardOutage>> groups = new ArrayList<>();
    long middleMillis = 0;
    for (ShardOutage report :
        reports.stream().sorted(Comparator.comparingLong(ShardOutage::fromMillis)).toList()) {
      if (groups.isEmpty() || report.fromMillis() > middleMillis) {
        groups.add(new ArrayList<>());
        middleMillis = report.fromMillis() + report.millis() / 2;
      }
      groups.getLast().add(report);
    }
    return groups;
  }

  private OutageList.Outage outage(List<ShardOutage> group) {
    List<Long> shards = group.stream().map(ShardOutage::shard).distinct().sorted().toList();
    return new OutageList.Outage(
        group.getFirst().fromMillis(),
        group.stream().mapToLong(each -> each.fromMillis() + each.millis()).max().orElseThrow(),
        group.getFirst().counting(),
        shards.stream()
            .map(shard -> overview.state().shard(shard).orElseThrow().keyspace())
            .distinct()
            .sorted()
            .toList(),
        shards.stream().map(Labels::id).toList(),
        group.stream()
            .map(ShardOutage::stepBackMillis)
            .filter(millis -> millis > 0)
            .max(Comparator.naturalOrder()));
  }
}
