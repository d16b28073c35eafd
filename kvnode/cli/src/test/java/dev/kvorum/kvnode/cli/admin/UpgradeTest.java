package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.UpgradeInfo;
import dev.kvorum.client.http.ScriptedServer;
import dev.kvorum.kvnode.cli.Typed;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class UpgradeTest {

  @Test
  void theSuccessOfANodeThatKnowsNoNewerLevelFinishesNothing() throws IOException {
    String answer =
        """
        HTTP/1.1 200 OK\r
        Content-Type: application/json\r
        \r
        {"level":7,"newestLevel":7,"nodes":[{"level":7},{"level":8}]}""";
    try (var node = new ScriptedServer(answer)) {
      Typed typed = Typed.with("KVORUM_ADMIN", node.url());

      assertEquals(3, typed.run("upgrade", "finish"), typed::out);
      assertTrue(typed.err().contains("stays at feature level 7"), typed::err);
    }
  }

  @Test
  void anUpgradeIsNotFinishedBecauseAnOldNodeKnowsNoNewerLevel() throws IOException {
    String answer =
        """
        {"level":7,"newestLevel":7,"nodes":[{"level":7},{"level":8},{}]}""";
    assertEquals(
        """
        The cluster uses feature level 7, and 8 is the newest.
        The upgrade can't be finished: upgrade the nodes with a lower level first.""",
        Upgrade.summary(AdminJson.read(new ObjectMapper().readTree(answer), UpgradeInfo.class)));
  }
}
