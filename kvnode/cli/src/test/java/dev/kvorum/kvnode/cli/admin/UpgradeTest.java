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
        {"level":2,"newestLevel":2,"nodes":[{"level":2},{"level":3},{}]}""";
    assertEquals(
        """
        The cluster uses feature level 2, and 3 is the newest.
        The upgrade can't be finished: upgrade the nodes with a lower level first.""",
        Upgrade.summary(AdminJson.read(new ObjectMapper().readTree(answer), UpgradeInfo.class)));
  }
}
