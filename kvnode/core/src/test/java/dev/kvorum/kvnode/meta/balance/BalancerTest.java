package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.BeginMove;
import dev.kvorum.kvnode.meta.MemberCommand.Leave;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.MemberCommand.Retract;
import dev.kvorum.kvnode.meta.NodeCommand.NodeBooted;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDied;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.NodeCommand.NodeRevived;
import dev.kvorum.kvnode.meta.NodeCommand.NodeUndrained;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.OperationCommand.Finish;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.OperationImpact;
import dev.kvorum.kvnode.meta.RangeCommand.Absorb;
import dev.kvorum.kvnode.meta.RangeCommand.BeginMerge;
import dev.kvorum.kvnode.meta.RangeCommand.BeginSplit;
import dev.kvorum.kvnode.meta.RangeCommand.Retire;
import dev.kvorum.kvnode.meta.RangeCommand.Unfreeze;
import dev.kvorum.kvnode.meta.StopPermitCommand.EndPermit;
import dev.kvorum.kvnode.meta.StopPermitCommand.GrantPermit;
import dev.kvorum.kvnode.meta.shards.HashRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BalancerTest {

  private static final long A = 100;
  private static final long B = 101;
  private static final long C = 102;
  private static final long D = 103;
  private static final long E = 104;

  @Test
  void aBalancedClusterIsLeftAlone() {
    new BalancerFixture(3, 3, 3).assertNoStep();
  }

  @Test
  void aDeadVoterGoesBeforeItsSuccessorVotes() {
    BalancerFixture cluster = lostNode();
    long dead = cluster.shard(2).placeOn(D).orElseThrow().replica();
    cluster.next(new AddLearner(2, 1, A, cluster.now)).reaches(2);
    long learner = cluster.shard(2).placeOn(A).orElseThrow().replica();
    cluster.behind.add(learner);
    cluster.assertNoStep();
    cluster.behind.clear();
    cluster.next(new Leave(2, 2, dead, cluster.now)).reaches(2);
    cluster.next(new Promote(2, 3, learner, cluster.now)).reaches(2);
    cluster.next(Finish.class);
    cluster.assertNoStep();
  }

  /** The last of four nodes has died, and its replica of shard 2 is to go to the first. */
  private static BalancerFixture lostNode() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 2);
    cluster.silent.add(D);
    cluster.next(new NodeDied(D, 0));
    BeginMove move = cluster.next(BeginMove.class);
    assertEquals(
        new BeginMove(2, 1, D, A, OperationCause.REPAIR, "node 3 is dead", cluster.now), move);
    assertEquals(0, cluster.next(Leave.class).shard(), "a learner of meta");
    return cluster.reaches(0);
  }

  @Test
  void aMoveOfALiveVoterHandsTheLeadOverAndGoesOnlyWhenItsSuccessorVotes() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 1).does(new NodeDrained(A));
    long old = cluster.shard(1).placeOn(A).orElseThrow().replica();
    assertEquals(OperationCause.DRAIN, cluster.next(BeginMove.class).cause());
    cluster.next(AddLearner.class);
    cluster.reaches(1).next(Promote.class);
    cluster.reaches(1);
    var transfer =
        assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertEquals(1, transfer.shard());
    cluster.transferring.add(1L);
    cluster.assertNoStep();
    cluster.transferring.clear();
    cluster.leaders.put(1L, transfer.toNode());
    cluster.next(new Leave(1, 3, old, cluster.now)).reaches(1).next(Finish.class);
    assertEquals(Set.of(B, C, D), Set.copyOf(cluster.shard(1).nodes()));
  }

  @Test
  void noStepIsGivenToAShardWithoutACaughtUpMajority() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 2);
    cluster.silent.add(D);
    cluster.behind.add(cluster.shard(2).placeOn(B).orElseThrow().replica());
    cluster.next(NodeDied.class);
    assertEquals(0, cluster.next(Leave.class).shard(), "a learner of meta");
    cluster.reaches(0).assertNoStep();
    cluster.assertBlocked("a majority of its replicas has to be heard and caught up first");
  }

  @Test
  void aDeadNodeThatIsBackKeepsItsReplicas() {
    BalancerFixture cluster = lostNode();
    assertEquals(2, cluster.next(AddLearner.class).shard());
    cluster.reaches(2).silent.clear();
    cluster.next(new NodeRevived(D));
    assertEquals(0, cluster.next(AddLearner.class).shard(), "meta's learner");
    cluster.reaches(0).next(Abort.class);
    cluster.next(Leave.class);
    cluster.reaches(2).assertNoStep();
    assertEquals(Set.of(B, C, D), Set.copyOf(cluster.shard(2).nodes()));
  }

  @Test
  void aPromotionThatADeathMakesVainIsTakenBack() {
    BalancerFixture cluster = new BalancerFixture(5, 3, 1).does(new NodeDrained(B));
    cluster.next(BeginMove.class);
    cluster.next(AddLearner.class);
    long to = cluster.state.moves().findFirst().orElseThrow().to();
    cluster.reaches(1).next(Promote.class);
    cluster.assertNoStep();
    cluster.silent.add(to);
    cluster.next(NodeDied.class);
    cluster.next(Retract.class);
  }

  @Test
  void tooFewNodesForTheReplicationFactorIsWaitingUntilAnotherJoins() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1).does(new NodeDrained(B));
    cluster.assertNoStep();
    cluster.assertBlocked("node 1 can't be emptied before another node is there");
    cluster.does(new NodeJoined(D, 3, 1, "h:1", ""));
    cluster.next(AddLearner.class);
    BeginMove move = cluster.next(BeginMove.class);
    assertEquals(B, move.from());
    assertEquals(D, move.to());
  }

  @Test
  void aNodeThatIsUndrainedKeepsTheReplicasThatAreLeft() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 1).does(new NodeDrained(B));
    cluster.next(BeginMove.class);
    cluster.does(new NodeUndrained(B)).next(Abort.class);
    cluster.assertNoStep();
  }

  @Test
  void fourMovesAtATimeIntoANode() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 8).does(new NodeDrained(B));
    cluster.does(new NodeJoined(D, 3, 1, "h:1", ""));
    cluster.next(AddLearner.class);
    for (long shard = 1; shard <= 4; shard++) {
      cluster.next(BeginMove.class);
      assertEquals(shard, cluster.next(AddLearner.class).shard());
    }
    cluster.assertNoStep();
  }

  @Test
  void replicasGoToZonesThatHaveNone() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1);
    zoned(cluster, A, "x");
    zoned(cluster, B, "x");
    zoned(cluster, C, "y");
    cluster.assertNoStep();
    cluster.does(new NodeJoined(D, 3, 1, "h:1", "z"));
    cluster.next(AddLearner.class);
    cluster.reaches(0);
    Promote meta = cluster.next(Promote.class);
    assertEquals(0, meta.shard());
    BeginMove move = cluster.next(BeginMove.class);
    assertEquals(OperationCause.BALANCE, move.cause());
    assertEquals(D, move.to());
    assertTrue(move.from() == A || move.from() == B);
  }

  private static void zoned(BalancerFixture cluster, long node, String zone) {
    cluster.does(new NodeBooted(node, 1, "h:1", zone));
  }

  @Test
  void splitsGoFromTheHighestBoundaryDownAndChildrenAreNotSplitAgain() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1).does(wanted(4));
    long quarter = HashRange.END / 4;
    cluster.next(new BeginSplit(1, 1, 1, 3 * quarter));
    cluster.assertNoStep();
    cluster.reaches(1);
    cluster.next(new BeginSplit(1, 1, 2, 2 * quarter)).reaches(1);
    cluster.next(new BeginSplit(1, 1, 3, quarter)).reaches(1);
    cluster.next(Finish.class);
    assertEquals(4, cluster.state.shardsOf(ClusterState.DEFAULT_KEYSPACE).size());
  }

  @Test
  void aSplitCountsTowardsTheLimitUntilItsChildHasALeader() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1).does(wanted(16));
    for (long child = 2; child < 2 + BalancerFixture.RULES.splitsMax(); child++) {
      cluster.next(BeginSplit.class);
      cluster.reaches(1).withoutLeader.add(child);
    }
    cluster.assertNoStep();
    cluster.assertBlocked("it needs a leader first");

    cluster.withoutLeader.remove(2L);

    cluster.next(BeginSplit.class);
  }

  @Test
  void aShardThatStillTakesDataOverIsNotSplit() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1).does(wanted(2));
    cluster.adopting.add(cluster.shard(1).replicas().getFirst().replica());
    cluster.assertNoStep();
    cluster.assertBlocked("still to take over data");
  }

  @Test
  void aMergeIsDecidedWhenEveryReplicaOfTheDonorHasTheFreeze() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.next(BeginMerge.class);
    long slow = cluster.shard(2).replicas().getLast().replica();
    cluster.behind.add(slow);
    cluster.assertNoStep();
    cluster.behind.clear();
    cluster.next(Absorb.class);
    cluster.reaches(1).adopting.add(cluster.shard(1).replicas().getLast().replica());
    cluster.assertNoStep();
    cluster.adopting.clear();
    cluster.next(Retire.class);
    cluster.next(Finish.class);
    cluster.next(Finish.class);
    cluster.assertNoStep();
  }

  /**
   * Otherwise a donor goes while another replica on its node still needs its data, and that one
   * can't be opened after a restart.
   */
  @Test
  void aShardOfWhichANodeHasStillToSpeakIsNotMerged() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.untold.add(cluster.shard(2).replicas().getFirst().replica());
    cluster.assertNoStep();
    cluster.assertBlocked("still to take over data");
    cluster.untold.clear();
    cluster.next(BeginMerge.class);
  }

  @Test
  void aFreezeOfAnEarlierMergeDoesNotCount() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.next(BeginMerge.class);
    cluster.thawed.add(2L);
    cluster.assertNoStep();
    cluster.thawed.clear();
    cluster.next(Absorb.class);
  }

  @Test
  void aMergeThatTakesTooLongIsGivenUpAndNotTriedAtOnceAgain() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.next(BeginMerge.class);
    cluster.behind.add(cluster.shard(2).replicas().getLast().replica());
    cluster.now += BalancerFixture.RULES.freezeMillis();
    cluster.next(Unfreeze.class);
    cluster.reaches(2).next(Finish.class);
    cluster.behind.clear();
    cluster.assertNoStep();
    cluster.now += BalancerFixture.RULES.mergeAgainMillis();
    cluster.next(BeginMerge.class);
  }

  @Test
  void noMergeBeginsWhileAReplicaIsAway() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.behind.add(cluster.shard(1).replicas().getLast().replica());
    cluster.assertNoStep();
    cluster.assertBlocked("all its replicas have to be heard and caught up");
  }

  @Test
  void aDonorIsBroughtToWhereItsReceiverIs() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 2).does(wanted(1));
    BeginMove move = cluster.next(BeginMove.class);
    assertEquals(OperationCause.ALIGN, move.cause());
    assertEquals(2, move.shard());
    assertEquals(D, move.from());
    assertEquals(A, move.to());
  }

  @Test
  void nothingRiskyBeginsWhileANodeMayStop() {
    BalancerFixture cluster = new BalancerFixture(4, 3, 2);
    cluster.does(new GrantPermit(A, cluster.now, cluster.now + 1_000)).does(wanted(1));
    cluster.does(new NodeDrained(B)).assertNoStep();
    cluster.assertBlocked("node 0 may be stopped now");
    cluster.now += 1_000;
    cluster.next(EndPermit.class);
    cluster.next(BeginMove.class);
  }

  @Test
  void aFrozenShardIsDecidedUponEvenWhileANodeMayStop() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 2).does(wanted(1));
    cluster.next(BeginMerge.class);
    cluster.does(new GrantPermit(A, cluster.now, cluster.now + 60_000)).next(Absorb.class);
  }

  @Test
  void aPermitEndsWhenItsNodeIsBackAndCaughtUp() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1);
    cluster.does(new GrantPermit(A, cluster.now, cluster.now + 60_000)).assertNoStep();
    cluster.silent.add(A);
    cluster.leaders.replaceAll((_, _) -> B);
    cluster.does(new NodeBooted(A, 1, "h:1", ""));
    cluster.silent.clear();
    cluster.behind.add(cluster.shard(1).placeOn(A).orElseThrow().replica());
    cluster.assertNoStep();
    cluster.behind.clear();
    cluster.next(EndPermit.class);
  }

  @Test
  void leadersAreEvenedOut() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 3);
    cluster.leaders.replaceAll((_, _) -> A);
    var transfer =
        assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertTrue(transfer.toNode() == B || transfer.toNode() == C);
    cluster.transferring.add(transfer.shard());
    cluster.assertNoStep();
  }

  @Test
  void noLeaderGoesToANodeThatHasJustStartedUnlessItsOwnHas() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 3);
    cluster.leaders.replaceAll((_, _) -> A);
    cluster.warmingUp.addAll(Set.of(B, C));
    cluster.assertNoStep();
    cluster.warmingUp.add(A);
    assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    cluster.warmingUp.removeAll(Set.of(A, B));
    var transfer =
        assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertEquals(B, transfer.toNode());
  }

  /** The first node leads two and the fourth none, but has no replica of either. */
  @Test
  void leadersAreEvenedOutThroughAThirdNodeIfNeedBe() {
    BalancerFixture cluster = new BalancerFixture(5, 3, 5);
    cluster.leaders.putAll(Map.of(1L, A, 2L, B, 3L, C, 4L, E, 5L, A));
    var last = assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertEquals(2, last.shard());
    assertEquals(D, last.toNode());
    cluster.leaders.put(2L, D);
    var first = assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertEquals(B, first.toNode());
    cluster.leaders.put(first.shard(), B);
    cluster.assertNoStep();
  }

  /** Otherwise the dead node counts as the fifth, and keeps its vote for ever. */
  @Test
  void aReplacedNodeLeavesMetaThoughItsSuccessorHasBecomeTheFifthVoter() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1);
    long successor = D + 1;
    cluster
        .does(new NodeJoined(D, 3, 1, "h:1", ""))
        .does(new NodeJoined(successor, 2, 1, "h:1", ""));
    for (long node : List.of(D, successor)) {
      cluster.does(new AddLearner(0, cluster.shard(0).epoch(), node, cluster.now)).reaches(0);
      long learner = cluster.shard(0).replicaOn(node).orElseThrow();
      cluster.does(new Promote(0, cluster.shard(0).epoch(), learner, cluster.now)).reaches(0);
    }
    cluster.silent.add(C);
    cluster.does(new NodeDied(C, 0));

    var context = new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES);
    var step =
        assertInstanceOf(BalancerStep.Commit.class, MetaMembersPlanner.next(context).orElseThrow());
    assertEquals(
        cluster.shard(0).replicaOn(C).orElseThrow(),
        assertInstanceOf(Leave.class, step.command()).replica());
  }

  @Test
  void metaGetsTwoMoreVotersAtATime() {
    BalancerFixture cluster = new BalancerFixture(3, 3, 1).does(new NodeJoined(D, 3, 1, "h:1", ""));
    cluster.next(new AddLearner(0, 1, D, cluster.now)).reaches(0).assertNoStep();
    cluster.does(new NodeJoined(E, 4, 1, "h:1", ""));
    cluster.next(AddLearner.class);
    cluster.reaches(0).next(Promote.class);
    cluster.reaches(0).next(Promote.class);
    cluster.reaches(0);
    assertEquals(5, cluster.shard(0).voters().size());
  }

  private static WantShards wanted(int shards) {
    return new WantShards(
        ClusterState.DEFAULT_KEYSPACE, shards, "asked", OperationImpact.NONE, 1_000_000);
  }
}
