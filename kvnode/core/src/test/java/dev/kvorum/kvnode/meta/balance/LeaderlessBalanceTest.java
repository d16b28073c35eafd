package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.leaderless.Version;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MemberCommand;
import dev.kvorum.kvnode.meta.MemberCommand.Release;
import dev.kvorum.kvnode.meta.MemberCommand.SettleDeletions;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.NodeCommand;
import dev.kvorum.kvnode.meta.NodeCommand.NodeDied;
import dev.kvorum.kvnode.meta.NodeCommand.NodeJoined;
import dev.kvorum.kvnode.meta.NodeCommand.NodeLost;
import dev.kvorum.kvnode.meta.OperationCause;
import dev.kvorum.kvnode.meta.OperationCommand;
import dev.kvorum.kvnode.meta.RequestValidation;
import dev.kvorum.kvnode.meta.balance.ClusterObservation.LeaderlessReport;
import dev.kvorum.kvnode.meta.nodes.NodeHealth;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.IntendedRole;
import dev.kvorum.kvnode.meta.shards.Placement;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shards of leaderless keyspaces: their deletions, and replicas that have left. */
class LeaderlessBalanceTest {

  private static final long KEPT = BalancerFixture.RULES.deletionsKeptMillis();
  private static final long NOW = 10 * KEPT;
  private static final long LOST = 102;
  private static final long SPARE = 101;

  private final BalancerFixture cluster = new BalancerFixture(4, 3, 1);
  private long carts;

  @BeforeEach
  void create() {
    cluster.does(
        new KeyspaceCommand.Create(
            "carts",
            EngineKind.MEMORY,
            List.of(new KeyspaceCommand.ShardNodes(List.of(100L, 103L, LOST))),
            0,
            0,
            0,
            cluster.now,
            KeyspaceMode.LEADERLESS,
            HistoryKeeps.KEYS));
    carts = cluster.state.allShardsOf("carts").findFirst().orElseThrow().id();
    cluster.reaches(carts);
  }

  private ShardDescriptor shard() {
    return cluster.shard(carts);
  }

  /** Every replica has compared its keys with these nodes. */
  private void report(boolean isWhole, long deletions, List<Long> sweptNodes) {
    for (Placement place : shard().replicas()) {
      cluster.leaderless.put(
          place.replica(),
          new LeaderlessReport(
              shard().epoch(), isWhole ? shard().epoch() : 0, deletions, NOW, sweptNodes));
    }
  }

  @Test
  void aReplicaIsNotReplacedOnItsNode() {
    assertTrue(
        RequestValidation.replace(cluster.state, carts, LOST)
            .orElseThrow()
            .why()
            .contains("leaderless"));
  }

  @Test
  void deletionsAreForgottenWhenAllReplicasHaveThem() {
    report(true, 0, List.of());
    assertEquals(Optional.empty(), next());
    report(true, 5, List.of());
    SettleDeletions closed = next(SettleDeletions.class);
    assertEquals(0, closed.deletions().forgotten());
    assertTrue(closed.deletions().closed() < Version.firstAt(NOW), "a write may be on its way");
    report(true, 5, List.of());
    Placement away = shard().replicas().getLast();
    cluster.leaderless.put(
        away.replica(), new LeaderlessReport(shard().epoch(), 0, 5, NOW, List.of()));
    assertEquals(Optional.empty(), next());
    report(true, 5, List.of());
    SettleDeletions forgotten = next(SettleDeletions.class);
    assertEquals(closed.deletions().closed(), forgotten.deletions().forgotten());
  }

  @Test
  void aReplicaThatHasLeftStaysUntilAMajorityHasItsKeys() {
    loseTheNode();
    cluster.silent.clear();
    report(true, 0, List.of(SPARE));
    assertEquals(Optional.empty(), next());
    report(true, 0, List.of(SPARE, LOST));
    next(Release.class);
    assertTrue(shard().placeOn(LOST).isEmpty());
  }

  @Test
  void aReplicaOnALostDiskGoesWhenItsNodeIsReplaced() {
    loseTheNode();
    int ordinal = cluster.state.node(LOST).orElseThrow().ordinal();
    cluster.does(new NodeJoined(200, ordinal, 1, "new:1", ""));
    next(Release.class);
    assertEquals(Optional.empty(), next());
    assertTrue(cluster.state.node(LOST).isEmpty());
  }

  @Test
  void aLostNodeIsGivenUpOnRequest() {
    loseTheNode();
    long epoch = shard().epoch();
    assertTrue(
        RequestValidation.remove(cluster.state, LOST).orElseThrow().why().contains("--lost"));
    assertEquals(Optional.empty(), RequestValidation.removeLost(cluster.state, LOST));
    cluster.does(new NodeLost(LOST));
    assertTrue(shard().placeOn(LOST).isEmpty() && shard().epoch() == epoch + 1);
    assertTrue(cluster.state.node(LOST).isEmpty());
  }

