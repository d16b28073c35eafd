package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.admin.AdminLevel;
import dev.kvorum.kvnode.GoldenFiles;
import dev.kvorum.kvnode.access.Grant;
import dev.kvorum.kvnode.access.RateLimits;
import dev.kvorum.kvnode.access.Right;
import dev.kvorum.kvnode.access.StoredToken;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.map.BootstrapRecord;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.map.InitialStateTest;
import dev.kvorum.kvnode.meta.nodes.Topology;
import dev.kvorum.kvnode.meta.shards.DeletionBounds;
import dev.kvorum.kvnode.meta.shards.DifferingKey;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardComparison;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** JSON that disks, logs and other programs hold. {@code -Dgolden.record=true} writes it anew. */
class MetaJsonTest {

  private static final long AT = ScriptedCluster.AT;

  private static final UserCommand PUT_USER =
      new UserCommand.PutUser(
          0,
          "orders",
          List.of(new Grant("default", "orders/", List.of(Right.values()))),
          AdminLevel.VIEW);
  private static final UserCommand ADD_TOKEN =
      new UserCommand.AddToken(1, "orders", UserCommandTest.token(1, AT, StoredToken.NEVER));

  @Test
  void theStateOfAClusterIsThisText() throws IOException {
    check("cluster-state.json", atFirstLevel(3, 3, 2));
  }

  /** With nodes of every kind, and much under way. */
  @Test
  void theStateOfABusyClusterIsThisText() throws IOException {
    check("cluster-state-busy.json", busy());
  }

  /** A state of the first feature level has no such member. */
  @Test
  void theFeatureLevelIsPartOfTheTextFromTheSecondOn() {
    ClusterState first = atFirstLevel(3, 3, 2);
    ClusterState second = first.withLevel(2);
    String text = new String(MetaJson.encode(second), StandardCharsets.UTF_8);
    assertTrue(text.endsWith(",\"level\":2}"), text);
    assertEquals(second, decode(text, ClusterState.class));
  }

  /** With a keyspace that is being made, one that is full, and a dropped one. */
  @Test
  void theStateOfAClusterWithKeyspacesIsThisText() throws IOException {
    ScriptedCluster cluster = new ScriptedCluster(atFirstLevel(4, 3, 1));
    cluster.does(KeyspaceCommandTest.create("dropped", 1)).reaches(2);
    cluster.does(new KeyspaceCommand.Drop(1, 168, AT));
    cluster.does(new KeyspaceStep.Configure(1, List.of(2L))).reaches(2);
    cluster.does(new KeyspaceStep.FreeName(1));
    cluster.does(KeyspaceCommandTest.create("made", 1));
    cluster.does(new KeyspaceCommand.SetDefaultTtl(Keyspace.FIRST, 60_000));
    cluster.does(new KeyspaceCommand.SetQuota(Keyspace.FIRST, 1 << 20));
    cluster.does(new KeyspaceStep.MarkFull(Keyspace.FIRST, true));
    check("cluster-state-keyspaces.json", cluster.state.withLevel(2));
  }

  @Test
  void theStateOfAClusterWhoseKeyspaceIsBeingReplacedIsThisText() throws IOException {
    ScriptedCluster cluster = new ScriptedCluster(atFirstLevel(4, 3, 1));
    cluster.does(RestoreCommandTest.begin("default", 17, true)).reaches(2);
    cluster.does(new RestoreCommand.Replace(1, 168, AT));
    check("cluster-state-restore.json", cluster.state.withLevel(2));
  }

  /** The survivor has only the lower half of its shard. */
  @Test
  void theStateOfAClusterWithASurvivorIsThisText() throws IOException {
    var cluster = new ScriptedCluster(FormedCluster.of(1, 3, 1, 2, 3).withLevel(6));
    long survivor = cluster.placeOn(1, 3).replica();
    var half = new ChooseSurvivors.Choice(HashRange.even(2).getFirst(), survivor, 90);
    cluster
        .does(new NodeCommand.NodeDied(1, 0))
        .does(new NodeCommand.NodeDied(2, 0))
        .does(
            new LossCommand.Fence(
                0, List.of(new LossCommand.ShardEpoch(1, 1)), List.of(1L, 2L), AT))
        .does(new ChooseSurvivors(0, List.of(half)))
        .ignores(new ChooseSurvivors(0, List.of(half)))
        .ignores(new LossCommand.Replace(0, List.of(1L, 2L), List.of(), AT))
        .does(new LossCommand.Replace(0, List.of(1L, 2L), List.of(survivor), AT));
    check("cluster-state-survivors.json", cluster.state);
  }

