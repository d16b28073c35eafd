package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.nodes.NodeHealth.Repair;
import dev.kvorum.kvnode.shard.hosting.RebuildPlanner.Action;
import dev.kvorum.kvnode.shard.hosting.RebuildPlanner.Source;
import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.RepairState.Stage;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildPlannerTest {

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # stage,  source,         policy,     retries, now, next,     action,     counted
          SERVING,  NONE,           AUTOMATIC,  0,       9,   SERVING,  NONE,       false
          SERVING,  NONE,           AUTOMATIC,  0,       10,  SERVING,  READ_AGAIN, false
          SERVING,  SUSPECT_LEADER, AUTOMATIC,  0,       0,   SERVING,  NONE,       false
          SERVING,  LEADER,         AUTOMATIC,  0,       0,   WAITING,  REOPEN,     true
          SERVING,  LEADER,         TOO_OFTEN,  0,       0,   SERVING,  NONE,       false
          SERVING,  REPLACEMENT,    AUTOMATIC,  0,       0,   SERVING,  NONE,       true
          WAITING,  LEADER,         AUTOMATIC,  0,       99,  COPYING,  NONE,       true
          WAITING,  LEADER_LATER,   AUTOMATIC,  0,       99,  WAITING,  NONE,       true
          WAITING,  LEADER,         TURNED_OFF, 0,       99,  WAITING,  NONE,       false
          COPYING,  SUSPECT_LEADER, AUTOMATIC,  0,       99,  WAITING,  NONE,       false
          COPYING,  NONE,           AUTOMATIC,  0,       9,   WAITING,  NONE,       false
          WAITING,  NONE,           AUTOMATIC,  2,       39,  WAITING,  NONE,       false
          WAITING,  NONE,           AUTOMATIC,  2,       40,  RETRYING, REOPEN,     false
          WAITING,  NONE,           AUTOMATIC,  9,       160, RETRYING, REOPEN,     false
          WAITING,  REPLACEMENT,    AUTOMATIC,  0,       10,  RETRYING, REOPEN,     true
          SERVING,  LEADER_AFTER_CHILD, AUTOMATIC, 0,    10,  SERVING,  READ_AGAIN, false
          COPYING,  LEADER_AFTER_CHILD, AUTOMATIC, 0,    9,   WAITING,  NONE,       false
          WAITING,  LEADER_AFTER_CHILD, AUTOMATIC, 0,    10,  RETRYING, REOPEN,     false
          RETRYING, NONE,           AUTOMATIC,  0,       99,  RETRYING, NONE,       false
          """)
  void theNextStepFollowsTheSourceAndThePolicy(
      Stage stage,
      Source source,
      Repair policy,
      int retries,
      long now,
      Stage next,
      Action action,
      boolean counted) {
    var found = new Damaged(stage, "a bad block", OptionalLong.empty(), false, retries, 0, 0);
    var step = new RebuildPlanner(10, now).next(found, source, policy);
    assertEquals(
        List.of(next, action, counted),
        List.of(step.next().stage(), step.action(), step.next().isCounted()));
  }

  @Test
  void aRequestNeedsNoPermissionAndIsNotCounted() {
    var found = new Damaged(Stage.SERVING, "", OptionalLong.of(7), false, 0, 0, 0);
    for (Repair policy : Repair.values()) {
      assertEquals(
          new RebuildPlanner.Step(found.in(Stage.WAITING), Action.REOPEN),
          new RebuildPlanner(10, 0).next(found, Source.LEADER, policy));
    }
  }
}
