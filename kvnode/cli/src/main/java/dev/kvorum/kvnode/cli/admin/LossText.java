package dev.kvorum.kvnode.cli.admin;

import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.HashRange;
import dev.kvorum.kvnode.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes lost shards for people. Pure. */
record LossText(LossInfo loss) {
  String shards() {
    return (loss.shards().size() == 1 ? "shard " : "shards ") + String.join(", ", loss.shardIds());
  }

  String losses() {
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
    loss.shards()
        .forEach(
            shard ->
                lines.add(
                    "  shard %s, hashes %08x-%08x: %s"
                        .formatted(
                            shard.id(), shard.hashFrom(), shard.hashTo() - 1, remains(shard))));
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
        : "is replaced or given up, and --lost keeps its old disk out";
  }

  private static String remains(LossInfo.Shard shard) {
    if (!shard.copies().isEmpty()) {
      return "%s still has a copy, which --lost deletes"
          .formatted(String.join(", ", shard.copies()));
    }
    if (!shard.damaged().isEmpty()) {
      return "%s has damaged files, which --lost deletes"
          .formatted(String.join(", ", shard.damaged()));
    }
    return "no running node has a replica";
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
    if (loss.closed()) {
      lines.add(
          "It is being dropped or replaced. To keep it, first run: kv keyspaces undrop "
              + loss.id());
    }
    lines.add(
        hasCopies()
            ? "To keep the keys of a copy, stop its node, make a backup with 'kv backup salvage', and start it again."
            : "To go on with empty shards: kv keyspaces recover " + name + lost);
    lines.add(
        "To replace all keys by a backup: kv backup restore ID --in PLACE --keyspace "
            + name
            + " --replace"
            + lost);
    if (!name.equals(ClusterState.DEFAULT_KEYSPACE)) {
      lines.add("To drop the keyspace: kv keyspaces drop " + name + lost);
    }
    lines.add("See docs/operate/lost-shards.md.");
    return String.join("\n", lines);
  }
}
