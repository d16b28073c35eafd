package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.ComparisonCommand;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetReplicationFactor;
import dev.kvorum.kvnode.meta.MemberCommand.AddLearner;
import dev.kvorum.kvnode.meta.MemberCommand.BeginReplace;
import dev.kvorum.kvnode.meta.MemberCommand.Leave;
import dev.kvorum.kvnode.meta.MemberCommand.Promote;
import dev.kvorum.kvnode.meta.MemberCommand.Retract;
import dev.kvorum.kvnode.meta.MetaJson;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDied;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDrained;
import dev.kvorum.kvnode.meta.Operation;
import dev.kvorum.kvnode.meta.OperationCommand.Abort;
import dev.kvorum.kvnode.meta.OperationCommand.Finish;
import dev.kvorum.kvnode.meta.RequestRefusal;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.StopPermitCommand.GrantPermit;
import dev.kvorum.kvnode.meta.nodes.NodeCapacity;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shard 1 is on the nodes 100, 101 and 102, and 100 leads it. */
class ReplacementTest {
  private static final long SHARD = 1;
  private static final NodeCapacity FULL = new NodeCapacity(1000, 10, 0, true, 1000, 100);

  private BalancerFixture cluster = new BalancerFixture(3, 3, 1);

  @Test
  void theOldReplicaLeavesBeforeANewOneIsBuiltOnItsNode() {
    suspect(101L);
    long old = replicaOn(101);
    replace(101);
    assertEquals(Optional.empty(), RequestValidation.abort(cluster.state, move().id()));

    assertEquals(old, cluster.next(Leave.class).replica());
    cluster.reaches(SHARD);
    assertEquals(101, cluster.next(AddLearner.class).node());
    cluster.reaches(SHARD);
    assertTrue(RequestValidation.abort(cluster.state, move().id()).isPresent());
    cluster.behind.add(replicaOn(101));
    cluster.assertNoStep();
    cluster.behind.clear();
    cluster.next(Promote.class);
    cluster.reaches(SHARD);
    assertEquals(
        cluster.state, MetaJson.decode(MetaJson.encode(cluster.state), ClusterState.class));
    cluster.next(Finish.class);

    cluster.assertNoStep();
    assertNotEquals(old, replicaOn(101));
    assertEquals(3, cluster.shard(SHARD).voters().size());
    assertEquals(List.of(), cluster.shard(SHARD).suspects());
  }

  @Test
  void nothingLeavesOrIsCopiedWhileASuspectLeadsAndASoundVoterExists() {
    suspect(100L, 101L);
    replace(101);
    cluster.behind.add(replicaOn(102));
    cluster.assertNoStep();
    cluster.assertBlocked("a suspect leads");

    cluster.behind.clear();
    transfersTo(102);
    cluster.next(Leave.class);
    cluster.reaches(SHARD).leaders.put(SHARD, 100L);
    cluster.transferring.add(SHARD);
    cluster.assertNoStep();

    cluster.transferring.clear();
    transfersTo(102);
    cluster.next(AddLearner.class);
  }

  @Test
  void aSuspectHandsOverDuringARollingRestartButNotToTheNodeThatMayStop() {
    suspect(100L);
    cluster.does(new GrantPermit(101, cluster.now, cluster.now + 1000));
    transfersTo(102);
  }

  @Test
  void ifAllAreSuspectsAnyMayBeReplacedAndALeaderHandsOverFirst() {
    suspect(100L, 101L, 102L);
    cluster.assertNoStep();
    replace(100);

    transfersTo(101);
    assertEquals(replicaOn(100), cluster.next(Leave.class).replica());
  }

  @Test
  void aSoundReplicaIsReplacedOnlyIfASoundMajorityStays() {
    assertEquals("", refusal(101));
    suspect(102L);
    assertTrue(refusal(101).contains("is no suspect"));
    assertEquals(cluster.state, begin(101).next(cluster.state));

    cluster = new BalancerFixture(5, 5, 1);
    suspect(102L);
    assertEquals("", refusal(101));
  }

  @Test
  void aComparisonThatEndsMeanwhileSavesTheLastSoundReplica() {
    replace(101);
    suspect(100L, 102L);

    assertTrue(cluster.next(Abort.class).why().contains("is no suspect"));
    transfersTo(101);
  }

  @Test
  void metaAndTheOnlyReplicaAreRefused() {
    assertTrue(RequestValidation.replace(cluster.state, ShardDescriptor.META, 101).isPresent());
    ShardDescriptor meta = cluster.shard(ShardDescriptor.META);
    var ofMeta =
        new BeginReplace(meta.id(), meta.epoch(), meta.voters().getLast().replica(), "", 1);
    assertEquals(cluster.state, ofMeta.next(cluster.state));

    cluster = new BalancerFixture(1, 1, 1);
    assertTrue(refusal(100).contains("no other replica"));
  }

