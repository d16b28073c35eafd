package dev.kvorum.kvnode.http.admin;

import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.kvnode.http.common.Labels;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import dev.kvorum.kvnode.text.Base64Text;
import dev.kvorum.kvnode.text.JsonLines;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes what comparisons of replicas have found. */
final class ComparisonJson {
  private ComparisonJson() {}

  /** The verdict and the progress, without shards. */
  static ComparisonInfo totals(ComparisonSummary summary) {
    return of(summary, Optional.empty());
  }

  static ComparisonInfo withShards(
      ComparisonSummary summary, Predicate<ShardDescriptor> isShown, boolean showsKeys) {
    return of(
        summary,
        Optional.of(
            summary.shards().stream()
                .filter(isShown)
                .map(shard -> shard(shard, showsKeys))
                .toList()));
  }

  private static ComparisonInfo of(
      ComparisonSummary summary, Optional<List<ComparisonInfo.Shard>> shards) {
    return new ComparisonInfo(
        Labels.word(summary.verdict()),
        Optional.of(summary.reason()).filter(reason -> !reason.isEmpty()),
        summary.round(),
        summary.running(),
        summary.oldestAtMillis().stream().boxed().findFirst(),
        summary.shards().size(),
        summary.shardsCompared(),
        shards);
  }

  private static ComparisonInfo.Shard shard(ShardDescriptor shard, boolean showsKeys) {
    ShardComparison last = shard.comparison();
    Optional<ShardComparison> result = Optional.of(last).filter(ShardComparison::hasResult);
    return new ComparisonInfo.Shard(
        Labels.id(shard.id()),
        shard.keyspace(),
        result.map(ShardComparison::round),
        result.map(ShardComparison::atMillis),
        shard.suspects().stream().map(place -> Labels.id(place.node())).toList(),
        Optional.of(true).filter(_ -> shard.hasOnlySuspects()),
        last.hasFailed() ? Optional.of(last.failure().why()) : Optional.empty(),
        showsKeys
            ? Optional.of(last.keys().stream().map(ComparisonJson::key).toList())
            : Optional.empty());
  }

  private static ComparisonInfo.Key key(DifferingKey differing) {
    byte[] key = differing.key();
    return JsonLines.utf8Length(key) == key.length
        ? new ComparisonInfo.Key(
            differing.kind(),
            Optional.of(new String(key, StandardCharsets.UTF_8)),
            Optional.empty())
        : new ComparisonInfo.Key(
            differing.kind(), Optional.empty(), Optional.of(Base64Text.of(key)));
  }
}
