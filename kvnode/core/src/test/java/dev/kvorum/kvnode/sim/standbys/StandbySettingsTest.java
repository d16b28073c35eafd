package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.world.SimFaults;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Standbys with other engines, quotas and feature levels, and in clusters that are sick. */
@Tag("gate")
class StandbySettingsTest extends DirectedStandby {

  @Test
  void aCopierThatStartsAfterASwitchInOneClusterMakesNoNewStandby() {
    start(0);
    two.follow(two.source, Optional.empty(), Optional.of(3));
    two.awaitRound();
    two.completeSwitch();
    var again = new Copiers(two.source, two.source, StandbyStart.Choices.NONE);
    again.start();
    two.source.pass(3_000);
    assertEquals(List.of("promoted " + two.source.holder().id()), again.said());
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"dead", "full", "hanging"})
  void aSickStandbyDelaysNoWriteOfTheSourceAndCatchesUp(String sickness) {
    follow();
    List<SimFaults> disks = two.target.nodes.stream().map(node -> node.disk().faults()).toList();
    switch (sickness) {
      case "dead" -> two.target.switchOff();
      case "full" ->
          two.target.nodes.forEach(
              node -> node.disk().faults().limitCapacity(node.disk().usedBytes()));
      default -> disks.forEach(SimFaults::hang);
    }
    for (int i = 0; i < 64; i++) {
      long begun = two.context.now();
      assertInstanceOf(Outcome.Added.class, two.source.write(ScriptedLog.add(KEY, 1)));
      assertTrue(two.context.now() - begun < 200 * MILLI);
      two.source.pass(500);
    }
    assertEquals("stalled", status().phase());

    disks.forEach(disk -> disk.limitCapacity(Long.MAX_VALUE));
    disks.stream().filter(_ -> sickness.equals("hanging")).forEach(SimFaults::endHang);
    two.target.switchOn();
    two.awaitRound();
    two.completeSwitch();
  }

  @Test
  void aSourceAboveItsQuotaIsCopiedWholeAndPassesItsQuotaForEachReplicaOn() {
    start(0);
    two.target.ask(control -> control.keyspaces().setReplicationFactor(0, 1));
    two.follow();
    two.awaitRound();
    two.endApplications();
    two.source.write(ScriptedLog.put(KEY, "v".repeat(2_000)));
    two.source.ask(control -> control.keyspaces().setQuota(0, 900));
    two.await("the source is full", () -> two.source.holder().full());
    two.completeSwitch();
    assertInstanceOf(Outcome.Found.class, two.source.read(KEY));
    assertEquals(300, two.source.holder().quotaBytes());
    two.await("the promoted keyspace is full", () -> two.source.holder().full());
  }

  @Test
  void aSourceOfTheLastReleaseIsRefusedBeforeAnythingChanges() {
    two = TwoClusters.calm(EngineKind.MEMORY, EngineKind.MEMORY, 0);
    two.killApplications();
    two.source.nodes.forEach(node -> node.install(FeatureLevel.STANDBYS - 1));
    two.source.nemesis.begin();
    two.source.endFaults();
    two.target.start();
    List<Keyspace> before = two.target.map().keyspaces();
    two.follow();
    two.await("the copier says why", () -> hasSaid("the source's cluster has feature level 7"));
    assertEquals(before, two.target.map().keyspaces());
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"ROCKSDB,LMDB", "LEVELDB,MEMORY"})
  void aKeyspaceMovesToAnotherEngineAndBack(EngineKind first, EngineKind second) {
    two = TwoClusters.calm(first, second, 0);
    two.start();
    for (EngineKind engine : List.of(second, first)) {
      two.useBothSides();
      two.follow();
      two.awaitRound();
      two.completeSwitch();
      assertEquals(engine, two.source.holder().engine());
      two.heal();
      two.beginApplications();
    }
  }

  @Test
  void aCutThatFailsAtTheStartIsMadeAgain() {
    start(0);
    two.source.pass(1_000);
    two.follow();
    freezeBefore("a cut");
    two.target.switchOff();
    two.copiers.thaw();
    two.source.pass(1_000);
    two.target.switchOn();
    two.awaitRound();
    assertTrue(hasSaid("trying again: the request for a cut"), two.copiers.said()::toString);
  }

  @Test
  void aSecondCopierLeavesAFirstCopyThatGoesOnAlone() {
    start(0);
    two.follow();
    freezeBefore("a lease");
    two.copiers.start();
    two.await("the second copier waits", () -> hasSaid("waiting to see whether another copier"));
    two.copiers.thaw();
    two.awaitRound();
    assertTrue(hasSaid("another copier takes the first copy"), two.copiers.said()::toString);
    assertEquals(1, two.standby().orElseThrow().id());
  }

  /** The promotion would wait for these shards, with the source retired. */
  @Test
  void noSwitchBeginsWhileTheKeyspaceThatHasTheNameIsNotClosed() {
    start(0);
    two.follow();
    freezeBefore("Retire");
    long shard = two.target.map().shardsOf(Side.NAME).getFirst().id();
    two.target.nodes.forEach(node -> two.target.network.blockShard(node, shard));
    two.copiers.thaw();
    two.awaitRound();
    two.askSwitch();
    two.await("the switch fails", () -> status().switchFailure().isPresent());
    assertTrue(status().switchFailure().orElseThrow().contains("is not closed yet"));
    assertEquals(Handover.NONE, two.source.holder().handover());
  }

  /** The promotion would be refused, with the source retired. */
  @Test
  void noSwitchBeginsWhileTheNodesOfTheStandbyDisagreeOnTheDate() {
    follow();
    long id = two.standby().orElseThrow().id();
    two.target.switchOff();
    two.target.nodes.get(0).clock().jump(3_600_000);
    two.target.nodes.get(1).clock().jump(-3_600_000);
    two.target.switchOn();
    two.target.pass(5_000);
    var refused =
        assertInstanceOf(
            AdminRequestOutcome.Refused.class,
            two.target.ask(control -> control.standbys().askSwitch(id, 0)));
    assertTrue(refused.toString().contains("needs the date"), refused::toString);
  }

  @Test
  void aReadOnlyKeyspaceTakesNoWritesWhileACopyIsToReplaceIt() {
    start(0);
    two.endApplications();
    two.source.ask(control -> control.keyspaces().setReadOnly(0, true));
    var plan =
        new RestoreRequests.Plan(
            Side.NAME,
            new KeyspaceRequests.Plan(
                EngineKind.MEMORY, 3, 1, 0, 0, HistoryKeeps.KEYS, 0, KeyspaceMode.RAFT),
            new RestoreRequests.Source(two.source.dateMillis(), 1, true),
            true,
            Optional.empty());
    two.source.ask(control -> control.restores().begin(plan).outcome());
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.source.ask(control -> control.keyspaces().setReadOnly(0, false)));
    ClusterState copying = two.source.map();
    assertEquals(copying, new KeyspaceCommand.SetReadOnly(0, false).applyUnversioned(copying));

    two.source.ask(control -> control.keyspaces().drop(1, 0));
    two.source.pass(1_000);
    two.source.ask(control -> control.keyspaces().setReadOnly(0, false));
    assertInstanceOf(Outcome.Created.class, two.source.write(ScriptedLog.put(KEY, "v")));
  }

  @Test
  void aCutWaitsForTheElectionOfAShard() {
    follow();
    freezeBefore("a cut");
    long shard = two.source.map().shardsOf(Side.NAME).getFirst().id();
    two.source.nodes.forEach(node -> two.source.network.blockShard(node, shard));
    two.copiers.thaw();
    two.source.pass(2_200);
    two.source.nodes.forEach(two.source.network::endRestriction);
    two.awaitRound();
    assertFalse(hasSaid("trying again"), two.copiers.said()::toString);
  }
}