  @Test
  void theStateOfARecordedRestoreIsThisText() throws IOException {
    ScriptedCluster cluster = new ScriptedCluster(atFirstLevel(4, 3, 1));
    RestoreRun run = RestoreRecordCommandTest.FIRST;
    cluster.does(RestoreRecordCommandTest.start(run, "default", "orders"));
    cluster.does(RestoreRecordCommandTest.begin(run, "default")).reaches(2);
    cluster.does(new RestoreCommand.Replace(1, 168, AT));
    check("cluster-state-recorded-restore.json", cluster.state.withLevel(3));
  }

  /** With deletions that are to be forgotten, and a replica that has left. */
  @Test
  void theStateOfALeaderlessKeyspaceIsThisText() throws IOException {
    ScriptedCluster cluster = new ScriptedCluster(atFirstLevel(4, 3, 1));
    cluster.does(
        new KeyspaceCommand.Create(
            "carts",
            EngineKind.MEMORY,
            List.of(new KeyspaceCommand.ShardNodes(List.of(-1L, -2L, -3L))),
            0,
            0,
            0,
            AT,
            KeyspaceMode.LEADERLESS,
            HistoryKeeps.KEYS));
    cluster.reaches(2);
    var bounds = new DeletionBounds(1 << 20, 0);
    long epoch = cluster.epoch(2);
    cluster.does(new MemberCommand.SettleDeletions(2, epoch, bounds, AT)).reaches(2);
    cluster.does(new MemberCommand.BeginMove(2, epoch + 1, -1, -4, OperationCause.ASKED, "", AT));
    cluster.does(new MemberCommand.AddLearner(2, epoch + 1, -4, AT)).reaches(2);
    long learner = cluster.placeOn(2, -4).replica();
    cluster.does(new MemberCommand.Promote(2, epoch + 2, learner, AT)).reaches(2);
    long leaving = cluster.placeOn(2, -1).replica();
    cluster.does(new MemberCommand.Leave(2, epoch + 3, leaving, AT)).reaches(2);
    check("cluster-state-leaderless.json", cluster.state.withLevel(2));
  }

  /** The files hold the texts that clusters have stored since the first feature level. */
  private static ClusterState atFirstLevel(int nodes, int replicationFactor, int shards) {
    return ClusterMap.initialState(InitialStateTest.record(nodes, replicationFactor, shards))
        .withLevel(FeatureLevel.FIRST);
  }

  private static ClusterState busy() {
    ScriptedCluster cluster = new ScriptedCluster(atFirstLevel(4, 3, 4));
    cluster.does(new NodeCommand.NodeJoined(9, NodeCommand.NodeJoined.NEXT_ORDINAL, 1, "e:1", "z"));
    cluster.does(new NodeCommand.NodeJoined(10, 7, 1, "f:1", "z"));
    cluster.does(new NodeCommand.NodeDrained(10)).does(new NodeCommand.NodeRemoved(10));
    cluster.does(new NodeCommand.NodeDied(-4, 0));
    cluster.does(new OperationCommand.WantShards("default", 3, "asked", OperationImpact.NONE, AT));
    cluster.does(new MemberCommand.BeginMove(1, 1, -1, 9, OperationCause.REPAIR, "lost", AT));
    cluster.does(new MemberCommand.AddLearner(1, 1, 9, AT + 1)).reaches(1);
    cluster.does(new MemberCommand.Promote(1, 2, cluster.placeOn(1, 9).replica(), AT + 2));
    cluster.does(new RangeCommand.BeginSplit(1, 2, 1, HashRange.END / 3));
    cluster.does(new MemberCommand.BeginMove(4, 1, -2, -3, OperationCause.ALIGN, "to merge", AT));
    var operationImpact = new OperationImpact(AT, 9, 0, 3, 4096);
    cluster.does(new OperationCommand.Abort(3, "no more", operationImpact, AT + 5));
    return cluster.does(new StopPermitCommand.GrantPermit(-2, AT, AT + 60_000)).state;
  }

