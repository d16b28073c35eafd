package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The overview of real nodes that hang and die. */
@Tag("process")
@Timeout(1800)
class OverviewProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void itFollowsTheClusterDownToOneNode() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", List.of())) {
      cluster.awaitReady();
      await(
          cluster,
          "all nodes have samples",
          all -> all.at("/samples/points").findValuesAsText("nodes").contains("3"));

      cluster.pause(1);
      await(cluster, "the paused node is silent", all -> all.at("/nodes/1").has("silentMillis"));
      cluster.resume(1);
      await(
          cluster,
          "it is back",
          all -> all.path("events").findValuesAsText("kind").contains("node-back"));

      cluster.kill(1);
      String dead = cluster.admin(0, "GET", "/admin/overview").at("/nodes/1/id").asText();
      ProcessCluster.await("a transfer begins", () -> transfersToAnotherThan(dead, cluster));

      cluster.kill(2);
      await(
          cluster,
          "no shard has a leader",
          all -> all.has("shards") && all.path("shards").findValues("leader").isEmpty());
    }
  }

  /** False while the shard has no leader, or no voter that is caught up. */
  private static boolean transfersToAnotherThan(String dead, ProcessCluster cluster) {
    RawHttp.Answer answer =
        RawHttp.once(cluster.adminPort(0), "POST", "/admin/shards/1/leader", "");
    assertFalse(answer.body().contains(dead), answer::toString);
    return answer.status() == 202;
  }

  private static void await(ProcessCluster cluster, String what, Predicate<JsonNode> holds) {
    ProcessCluster.await(what, () -> holds.test(cluster.admin(0, "GET", "/admin/overview")));
  }
}
