package dev.kvorum.kvnode.cli.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.client.admin.LossInfo;
import dev.kvorum.client.admin.SurvivorInfo;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LossTextTest {

  /** The commands after the export delete the copies, also if the export has failed. */
  @ParameterizedTest
  @CsvSource({
    "active, true, true",
    "active, false, false",
    "lost, true, false",
    "replacing, true, false"
  })
  void anExportOfALeaderlessKeyspaceIsAdvisedOnlyIfEachShardAnswers(
      String phase, boolean hasCopy, boolean isAdvised) {
    var shards =
        List.of(
            new LossInfo.Shard("1", 0, 8, "active", List.of("node1"), List.of()),
            new LossInfo.Shard(
                "2", 8, 16, phase, hasCopy ? List.of("node2") : List.of(), List.of()));
    String ways =
        new LossText(
                new LossInfo("1", "carts", false, shards, List.of(), List.of()),
                Optional.of(new SurvivorInfo(List.of(), List.of(), false, true)))
            .waysOut();
    assertEquals(isAdvised, ways.contains("kv export"), ways);
    assertEquals(isAdvised, ways.contains("kv keyspaces recover"), ways);
    assertEquals(!isAdvised, ways.contains("salvage their disks"), ways);
  }
}