  @Test
  void theCommandsOfMetaAreTheseTexts() throws IOException {
    check("node-booted.json", new NodeCommand.NodeBooted(-2, 7, "host-1:7080", "b"));
    check("form.json", new MetaCommand.Form(atFirstLevel(1, 1, 1)));
    var lines = new StringBuilder();
    for (MetaCommand command : commands()) {
      String text = new String(MetaJson.encode(command), StandardCharsets.UTF_8);
      assertEquals(command, decode(text, MetaCommand.class));
      lines.append(text).append('\n');
    }
    GoldenFiles.META.check("commands.json", lines.toString());
  }

  @Test
  void noCommandIsWithoutItsText() {
    Set<Class<?>> kinds = new HashSet<>();
    commands().forEach(command -> kinds.add(command.getClass()));
    kinds.add(MetaCommand.Form.class);
    assertEquals(leaves(MetaCommand.class), kinds);
  }

  private static Set<Class<?>> leaves(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses())
            .flatMap(below -> leaves(below).stream())
            .collect(Collectors.toSet())
        : Set.of(type);
  }

  private static List<MetaCommand> commands() {
    var attempt = new ComparisonCommand.Attempt(1, 2, 3, ShardComparison.NONE);
    var operationImpact = new OperationImpact(AT, 9, 0, 3, 4096);
    RestoreRun run = RestoreRecordCommandTest.FIRST;
    return List.of(
        new NodeCommand.NodeBooted(-2, 7, "host-1:7080", "b"),
        new NodeCommand.NodeJoined(-2, 3, 1, "host-1:7080", "b"),
        new NodeCommand.NodeDrained(-2),
        new NodeCommand.NodeUndrained(-2),
        new NodeCommand.NodeDied(-2, 7),
        new NodeCommand.NodeRevived(-2),
        new NodeCommand.NodeRemoved(-2),
        new NodeCommand.NodeLost(-2),
        new NodeCommand.NodeGivenUp(-2, 7),
        new NodeCommand.NodeNamed(-2, "node1"),
        new MemberCommand.BeginRepair(1, 2, 3, "damaged", AT),
        new OperationCommand.Rebuilt(3, operationImpact, AT),
        new MemberCommand.BeginMove(
            1, 2, -1, -2, OperationCause.DRAIN, "node 0 is to be emptied", AT),
        new MemberCommand.BeginReplace(1, 2, 30, "somebody asked for it", AT),
        new MemberCommand.AddLearner(1, 2, -2, AT),
        new MemberCommand.Promote(1, 2, 30, AT),
        new MemberCommand.Leave(1, 2, 30, AT),
        new MemberCommand.Release(1, 2, 30, AT),
        new MemberCommand.SettleDeletions(1, 2, new DeletionBounds(1 << 20, 1 << 10), AT),
        new MemberCommand.Retract(1, 2, AT),
        new RangeCommand.BeginSplit(5, 1, 2, 1000),
        new RangeCommand.BeginMerge(5, 1, 2, 3, 4, "fewer shards", AT),
        new RangeCommand.Absorb(6, 42, AT),
        new RangeCommand.Unfreeze(6, AT),
        new RangeCommand.Retire(6, AT),
        new StepCompleted(1, 2, AT),
        new OperationCommand.WantShards("default", 16, "asked", OperationImpact.NONE, AT),
        new OperationCommand.Abort(5, "asked", operationImpact, AT),
        new OperationCommand.Finish(5, operationImpact, AT),
        new StopPermitCommand.GrantPermit(-2, AT, AT + 60_000),
        new StopPermitCommand.EndPermit(-2, AT + 60_000),
        new RaiseLevel(2, List.of(-2L, 1L)),
        new SetLeaderZones(List.of("b", "a")),
        new SetTopology(new Topology(Map.of("m2", "", "m1", "a"), true)),
        new KeyspaceCommand.SetReplicationFactor(3, 5),
        new KeyspaceCommand.Create(
            "orders",
            EngineKind.MEMORY,
            List.of(new KeyspaceCommand.ShardNodes(List.of(-2L, 1L, 3L))),
            60_000,
            3_600_000,
            1 << 20,
            AT),
        new KeyspaceCommand.SetDefaultTtl(1, 60_000),
        new KeyspaceCommand.SetHistory(1, 3_600_000),
        new KeyspaceCommand.SetHistoryKeeps(1, HistoryKeeps.VALUES),
        new KeyspaceCommand.SetQuota(1, 1 << 20),
        new KeyspaceCommand.SetLogWrites(1, true),
        new KeyspaceCommand.SetReadOnly(1, true),
        new UserCommand.SetLimits(1, "orders", new RateLimits(500, 1 << 20)),
        new KeyspaceCommand.Drop(1, 168, AT),
        new KeyspaceCommand.Undrop(1, AT),
        new KeyspaceStep.Configure(1, List.of(3L)),
        new KeyspaceStep.FoundAgain(3, List.of(-2L, 1L, 3L)),
        new LossCommand.Fence(1, List.of(new LossCommand.ShardEpoch(3, 2)), List.of(-2L), AT),
        new LossCommand.Replace(1, List.of(3L), List.of(), AT),
        new LossCommand.Replace(1, List.of(3L), List.of(7L), AT),
        new ChooseSurvivors(1, List.of(new ChooseSurvivors.Choice(HashRange.ALL, 7, 90))),
        new LossCommand.Found(3, new KeyspaceCommand.ShardNodes(List.of(-1L))),
        new KeyspaceStep.FreeName(1),
        new KeyspaceStep.Age(1, 168),
        new KeyspaceStep.Purge(1, AT),
        new KeyspaceStep.MarkFull(1, true),
        new KeyspaceStep.TakeName(1, AT),
        RestoreCommandTest.begin("default", 17, true),
        new RestoreCommand.Cancel(1, AT),
        new RestoreCommand.Open(1, AT),
        new RestoreCommand.Replace(1, 168, AT),
        new RestoreGuardCommand.Begin(
            KeyspaceCommandTest.create("default", 1),
            17,
            new RestoreConditions(List.of(new UUID(1, 2)), List.of(3L), List.of(run))),
        new RestoreGuardCommand.Confirm(1),
        new RestoreLeaseCommand.Begin(RestoreCommandTest.begin("default", 17, true), AT),
        new RestoreLeaseCommand.Renew(1, AT),
        new RestoreLeaseCommand.Abandon(1, AT),
        new RestoreGuardCommand.Reopen(1, "it was written", AT),
        RestoreRecordCommandTest.start(run, "default"),
        new RestoreRecordCommand.Progress(run, 1, 5, AT),
        new RestoreRecordCommand.Fail(run, "a part is missing", AT),
        new StandbyCommand.Begin(
            KeyspaceCommandTest.create("default", 1),
            17,
            new StandbySource(new UUID(1, 2), 3, "orders"),
            99),
        new StandbyCommand.AskSwitch(1, 0, AT),
        new StandbyCommand.EndRounds(1),
        new StandbyCommand.Promote(1, Standby.Phase.FORCED, AT),
        new StandbyCommand.Delete(1, AT),
        new CopierCommand.OpenRound(1, 2, 99, AT),
        new CopierCommand.CommitRound(
            1,
            new StandbyCut(
                3,
                AT,
                AT - 5,
                AT + 5,
                List.of(new StandbyCut.Position(HashRange.ALL, 17, 4, 0)),
                new StandbyCut.Settings(1, 2, HistoryKeeps.RENEWALS, 3, 3, true)),
            99,
            AT),
        new CopierCommand.Report(1, 99, 3, "no node answers", false, AT),
        new CopierCommand.FailSwitch(1, 1, "it took too long"),
        new CopierCommand.Pause(1, 0, new Handover.Heir(new UUID(1, 2), 3, 1), AT),
        new CopierCommand.Resume(1, 1),
        new CopierCommand.Retire(1, 1, AT),
        PUT_USER,
        ADD_TOKEN,
        new UserCommand.RevokeToken(2, "000000000001"),
        new UserCommand.RemoveUser(3, "orders"),
        new ComparisonCommand.Requested(),
        new ComparisonCommand.Compared(
            attempt, AT, List.of(30L), List.of(DifferingKey.of("value", new byte[] {'k'}))),
        new ComparisonCommand.Failed(attempt, AT, "node 2 isn't connected"));
  }

  @Test
  void theStateOfAClusterWithUsersIsThisText() throws IOException {
    ClusterState first = atFirstLevel(1, 1, 1).withLevel(2);
    check("cluster-state-users.json", ADD_TOKEN.next(PUT_USER.next(first)));
  }

  @Test
  void theBootstrapRecordIsThisText() throws IOException {
    check("bootstrap-record.json", InitialStateTest.record(3, 3, 4));
  }

  /**
   * As {@code kv local} writes it: ids of 64 bits as text, as many programs lose digits of such
   * numbers.
   */
  @Test
  void theClusterFileOfALocalClusterIsRead() {
    String file =
        """
        {
          "format" : 1,
          "clusterId" : "6f1e0c54-9a3b-4a57-8d4d-0f0f35e2f1aa",
          "nodes" : [ {
            "ordinal" : 0,
            "id" : "18446744073709551615",
            "address" : "127.0.0.1:7081"
          }, {
            "ordinal" : 1,
            "id" : "1",
            "address" : "127.0.0.1:7082"
          }, {
            "ordinal" : 2,
            "id" : "9223372036854775808",
            "address" : "127.0.0.1:7083"
          } ],
          "shards" : 4,
          "replicationFactor" : 3,
          "engine" : "rocksdb"
        }
        """;
    BootstrapRecord record = decode(file, BootstrapRecord.class);
    assertTrue(record.names(-1) && record.names(1) && record.names(Long.MIN_VALUE));
    assertTrue(!record.names(2));
    assertEquals(4, record.shards());
  }

  @Test
  void aFieldOfANewerVersionIsRefusedByName() {
    var refused =
        assertThrows(
            IllegalArgumentException.class,
            () ->
                decode(
                    "{\"command\":\"node-booted\",\"node\":\"1\",\"boot\":1,\"address\":\"a:1\",\"zone\":\"x\",\"rack\":\"x\"}",
                    MetaCommand.class));
    assertTrue(refused.getMessage().contains("rack"), refused.getMessage());
    assertThrows(
        IllegalArgumentException.class, () -> decode("{\"command\":\"split\"}", MetaCommand.class));
  }

  @Test
  void invalidJsonAndInvalidIdsAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> decode("", ClusterState.class));
    assertThrows(IllegalArgumentException.class, () -> decode("{}", BootstrapRecord.class));
    assertThrows(IllegalArgumentException.class, () -> decode("null", ClusterState.class));
    assertThrows(
        IllegalArgumentException.class,
        () -> decode("{\"command\":\"node-booted\"}", MetaCommand.class));
    String whole =
        new String(MetaJson.encode(InitialStateTest.record(1, 1, 1)), StandardCharsets.UTF_8);
    assertThrows(IllegalArgumentException.class, () -> decode(whole + "}", BootstrapRecord.class));
    assertThrows(
        IllegalArgumentException.class,
        () ->
            decode(
                "{\"command\":\"node-booted\",\"node\":\"-1\",\"boot\":1,\"address\":\"a:1\"}",
                MetaCommand.class));
  }

  private static void check(String name, Object value) throws IOException {
    String text = new String(MetaJson.encode(value), StandardCharsets.UTF_8) + "\n";
    GoldenFiles.META.check(name, text);
    Class<?> type = value instanceof MetaCommand ? MetaCommand.class : value.getClass();
    assertEquals(value, decode(text, type), name);
  }

  private static <T> T decode(String text, Class<T> type) {
    return MetaJson.decode(text.getBytes(StandardCharsets.UTF_8), type);
  }
}
