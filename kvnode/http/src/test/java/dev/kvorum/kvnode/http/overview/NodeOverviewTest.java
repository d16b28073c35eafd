package dev.kvorum.kvnode.http.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeOverviewTest {

  @Test
  void theReplyOfAnEarlierReleaseHasNoLockAndNoTime() throws IOException {
    byte[] reply = Files.readAllBytes(Path.of("src/test/resources/http/node-overview-0.3.0.json"));
    NodeOverview.Replica replica = NodeOverview.decode(reply).status().replicas().get(1L);
    assertEquals(1200, replica.commit());
    assertEquals(0, replica.lockMillis());
    assertEquals(List.of(), NodeOverview.decode(reply).status().time());
  }
}
