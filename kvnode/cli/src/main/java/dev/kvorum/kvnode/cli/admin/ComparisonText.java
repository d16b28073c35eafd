package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.ClusterInfo;
import dev.kvorum.client.admin.ComparisonInfo;
import dev.kvorum.client.admin.OperationInfo;
import dev.kvorum.kvnode.text.PrintableText;
import dev.kvorum.kvnode.text.ShellWord;
import dev.kvorum.kvnode.text.TimeText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints the progress and the result of a comparison of replicas. */
final class ComparisonText {
  private ComparisonText() {}

  static String verdict(ComparisonInfo comparison) {
    String reason = PrintableText.escaped(comparison.reason().orElse(""));
    if (comparison.isEqual()) {
      return "replicas are equal: %d of %d shards compared since %s%n"
          .formatted(
              comparison.shardsCompared(),
              comparison.shardsComparable(),
              TimeText.date(comparison.oldestAtMillis().orElse(0L)));
    }
    return "replicas are %s: %s%n"
        .formatted(comparison.isDifferent() ? "not equal" : "not known to be equal", reason);
  }

  /** With what keeps the comparison from its end. */
  static String progress(ComparisonInfo comparison, ClusterInfo cluster, NodeNames names) {
    StringBuilder text =
        new StringBuilder(
            "compared %d of %d shards%n"
                .formatted(comparison.shardsCompared(), comparison.shardsComparable()));
    for (ClusterInfo.Node node : cluster.nodes()) {
      if (!node.reachable() && node.replicas() > 0) {
        text.append(
            "%s is silent, and its shards can't be compared without it%n"
                .formatted(names.of(node.id())));
      }
    }
    for (OperationInfo operation : cluster.operations()) {
      text.append(
          "waiting: operation %s (%s %s) changes shards%n"
              .formatted(operation.id(), operation.kind(), ClusterTables.what(operation, names)));
    }
    return text.toString();
  }

  /**
   * @param kv the name by which this command was called
   */
  static String result(ComparisonInfo comparison, NodeNames names, String kv) {
    StringBuilder text = new StringBuilder();
    Map<String, List<String>> failed = new LinkedHashMap<>();
    for (ComparisonInfo.Shard shard : comparison.shards().orElse(List.of())) {
      shard
          .failure()
          .ifPresent(why -> failed.computeIfAbsent(why, _ -> new ArrayList<>()).add(shard.id()));
      if (!shard.suspects().isEmpty()) {
        text.append(suspects(shard, names, kv));
      }
    }
    failed.forEach(
        (why, shards) ->
            text.append(
                "not compared: %s (shards %s)%n"
                    .formatted(PrintableText.escaped(why), String.join(", ", shards))));
    return text + verdict(comparison);
  }

  private static String suspects(ComparisonInfo.Shard shard, NodeNames names, String kv) {
    List<String> nodes = shard.suspects().stream().map(names::of).toList();
    StringBuilder text =
        new StringBuilder(
            "shard %s of %s differs on %s%n"
                .formatted(shard.id(), shard.keyspace(), String.join(", ", nodes)));
    for (ComparisonInfo.Key key : shard.keys().orElse(List.of())) {
      String shown =
          key.key().map(PrintableText::escaped).orElse(key.key64().orElse("") + " (base64url)");
      text.append("  %s %s%n".formatted(key.kind(), shown));
    }
    if (shard.onlySuspects().orElse(false)) {
      return text
          + "  no majority agrees: find out which replica is right, transfer the leadership to it, and replace the others\n";
    }
    for (String node : nodes) {
      text.append(
          "  to repair: %s shards replace %s --node %s%n"
              .formatted(kv, shard.id(), ShellWord.quoted(node)));
    }
    return text.toString();
  }
}
