package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kvorum.client.admin.AdminJson;
import dev.kvorum.client.admin.UpgradeInfo;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class UpgradeTest {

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
