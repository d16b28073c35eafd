package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.ScriptedCluster.AT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.ComparisonCommand.Attempt;
import dev.kvorum.kvnode.meta.ComparisonCommand.Compared;
import dev.kvorum.kvnode.meta.ComparisonCommand.Failed;
import dev.kvorum.kvnode.meta.status.ComparisonSummary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What meta records of comparisons, and the verdict that follows. */
class ComparisonCommandTest {
  private static final long DAY = 86_400_000;

  private final ScriptedCluster cluster =
      new ScriptedCluster(
          ScriptedCluster.formed(3, 3, 2).state.withLevel(ReplayLevels.REPLACEMENTS_IN_PLACE - 1));

  @Test
  void replicasAreEqualWhileAllShardsHaveARecentResult() {
    cluster.does(result(1));
    assertEquals("UNKNOWN shard 2 has not been compared yet", verdict(AT));
    cluster.does(result(2));
    assertEquals("EQUAL ", verdict(AT + 2 * DAY));
    assertEquals(
        "UNKNOWN shard 1 has not been compared for more than two intervals",
        verdict(AT + 2 * DAY + 1));
  }

  @Test
  void aRequestedRoundWithASilentVoterEndsAsUnknown() {
    cluster
        .does(result(1))
        .does(result(2))
        .does(new Failed(attempt(1), AT, "node 2 doesn't answer"));
    assertEquals("EQUAL ", verdict(AT), "an attempt of the schedule");

    cluster.state = new ComparisonCommand.Requested().next(cluster.state);
    cluster.does(result(2));
    assertTrue(summary(AT).running());
    cluster.does(new Failed(attempt(1), AT, "node 2 doesn't answer"));
    assertFalse(summary(AT).running());
    assertEquals("UNKNOWN shard 1 could not be compared: node 2 doesn't answer", verdict(AT));
  }

  @Test
  void neitherAFailureNorALateResultClearsASuspect() {
    Compared late = result(1);
    cluster.does(result(1, -2)).ignores(late).does(new Failed(attempt(1), AT, "silent"));
    assertEquals("DIFFERENT 1 replica differs from the others", verdict(AT));
    cluster.does(result(1));
    assertEquals(List.of(), cluster.shard(1).suspects());
  }

  @Test
  void aSplitPassesSuspectsOnAndEndsARunningComparison() {
    cluster.does(result(1, -2));
    Compared running = result(1);
    cluster.does(new OperationCommand.WantShards("default", 3, "asked", OperationImpact.NONE, AT));
    cluster.does(new RangeCommand.BeginSplit(1, 1, 1, 1000)).ignores(running).reaches(1);
    assertEquals(List.of(cluster.placeOn(3, -2)), cluster.shard(3).suspects());
    assertEquals("DIFFERENT 2 replicas differ from the others", verdict(AT));
  }

  @Test
  void aMergeUnitesSuspects() {
    cluster.does(result(1, -1)).does(result(2, -2));
    cluster.does(new OperationCommand.WantShards("default", 1, "asked", OperationImpact.NONE, AT));
    cluster.does(new RangeCommand.BeginMerge(1, 1, 1, 2, 1, "fewer", AT));
    cluster.does(new RangeCommand.Absorb(2, 42, AT)).reaches(1);
    assertEquals(
        List.of(true, true, false),
        LongStream.of(-1, -2, -3).mapToObj(cluster.shard(1)::isSuspect).toList());
    assertEquals("DIFFERENT 2 replicas differ from the others", verdict(AT));
  }

  @Test
  void aShardIsComparedAgainAfterAReplacementWhateverHasFailedBefore() {
    cluster.does(result(1)).does(result(2)).does(new Failed(attempt(1), AT, "silent"));
    long old = cluster.placeOn(1, -2).replica();
    cluster.does(new MemberCommand.BeginReplace(1, 1, old, "asked", AT));
    cluster.does(new MemberCommand.Leave(1, 1, old, AT)).reaches(1);
    assertEquals("UNKNOWN shard 1 has not been compared since a replica was replaced", verdict(AT));
    assertTrue(summary(AT).running());
  }

  @Test
  void nothingIsEqualWhereNothingIsCompared() {

    cluster.state = ScriptedCluster.formed(1, 1, 2).state;
    assertEquals(
        "UNKNOWN no shard of a serving Raft keyspace has two replicas to compare", verdict(AT));
  }

  private Attempt attempt(long shard) {
    return Attempt.of(cluster.state, cluster.shard(shard));
  }

  private Compared result(long shard, long... suspectNodes) {
    List<Long> suspects =
        LongStream.of(suspectNodes)
            .mapToObj(node -> cluster.placeOn(shard, node).replica())
            .toList();
    return new Compared(attempt(shard), AT, suspects, List.of());
  }

  private ComparisonSummary summary(long nowMillis) {
    return ComparisonSummary.of(cluster.state, Optional.of(Duration.ofDays(1)), nowMillis);
  }

  private String verdict(long nowMillis) {
    return summary(nowMillis).verdict() + " " + summary(nowMillis).reason();
  }
}
