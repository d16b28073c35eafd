package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kvorum.kvnode.cli.Typed;
import dev.kvorum.kvnode.log.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This build meets real nodes of a cluster that is one level below the floor. */
@Tag("slow")
@Tag("process")
@Timeout(1800)
@EnabledIfSystemProperty(
    named = "process.older",
    matches = ".+",
    disabledReason = "-Dprocess.older names no bin/kv of the release before the last one")
class OlderNodesProcessTest {

  private static final int OLD_LEVEL = FeatureLevel.OLDEST - 1;
  private static final int KEYS_PER_STEP = 10;

  /** Longer than a node looks for the others before it believes that they are missing. */
  private static final Duration SEARCH = Duration.ofSeconds(13);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Function<List<String>, ProcessBuilder> version = ReleasedNode.BEFORE_LAST::command;
  private ProcessCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void nodesThatAreUpdatedByMistakeTakeNoPartAndGoBack(ReleasedNode older) throws Exception {
    start(3);
    String advice = " runs " + FeatureLevel.release(levelOf(older));
    KeyspaceWriter writer = writeSomeKeys();
    restartAll(older::command);

    startWaiting(1, PackagedNode::command, advice);
    cluster.kill(1);
    version = older::command;
    cluster.revive(1);
    writer.check();

    // Not even a majority that the user has confirmed goes on while an older node answers.
    startWaiting(0, OlderNodesProcessTest::withoutThirdNode, advice);
    startWaiting(1, OlderNodesProcessTest::withoutThirdNode, advice);
    Thread.sleep(SEARCH);
    assertFalse(cluster.isReady(0) || cluster.isReady(1));
    restartAll(ReleasedNode.BEFORE_LAST::command);
    assertEquals(OLD_LEVEL, level(0));
    writer.check();

    restartAll(PackagedNode::command);
    assertEquals(FeatureLevel.OLDEST, level(0));
    writer.check();
  }

  @Test
  void aWaitingNodeJoinsWhenTheLastReleaseHasFinishedItsUpgrade() throws Exception {
    start(3);
    try (var writer = new KeyspaceWriter(cluster, List.of("default"), Map.of())) {
      version = ReleasedNode.LAST::command;
      for (int node = 0; node < 2; node++) {
        cluster.takeDown(node);
        cluster.revive(node);
      }
      startWaiting(2, PackagedNode::command, " runs " + FeatureLevel.release(FeatureLevel.OLDEST));
      writer.awaitMore(KEYS_PER_STEP);

      Typed finish = Typed.with("KVORUM_ADMIN", "127.0.0.1:" + cluster.adminPort(0));
      assertEquals(0, finish.run("upgrade", "finish"), finish::err);
      cluster.awaitReady();
      assertEquals(FeatureLevel.OLDEST, level(2));
      writer.check();
    }
  }

  @Test
  void aSingleNodeRisesByItself() throws Exception {
    start(1);
    KeyspaceWriter writer = writeSomeKeys();
    restartAll(PackagedNode::command);
    assertEquals(FeatureLevel.OLDEST, level(0));
    writer.check();
  }

  @Test
  void aNewNodeDoesNotJoinOlderNodes() throws Exception {
    start(1);
    version = PackagedNode::command;
    awaitDetail(cluster.add(), "works only beside " + FeatureLevel.release(FeatureLevel.OLDEST));
    assertEquals(1, cluster.status(0).path("nodes").size());
  }

  private void start(int nodes) throws IOException {
    cluster = ProcessCluster.of(arguments -> version.apply(arguments), folder, nodes);
    cluster.startAll();
    cluster.awaitReady();
    ProcessCluster.await("the level of the release", () -> level(0) == OLD_LEVEL);
  }

  /** The writer has stopped when this returns, and can check its keys. */
  private KeyspaceWriter writeSomeKeys() {
    try (var writer = new KeyspaceWriter(cluster, List.of("default"), Map.of())) {
      writer.awaitMore(KEYS_PER_STEP);
      return writer;
    }
  }

  private void restartAll(Function<List<String>, ProcessBuilder> next) throws Exception {
    cluster.killAll();
    version = next;
    cluster.startAll();
    cluster.awaitReady();
  }

  private void startWaiting(int node, Function<List<String>, ProcessBuilder> next, String advice)
      throws Exception {
    cluster.takeDown(node);
    version = next;
    cluster.start(node);
    awaitDetail(node, advice);
    assertFalse(cluster.isReady(node));
  }

  private void awaitDetail(int node, String text) {
    ProcessCluster.await(text, () -> cluster.status(node).path("detail").asText().contains(text));
  }

  private int level(int node) {
    return cluster.admin(node, "GET", "/admin/upgrade").path("level").asInt();
  }

  private static int levelOf(ReleasedNode release) {
    return release == ReleasedNode.LAST ? FeatureLevel.OLDEST : OLD_LEVEL;
  }

  private static ProcessBuilder withoutThirdNode(List<String> arguments) {
    List<String> all = new ArrayList<>(arguments);
    all.add("--upgrade-without=2");
    return PackagedNode.command(all);
  }
}
