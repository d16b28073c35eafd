package dev.kvorum.kvnode.cli.local;

import dev.kvorum.client.admin.StatusInfo;
import dev.kvorum.kvnode.cli.shell.CommandEnvironment;
import dev.kvorum.kvnode.cli.status.ClusterView;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Prints when a shard gets another leader, as after a {@code kill -9}. */
final class LeaderChanges {

  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final LocalCluster cluster;
  private final CommandEnvironment commandEnvironment;
  private final Map<String, String> known = new TreeMap<>();

  /** By id, as the nodes report them: those that joined later are not in the cluster's record. */
  private final Map<String, String> names = new HashMap<>();

  LeaderChanges(LocalCluster cluster, CommandEnvironment commandEnvironment) {
    this.cluster = cluster;
    this.commandEnvironment = commandEnvironment;
  }

  void poll() throws IOException {
    ClusterView view = ClusterView.of(cluster.ask(cluster.running(), TIMEOUT));
    view.statuses().forEach(node -> names.put(node.nodeId(), node.name()));
    for (StatusInfo.Shard shard : view.shards()) {
      // Between two leaders there is none for a moment: only the next one counts.
      shard.leaderNode().ifPresent(leader -> reportLeader(shard, leader));
    }
  }

  private void reportLeader(StatusInfo.Shard shard, String leader) {
    String before = known.put(shard.id(), leader);
    if (before != null && !before.equals(leader)) {
      String words = ClusterSummary.nameOf(shard) + " is led by " + nameOf(leader);
      commandEnvironment.err().println(words + ", no longer by " + nameOf(before));
    }
  }

  private String nameOf(String node) {
    return names.getOrDefault(node, cluster.nameOf(node));
  }
}
