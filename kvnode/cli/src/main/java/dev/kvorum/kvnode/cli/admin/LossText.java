package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.SurvivorInfo;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes lost shards for people. Pure.
 *
 * @param survivors empty if they are unknown
 */
record LossText(LossInfo loss, Optional<SurvivorInfo> survivors) {

  private static final String UNUSED_COPIES =
      """
      The nodes try damaged files again by themselves, and a replica that lacks room goes on when you free some.
      If a replica stays unused, first copy its node's data directory or salvage that disk, as the page below says.
      """;

  LossText(LossInfo loss) {
    this(loss, Optional.empty());
  }

  String shards() {
    return (loss.shards().size() == 1 ? "shard " : "shards ") + String.join(", ", loss.shardIds());
  }

  /** For a command that gives the shards up. */
  String losses() {
    return report(
        Stream.concat(
                loss.shards().stream()
                    .map(
                        shard ->
                            line(shard.id(), shard.hashFrom(), shard.hashTo(), remains(shard))),
                plan().stream().flatMap(SurvivorText::refusedLines))
            .toList());
  }

  /**
   * Names the nodes that lose their copies by a recovery from survivors; empty if there is none.
   */
  String deletions() {
    List<String> nodes =
        loss.shards().stream()
            .flatMap(shard -> Stream.concat(shard.copies().stream(), shard.damaged().stream()))
            .distinct()
            .toList();
    return nodes.isEmpty()
        ? ""
        : "When the new shards serve, the old replicas are deleted on %s, also those that are not used.\n"
            .formatted(String.join(", ", nodes));
  }

  /** Says which survivors would be taken, if there are any. */
  String lossesWithSurvivors() {
    return plan().map(plan -> report(plan.lines())).orElseGet(this::losses);
  }

  private Optional<SurvivorText> plan() {
    return survivors.map(SurvivorText::new).filter(SurvivorText::namesAnyReplica);
  }

  static String line(String shard, long hashFrom, long hashTo, String text) {
    return "  shard %s, hashes %08x-%08x: %s".formatted(shard, hashFrom, hashTo - 1, text);
  }

  private String report(List<String> shardLines) {
    if (loss.shards().isEmpty()) {
      return "keyspace %s has lost no shard%n".formatted(loss.name());
    }
    long hashes =
        loss.shards().stream().mapToLong(shard -> shard.hashTo() - shard.hashFrom()).sum();
    List<String> lines = new ArrayList<>();
    lines.add(
        "keyspace %s has lost %s, with about %d %% of its keys"
            .formatted(
                loss.name(), shards(), Math.max(1, Math.round(100.0 * hashes / HashRange.END))));
    lines.addAll(shardLines);
    loss.nodes().forEach(node -> lines.add("  " + node.name() + " " + fate(node)));
    if (!loss.otherKeyspaces().isEmpty()) {
      lines.add(
          "  without these disks, other keyspaces lose shards for good, too: "
              + String.join(", ", loss.otherKeyspaces()));
    }
    return String.join("\n", lines) + "\n";
  }

  private static String fate(LossInfo.Node node) {
    if (!node.dead()) {
      return "has only just fallen silent, and can't be given up before it counts as dead";
    }
    return node.mayReturn()
        ? "is dead, and may come back; --give-up loses all that only its disk has"
        : "is replaced or given up, and its old disk will be kept out";
  }

  private String remains(LossInfo.Shard shard) {
    List<String> parts = new ArrayList<>();
    if (!shard.copies().isEmpty()) {
      parts.add("%s still has a copy".formatted(String.join(", ", shard.copies())));
    }
    if (!shard.damaged().isEmpty()) {
      parts.add("%s has damaged files".formatted(String.join(", ", shard.damaged())));
    }
    return parts.isEmpty()
        ? "no running node has a replica"
        : String.join(", and ", parts) + ", which --lost deletes";
  }

  boolean hasCopies() {
    return loss.shards().stream().anyMatch(shard -> !shard.copies().isEmpty());
  }

  /** Each begins with a blank. */
  String giveUpOptions() {
    return loss.nodes().stream()
        .filter(LossInfo.Node::mayReturn)
        .map(node -> " --give-up " + ShellWord.quoted(node.name()))
        .collect(Collectors.joining());
  }

  String waysOut() {
    String name = ShellWord.quoted(loss.name());
    String lost = " --lost" + giveUpOptions();
    List<String> lines = new ArrayList<>();
    if (loss.nodes().stream().anyMatch(LossInfo.Node::mayReturn)) {
      lines.add(
          "If the silent nodes can come back with their disks, start them: that loses nothing.");
    }
    if (loss.closed()) {
      lines.add(
          "It is being dropped or replaced. To keep it, first run: kv keyspaces undrop "
              + loss.id());
    }
    lines.add(wayToGoOn(name));
    lines.add(
        "To replace all keys by a backup: kv backup restore ID --in PLACE --keyspace "
            + name
            + " --replace"
            + lost
            + " (on Kubernetes, use a KVRestore as the page below says)");
    if (!name.equals(ClusterState.DEFAULT_KEYSPACE)) {
      lines.add("To drop the keyspace: kv keyspaces drop " + name + lost);
    }
    lines.add("See docs/operate/lost-shards.md.");
    return String.join("\n", lines);
  }

  /** An export fails altogether if one shard doesn't answer. */
  private boolean isExportPossible() {
    return loss.shards().stream()
        .allMatch(shard -> !shard.phase().matches("lost|replacing") && !shard.copies().isEmpty());
  }

  private String wayToGoOn(String name) {
    String recover = "kv keyspaces recover " + name;
    if (plan().filter(SurvivorText::hasSources).isPresent()) {
      SurvivorText plan = plan().orElseThrow();
      return "%sTo go on from the surviving replicas, while all other shards serve: %s --from-survivors%s%s"
          .formatted(
              plan.hasGaps() && plan.refusedLines().findAny().isPresent() ? UNUSED_COPIES : "",
              recover,
              plan.hasGaps() ? " --lost" : "",
              giveUpOptions());
    }
    if (!hasCopies() && loss.shards().stream().allMatch(shard -> shard.damaged().isEmpty())) {
      return "To go on with empty shards: " + recover + " --lost" + giveUpOptions();
    }
    if (!hasCopies()) {
      return """
          The nodes try damaged files again by themselves. If the damage stays, first copy their data directories or volumes.
          Then, to go on with empty shards: %s --lost%s\
          """
          .formatted(recover, giveUpOptions());
    }
    if (survivors.filter(SurvivorInfo::leaderless).isPresent()) {
      if (!isExportPossible()) {
        return "To keep the keys of the surviving replicas, salvage their disks and restore them with --incomplete, as the page below says.";
      }
      return """
          To keep the keys of the surviving replicas, stop the keyspace's writers, and run:
            kv export --keyspace %1$s --r one --output saved.ndjson
            %2$s --lost --fence-only%3$s
            %2$s --lost
            kv import --keyspace %1$s saved.ndjson\
          """
          .formatted(name, recover, giveUpOptions());
    }
    if (plan().isPresent()) {
      return "%sTo go on with empty shards: %s --from-survivors --lost%s"
          .formatted(UNUSED_COPIES, recover, giveUpOptions());
    }
    return "To keep the keys of a copy, first salvage its disk, as the page below says.";
  }
}
