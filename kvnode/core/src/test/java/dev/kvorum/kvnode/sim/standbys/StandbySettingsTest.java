package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.sim.world.EventQueue.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.Keyspace;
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
}
