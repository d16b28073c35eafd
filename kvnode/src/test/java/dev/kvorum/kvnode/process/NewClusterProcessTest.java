package dev.kvorum.kvnode.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kvorum.kvnode.log.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The first moments of a cluster. */
@Tag("process")
@Timeout(1800)
class NewClusterProcessTest {

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void aNodeThatIsReadyTakesRequestsOfTheNewestFeatureLevel() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", List.of())) {
      long since = System.nanoTime();
      ProcessCluster.await("a node is ready", () -> cluster.isReady(0));
      try (var http = new RawHttp(cluster.clientPort(0), 60_000)) {
        var answer = http.send("PUT", "/kv/default/first?ttl=keep", Map.of(), "value");
        boolean hasGivenUpWaiting = System.nanoTime() - since > Duration.ofSeconds(10).toNanos();
        if (answer.status() > 501 || (answer.status() == 501 && hasGivenUpWaiting)) {
          throw new OutOfTime("the machine is too busy: " + answer);
        }
        assertEquals(201, answer.status(), answer::toString);
      }
    }
  }

  /** The coordinator has last seen the third founder as silent. */
  @Test
  void readyNodesTakeANewKeyspaceAtOnceAlthoughAFounderWasLateAndOneHasStartedTwice()
      throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", List.of())) {
      cluster.kill(2);
      ProcessCluster.await("two nodes are ready", () -> cluster.isReady(0) && cluster.isReady(1));
      assertEquals(
          FeatureLevel.OLDEST, cluster.admin(0, "GET", "/admin/upgrade").path("level").asInt());
      cluster.kill(0);
      cluster.start(0);
      ProcessCluster.await("a majority is ready", () -> cluster.isReady(0));
      cluster.start(2);
      cluster.awaitReady();
      JsonNode made = cluster.admin(0, "PUT", "/admin/keyspaces/first", "{}");
      assertEquals("first", made.path("name").asText(), made::toString);
    }
  }

  @Test
  void aFounderThatNeverStartsHoldsTheLevelBackOnlyUntilItIsDead() throws Exception {
    try (var cluster = new ProcessCluster(folder, 3, "memory", List.of("--dead-after=3s"))) {
      cluster.kill(2);
      ProcessCluster.await("two nodes are ready", () -> cluster.isReady(0) && cluster.isReady(1));
      cluster.awaitNewestLevel();
    }
  }
}
