package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.nodes.NodeHealth.DamagedReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Warnings} about nodes that run and are sick, by what they say of themselves. Pure. */
record SicknessWarnings(Overview overview, Runbook runbook) {

  Stream<Warning> all() {
    return overview.nodes().stream()
        .flatMap(node -> node.health().stream().flatMap(health -> of(node, health)));
  }

  private Stream<Warning> of(OverviewNode node, NodeHealth health) {
    return Stream.of(
            damagedLog(node, health).stream(),
            damagedReplicas(node, health).stream(),
            hungDisk(node, health).stream(),
            brokenLinks(node),
            starved(node, health).stream())
        .flatMap(some -> some);
  }

  private Optional<Warning> damagedLog(OverviewNode node, NodeHealth health) {
    if (!health.isLogDamaged()) {
      return Optional.empty();
    }
    String advice =
        "It joins as a new node as soon as the others have all its data. Check its disk. If it had the only replica of a shard, keep its files, and see docs/operate/lost-shards.md. It reports that "
            + health.logDamage();
    return Optional.of(
        warning(
            "KvorumDataDamaged",
            node,
            "The log of " + node.name() + " is damaged.",
            runbook.readLog(advice, node)));
  }

  /** One for the node, with the advice for a replica that is not being rebuilt, if there is one. */
  private Optional<Warning> damagedReplicas(OverviewNode node, NodeHealth health) {
    List<DamagedReplica> damaged =
        health.damaged().stream().filter(DamagedReplica::isDamaged).toList();
    return damaged.stream()
        .max(
            Comparator.comparing((DamagedReplica each) -> isLastCopy(node, each))
                .thenComparing(DamagedReplica::repair))
        .map(
            worst ->
                new Warning(
                    "KvorumDataDamaged",
                    isLastCopy(node, worst) ? Severity.CRITICAL : Severity.WARNING,
                    "%s has %s."
                        .formatted(node.name(), Wording.count(damaged.size(), "damaged replica")),
                    damaged.stream().map(DamagedReplica::shard).toList(),
                    List.of(node.id()),
                    repair(node, worst)));
  }

  private Step repair(OverviewNode node, DamagedReplica damaged) {
    if (isLastCopy(node, damaged)) {
      return runbook.readLog(
          "Too few sound replicas of shard %d answer, so its files stay as they are. %s The damage: %s"
              .formatted(damaged.shard(), wayOut(damaged), damaged.cause()),
          node);
    }
    return switch (damaged.repair()) {
      case AUTOMATIC, REQUESTED ->
          runbook.readLog("The node rebuilds its data from the others. Check its disk.", node);
      case TURNED_OFF -> byHand("Its setting auto-repair is off.", node, damaged);
      case TOO_OFTEN ->
          byHand(
              "Its disk has damaged data again and again today: replace the disk.", node, damaged);
    };
  }

  private String wayOut(DamagedReplica damaged) {
    List<OverviewShard> shard =
        overview.shards().stream().filter(each -> each.id() == damaged.shard()).toList();
    if (overview.nodesOf(shard, OverviewShard.Replica::isSilent).stream()
        .anyMatch(overview::isDown)) {
      return "Start the other nodes, or see docs/operate/lost-shards.md.";
    }
    return shard.stream().anyMatch(OverviewShard::isLeaderless)
        ? "Copy its keyspace to a new one with kv export --r one and kv import, or restore a backup."
        : "Keep them, and see docs/operate/lost-shards.md.";
  }

  private Step byHand(String why, OverviewNode node, DamagedReplica damaged) {
    boolean isReplaceable =
        overview
            .state()
            .shard(damaged.shard())
            .filter(shard -> !shard.isMeta() && !overview.state().isLeaderless(shard))
            .isPresent();
    return isReplaceable
        ? Step.of(
            why + " To rebuild a replica all the same:",
            runbook.kv(
                "shards replace %d --node %s".formatted(damaged.shard(), Labels.id(node.id()))))
        : Step.of(
            why
                + " Keep a copy of its disk. If each of its shards has other replicas, it gets all its data back on an empty disk.");
  }

  /** A Raft shard needs one sound replica for a repair, and a leaderless one a majority. */
  private boolean isLastCopy(OverviewNode node, DamagedReplica damaged) {
    long sound =
        overview.shards().stream()
            .filter(shard -> shard.id() == damaged.shard())
            .flatMap(shard -> shard.replicas().stream())
            .filter(
                other ->
                    other.node() != node.id()
                        && other.isVoter()
                        && !other.isSilent()
                        && !other.isSick())
            .count();
    return overview
        .state()
        .shard(damaged.shard())
        .filter(shard -> sound < (overview.state().isLeaderless(shard) ? shard.majority() : 1))
        .isPresent();
  }

  private Optional<Warning> hungDisk(OverviewNode node, NodeHealth health) {
    if (health.disk() != NodeHealth.Disk.HUNG) {
      return Optional.empty();
    }
    String text =
        "The disk of %s hangs: a write has not returned for %s."
            .formatted(node.name(), Wording.duration(health.syncMillis()));
    return Optional.of(
        warning(
            "KvorumDiskHung",
            node,
            text,
            Step.of(
                "Check its volume, and the kernel's log on its machine. Restart no other node meanwhile.")));
  }

  private Stream<Warning> brokenLinks(OverviewNode node) {
    return overview.nodes().stream()
        .filter(other -> overview.isLinkBroken(node, other))
        .map(
            other ->
                new Warning(
                    "KvorumLinkBroken",
                    Severity.WARNING,
                    "%s can't reach %s.".formatted(node.name(), other.name()),
                    List.of(),
                    List.of(node.id(), other.id()),
                    Step.of(
                        "Both run. Check firewalls, network policies and routes for the peer ports between them.")));
  }

  private Optional<Warning> starved(OverviewNode node, NodeHealth health) {
    if (!health.isStarved()) {
      return Optional.empty();
    }
    String text =
        "%s gets no processor for %d %% of the time."
            .formatted(node.name(), Math.min(100, health.pausedPercent()));
    return Optional.of(
        warning(
            "KvorumNodeStarved",
            node,
            text,
            runbook.edit(
                "Check its CPU limit, what else runs on its machine, and its garbage collection.")));
  }

  private static Warning warning(String name, OverviewNode node, String text, Step next) {
    return new Warning(name, Severity.WARNING, text, List.of(), List.of(node.id()), next);
  }
}
