package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.overview.OverviewShard.Health;
import dev.kvorum.kvnode.http.overview.OverviewShard.Replica;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@link Warnings} about shards that lack replicas, whose replicas differ, or whose keys stay
 * locked. Pure.
 */
record ShardWarnings(Overview overview, Runbook runbook) {

  private static final long LOCK_MILLIS_MAX = 10_000;

  Stream<Warning> all() {
    List<Warning> lost = new LossWarnings(overview, runbook).all();
    return Stream.concat(
        lost.stream(),
        Stream.of(withoutLeader(lost), withoutMajority(), suspects(), atRisk(), stuckLocks())
            .flatMap(Optional::stream));
  }

  private Optional<Warning> withoutLeader(List<Warning> lost) {
    return ofShards(
        "KvorumShardWithoutLeader",
        Severity.CRITICAL,
        shard -> shard.health() == Health.UNAVAILABLE && !shard.isLeaderless(),
        "no leader",
        lost.isEmpty()
            ? "An election takes a second. If this lasts, check the network between the nodes."
            : "A lost shard elects none: see its warning.");
  }

  private Optional<Warning> withoutMajority() {
    return ofShards(
        "KvorumShardWithoutMajority",
        Severity.CRITICAL,
        shard -> shard.health() == Health.UNAVAILABLE && shard.isLeaderless(),
        "no majority",
        "Too few replicas are sound and caught up: see the other warnings.");
  }

  private Optional<Warning> atRisk() {
    return ofShards(
        "KvorumShardAtRisk",
        Severity.WARNING,
        shard -> shard.health() == Health.AT_RISK,
        "no replica to spare",
        "Restart no node until each shard has three voters that are caught up.");
  }

  /**
   * @param advice for shards whose nodes all answer
   */
  private Optional<Warning> ofShards(
      String name,
      Severity severity,
      Predicate<OverviewShard> isMeant,
      String lack,
      String advice) {
    List<OverviewShard> serving = overview.servingShards();
    List<OverviewShard> shards = serving.stream().filter(isMeant).toList();
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    List<OverviewNode> nodes =
        overview.nodesOf(
            shards,
            each -> each.isVoter() && (each.isSilent() || each.isLagging() || each.isSick()));
    String text =
        "%d of %d shards %s %s."
            .formatted(shards.size(), serving.size(), shards.size() == 1 ? "has" : "have", lack);
    Step next =
        nodes.stream()
            .filter(overview::isDown)
            .findFirst()
            .map(runbook::bringBack)
            .map(
                step ->
                    shards.stream().anyMatch(ShardWarnings::isMetaWithoutLeader)
                        ? withSalvage(step)
                        : step)
            .orElseGet(() -> Step.of(advice));
    return Optional.of(
        new Warning(
            name, severity, text, Warnings.shardIds(shards), Warnings.nodeIds(nodes), next));
  }

  private static boolean isMetaWithoutLeader(OverviewShard shard) {
    return shard.descriptor().isMeta() && shard.health() == Health.UNAVAILABLE;
  }

  /** A node with an empty disk can't join a cluster without a quorum, so it seems silent too. */
  private static Step withSalvage(Step bringBack) {
    return new Step(
        "The cluster has no quorum. If most nodes have lost their disks or run on old copies of them, keep all disks, and follow docs/operate/disaster-recovery.md. "
            + bringBack.text(),
        bringBack.command());
  }

  private Optional<Warning> stuckLocks() {
    Map<Long, NodeOverview.Replica> stuck = new TreeMap<>();
    for (OverviewShard shard : overview.servingShards()) {
      overview.nodes().stream()
          .flatMap(node -> node.replica(shard.id()).stream())
          .filter(replica -> replica.lockMillis() >= LOCK_MILLIS_MAX)
          .forEach(replica -> stuck.put(shard.id(), replica));
    }
    return stuck.entrySet().stream()
        .max(Comparator.comparingLong(entry -> entry.getValue().lockMillis()))
        .map(
            oldest ->
                new Warning(
                    "KvorumLockStays",
                    Severity.WARNING,
                    "Transactions keep keys of %s locked; the oldest lock, in shard %d, has waited %d s for shard %d."
                        .formatted(
                            Wording.count(stuck.size(), "shard"),
                            oldest.getKey(),
                            oldest.getValue().lockMillis() / 1000,
                            oldest.getValue().lockHome()),
                    List.copyOf(stuck.keySet()),
                    List.of(),
                    Step.of(
                        "The locks end by themselves when shard %d takes writes again, or is replaced."
                            .formatted(oldest.getValue().lockHome()))));
  }

  private Optional<Warning> suspects() {
    List<OverviewShard> shards =
        overview.servingShards().stream()
            .filter(shard -> !shard.descriptor().suspects().isEmpty())
            .toList();
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    int count = shards.stream().mapToInt(shard -> shard.descriptor().suspects().size()).sum();
    return Optional.of(
        new Warning(
            "KvorumReplicasDiffer",
            Severity.CRITICAL,
            count == 1
                ? "1 replica differs from the others."
                : count + " replicas differ from the others.",
            Warnings.shardIds(shards),
            Warnings.nodeIds(overview.nodesOf(shards, Replica::isSuspect)),
            replace(shards.getFirst())));
  }

  /** Where all voters are suspects, only a person can tell which one is right. */
  private Step replace(OverviewShard shard) {
    if (shard.descriptor().hasOnlySuspects()) {
      return Step.of(
          "No majority of shard "
              + shard.id()
              + " agrees. Look at the keys that differ before you replace a replica.",
          runbook.kv("shards compare"));
    }
    OverviewNode node = overview.nodesOf(List.of(shard), Replica::isSuspect).getFirst();
    return Step.of(
        "Rebuild the replica of shard %d on %s from the others.".formatted(shard.id(), node.name()),
        runbook.kv("shards replace %d --node %s".formatted(shard.id(), Labels.id(node.id()))));
  }
}
