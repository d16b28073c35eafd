package dev.kvorum.kvnode.http.overview;

import dev.kvorum.kvnode.control.CopySummary;
import dev.kvorum.kvnode.http.overview.Warning.Severity;
import dev.kvorum.kvnode.http.overview.Warning.Step;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress.Kind;
import dev.kvorum.kvnode.text.SizeText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Warnings} about copies that take a while, and shards whose copy would. Pure. */
record SizeWarnings(Overview overview, Runbook runbook) {

  /** Its rebuild takes about ten minutes where a node copies 30 MB a second. */
  static final long SHARD_BYTES_MAX = 16L << 30;

  Stream<Warning> all() {
    return Stream.concat(
        overview.state().keyspaces().stream().flatMap(keyspace -> largeShards(keyspace).stream()),
        CopySummary.allOf(overview.state(), overview.observed()).stream().map(this::copying));
  }

  private Warning copying(CopySummary copy) {
    return new Warning(
        "KvorumCopyRuns",
        Severity.INFO,
        Wording.sentence(copy.text(overview.state())),
        copy.shards(),
        copy.nodes(),
        Step.of("It ends by itself. The setting background-rate limits how fast nodes copy."));
  }

  /** A resharding leaves the data in its old shards for a while. */
  private Optional<Warning> largeShards(Keyspace keyspace) {
    List<OverviewShard> all =
        overview.servingShards().stream()
            .filter(shard -> shard.descriptor().keyspace().equals(keyspace.name()))
            .toList();
    List<OverviewShard> large =
        all.stream().filter(shard -> bytes(shard) > SHARD_BYTES_MAX).toList();
    if (large.isEmpty() || !keyspace.settings().isOpen() || isResharding(all)) {
      return Optional.empty();
    }
    long largest = large.stream().mapToLong(SizeWarnings::bytes).max().orElseThrow();
    long sum = all.stream().mapToLong(SizeWarnings::bytes).sum();
    return Optional.of(
        new Warning(
            "KvorumShardLarge",
            Severity.WARNING,
            "Keyspace %s has %s of up to %s, whose rebuild takes long."
                .formatted(
                    keyspace.name(),
                    Wording.count(large.size(), "shard"),
                    SizeText.rounded(largest)),
            Warnings.shardIds(large),
            List.of(),
            split(keyspace.name(), all.size(), sum)));
  }

  private boolean isResharding(List<OverviewShard> shards) {
    List<Long> ids = Warnings.shardIds(shards);
    return CopySummary.allOf(overview.state(), overview.observed()).stream()
        .filter(copy -> copy.kind() == Kind.RESHARDING)
        .anyMatch(copy -> copy.shards().stream().anyMatch(ids::contains));
  }

  /** To shards of at most half the limit. A multiple of their number needs no merges. */
  private Step split(String keyspace, int shards, long bytes) {
    int wanted = shards * 2;
    while (bytes / wanted > SHARD_BYTES_MAX / 2) {
      wanted *= 2;
    }
    wanted = Math.min(wanted, ClusterState.SHARDS_MAX);
    if (wanted == shards) {
      return Step.of("It has all the shards that it may have. Move some data to another keyspace.");
    }
    return runbook.deployment() instanceof Deployment.Kubernetes
            && keyspace.equals(ClusterState.DEFAULT_KEYSPACE)
        ? runbook.edit("Set spec.shards to %d.".formatted(wanted))
        : Step.of(
            "Split it into %d shards; if a KVKeyspace owns it, do so there.".formatted(wanted),
            runbook.kv("shards set %d --keyspace %s".formatted(wanted, keyspace)));
  }

  /** The smallest replica has the least outdated data, unless it is still being copied. */
  private static long bytes(OverviewShard shard) {
    return shard.replicas().stream()
        .filter(replica -> replica.isVoter() && !replica.isLagging())
        .flatMap(replica -> replica.bytes().stream())
        .min(Long::compare)
        .orElse(0L);
  }
}