  @Test
  void aNodeIsNotGivenUpBeforeOthersHaveItsReplicas() {
    var lost = new NodeLost(LOST);
    assertSame(cluster.state, lost.next(cluster.state), "it answers");
    cluster.silent.add(LOST);
    cluster.next(new NodeDied(LOST, 0));
    assertSame(cluster.state, lost.next(cluster.state), "its replicas still vote");
    assertTrue(RequestValidation.removeLost(cluster.state, LOST).isPresent());
  }

  /** Otherwise the move waits for the silent replica, and its repair for the move. */
  @Test
  void aMoveEndsWithItsOldReplicaInPlaceWhenAnotherOneIsDamaged() {
    cluster.does(
        new MemberCommand.BeginMove(
            carts, shard().epoch(), 100, SPARE, OperationCause.ASKED, "asked", cluster.now));
    cluster
        .does(new MemberCommand.AddLearner(carts, shard().epoch(), SPARE, cluster.now))
        .reaches(carts);
    long arrived = shard().replicaOn(SPARE).orElseThrow();
    cluster
        .does(new MemberCommand.Promote(carts, shard().epoch(), arrived, cluster.now))
        .reaches(carts);
    damageReplica();
    cluster.silent.add(LOST);

    var context = new BalancerContext(cluster.state, cluster.observation(), BalancerFixture.RULES);
    var step =
        assertInstanceOf(BalancerStep.Commit.class, MoveProgress.next(context).orElseThrow());
    assertEquals(
        "the replica on node 2 is damaged, so node 0 keeps its replica",
        assertInstanceOf(OperationCommand.Abort.class, step.command()).why());
  }

  @Test
  void aDamagedReplicaIsReplacedWhileTheDrainOfItsNodeHasNowhereToGo() {
    cluster.does(new NodeCommand.NodeDrained(SPARE)).does(new NodeCommand.NodeDrained(LOST));
    long damaged = damageReplica();

    assertEquals(Optional.empty(), next());
    assertEquals(IntendedRole.LEAVING, shard().place(damaged).orElseThrow().standing());
    report(true, 0, List.of(100L, 103L, LOST));
    var _ = next(Release.class);
    assertEquals(Optional.empty(), next());

    assertEquals(List.of(100L, LOST, 103L), shard().votingNodes().stream().sorted().toList());
    assertEquals(Optional.empty(), shard().place(damaged));
  }

  private long damageReplica() {
    long replica = shard().replicaOn(LOST).orElseThrow();
    var damage =
        new NodeHealth.DamagedReplica(replica, carts, false, NodeHealth.Repair.AUTOMATIC, "a bit");
    cluster.health.put(
        LOST,
        new NodeHealth(
            0,
            NodeHealth.Disk.OK,
            0,
            0,
            List.of(),
            List.of(),
            List.of(damage),
            "",
            List.of(),
            List.of()));
    return replica;
  }

  /** The node's replica of the shard is replaced, but it may have writes that nobody else has. */
  private void loseTheNode() {
    cluster.silent.add(LOST);
    assertEquals(Optional.empty(), next());
    assertEquals(IntendedRole.LEAVING, shard().placeOn(LOST).orElseThrow().standing());
    assertEquals(List.of(100L, SPARE, 103L), shard().votingNodes().stream().sorted().toList());
  }

  private <T extends MemberCommand> T next(Class<T> kind) {
    T command = assertInstanceOf(kind, next().orElseThrow());
    assertEquals(carts, command.shard());
    cluster.does(command).reaches(carts);
    return command;
  }

  /** Takes all steps before the next one that only leaderless shards have. */
  private Optional<MetaCommand> next() {
    for (int i = 0; i < 50; i++) {
      Optional<BalancerStep> step = cluster.next();
      if (step.isEmpty()) {
        return Optional.empty();
      }
      switch (step.get()) {
        case BalancerStep.Commit(Release release, var _) -> {
          return Optional.of(release);
        }
        case BalancerStep.Commit(SettleDeletions settled, var _) -> {
          return Optional.of(settled);
        }
        case BalancerStep.Commit commit -> cluster.does(commit.command());
        case BalancerStep.TransferLeader transfer ->
            cluster.leaders.put(transfer.shard(), transfer.toNode());
      }
      cluster.state.shards().stream()
          .filter(shard -> !shard.isSettled())
          .forEach(shard -> cluster.reaches(shard.id()));
    }
    throw new AssertionError("the cluster doesn't come to rest: " + cluster.next());
  }
}