  @Test
  void theOldReplicaStaysWhileAnotherLagsOrAChildNeedsItOrANodeMayStop() {
    replace(101);
    cluster.behind.add(replicaOn(102));
    cluster.assertNoStep();
    cluster.assertBlocked("a majority without");

    cluster.behind.clear();
    cluster.adopting.add(replicaOn(101));
    cluster.assertNoStep();

    cluster.adopting.clear();
    cluster.does(new GrantPermit(102, cluster.now, cluster.now + 1000)).assertNoStep();
  }

  @Test
  void aDeathDuringTheRemovalTakesItBackAndEndsTheReplacement() {
    long old = replicaOn(101);
    replace(101);
    cluster.next(Leave.class);
    cluster.silent.add(102L);

    cluster.next(NodeDied.class);
    cluster.next(Retract.class);
    cluster.reaches(SHARD);
    assertTrue(cluster.next(Abort.class).why().contains("dead nodes"));
    assertEquals(IntendedRole.VOTER, cluster.shard(SHARD).place(old).orElseThrow().standing());
  }

  @Test
  void aCopyThatFillsItsDiskIsGivenUp() {
    replace(101);
    cluster.next(Leave.class);
    cluster.reaches(SHARD).next(AddLearner.class);
    cluster.reaches(SHARD).capacity = node -> node == 101 ? FULL : NodeCapacity.UNKNOWN;

    assertTrue(cluster.next(Abort.class).why().contains("full"));
  }

  @Test
  void aSoundLeaderWithAFullDiskDoesNotHandOverToASuspect() {
    suspect(101L, 102L);
    cluster.leaders.put(ShardDescriptor.META, 101L);
    cluster.capacity = node -> node == 100 ? FULL : NodeCapacity.UNKNOWN;

    cluster.assertNoStep();
    assertEquals(
        "its replica of shard 1 is a suspect",
        cluster.plan().leaderEligibility().getLast().objection());
  }

  @Test
  void aSuspectDoesNotBecomeTheOnlyReplicaWhileTheSoundOnesDrain() {
    suspect(101L);
    cluster.does(new SetReplicationFactor(Keyspace.FIRST, 1));
    cluster.does(new NodeDrained(100)).does(new NodeDrained(102));

    var context = new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES);
    BalancerStep step = RepairPlanner.next(context).orElseThrow();

    var commit = assertInstanceOf(BalancerStep.Commit.class, step);
    assertEquals(replicaOn(101), assertInstanceOf(Leave.class, commit.command()).replica());
  }

  @Test
  void aLowerFactorWaitsWhileNobodyKnowsWhichReplicaIsRight() {
    suspect(100L, 101L, 102L);
    cluster.does(new SetReplicationFactor(Keyspace.FIRST, 1));
    cluster.assertNoStep();
    cluster.assertBlocked("replace the wrong ones");
  }

  private void suspect(Long... nodes) {
    cluster.does(
        new ComparisonCommand.Compared(
            ComparisonCommand.Attempt.of(cluster.state, cluster.shard(SHARD)),
            cluster.now,
            Stream.of(nodes).map(this::replicaOn).toList(),
            List.of()));
  }

  /** An old log began it: the old replica leaves first, and the balancer takes each step. */
  private void replace(long node) {
    assertEquals("", refusal(node));
    cluster.state = FormedCluster.atLevel(cluster.state, FeatureLevel.FIRST);
    cluster.does(begin(node));
    cluster.state = FormedCluster.atLevel(cluster.state, FeatureLevel.OLDEST);
  }

  private BeginReplace begin(long node) {
    return new BeginReplace(
        SHARD, cluster.shard(SHARD).epoch(), replicaOn(node), "asked", cluster.now);
  }

  private String refusal(long node) {
    return RequestValidation.replace(cluster.state, SHARD, node)
        .map(RequestRefusal::why)
        .orElse("");
  }

  private void transfersTo(long node) {
    var step = assertInstanceOf(BalancerStep.TransferLeader.class, cluster.next().orElseThrow());
    assertEquals(List.of(SHARD, node), List.of(step.shard(), step.toNode()));
    cluster.leaders.put(SHARD, node);
  }

  private long replicaOn(long node) {
    return cluster.shard(SHARD).replicaOn(node).orElseThrow();
  }

  private Operation move() {
    return cluster.state.moveOf(SHARD).orElseThrow();
  }
}
