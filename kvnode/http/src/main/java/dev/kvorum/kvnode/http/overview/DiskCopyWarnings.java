package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.peer.RefusedCopy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Warnings} about old copies and clones of disks, and the harm that they did. Pure. */
record DiskCopyWarnings(Overview overview) {

  private static final String SALVAGE =
      "Keep all disks, and salvage them with kv backup salvage: docs/operate/disk-copies.md has the steps.";

  Stream<Warning> all() {
    return Stream.concat(
        overview.nodes().stream().flatMap(node -> forks(node).stream()),
        overview.nodes().stream()
            .flatMap(
                node -> overview.refusedCopyOf(node).map(copy -> refused(node, copy)).stream()));
  }

  private static Optional<Warning> forks(OverviewNode node) {
    List<Long> shards = node.healthOrSound().forked();
    if (shards.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Warning(
            "KvorumReplicasContradict",
            Severity.CRITICAL,
            "%s has another history of %s than the other replicas, so these replicas have stopped serving."
                .formatted(node.name(), Wording.count(shards.size(), "shard")),
            shards,
            List.of(node.id()),
            Step.of("A node has started from an old copy of its disk. " + SALVAGE)));
  }

  private Warning refused(OverviewNode node, RefusedCopy copy) {
    return copy.isClone() ? cloned(node, copy) : outdated(node, copy);
  }

  private static Warning cloned(OverviewNode node, RefusedCopy copy) {
    return new Warning(
        "KvorumNodeCloned",
        Severity.WARNING,
        "A process at %s has a copy of the disk of %s, which runs at %s."
            .formatted(copy.address(), node.name(), copy.original()),
        List.of(),
        List.of(node.id()),
        Step.of(
            "The copy was refused. Stop the process at %s, or start it with an empty data directory to add it as a new node."
                .formatted(copy.address())));
  }

  private Warning outdated(OverviewNode node, RefusedCopy copy) {
    List<OverviewShard> shards = overview.shardsOn(node, _ -> true);
    boolean isNeeded =
        shards.stream().anyMatch(shard -> shard.health() == OverviewShard.Health.UNAVAILABLE);
    return new Warning(
        "KvorumDiskOutdated",
        isNeeded ? Severity.CRITICAL : Severity.WARNING,
        "%s is refused, because it runs on an old copy of its disk at %s."
            .formatted(node.name(), copy.address()),
        Warnings.shardIds(shards),
        List.of(node.id()),
        Step.of(
            isNeeded
                ? "Some of its shards have no majority without it. Start their other nodes. If that doesn't help: "
                    + SALVAGE
                : "Start it with its newest disk if you still have that, and otherwise with an empty data directory."));
  }
}
