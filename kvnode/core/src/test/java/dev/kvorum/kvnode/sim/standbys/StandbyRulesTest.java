package dev.kvorum.kvnode.sim.standbys;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.bytes;
import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.AdminRequestOutcome;
import dev.kvorum.kvnode.control.ClusterControl;
import dev.kvorum.kvnode.control.KeyspaceRequests;
import dev.kvorum.kvnode.control.RestoreRequests;
import dev.kvorum.kvnode.control.StandbyRequests;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.StandbyCommand;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.Standby;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.status.StandbyStatus;
import dev.kvorum.kvnode.shard.machine.ScriptedLog;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.IdempotencyKey;
import dev.kvorum.kvnode.shard.machine.command.RequestId;
import dev.kvorum.kvnode.shard.machine.format.BackupRow;
import dev.kvorum.kvnode.shard.machine.format.StoredValue;
import dev.kvorum.kvnode.shard.machine.query.ChangesRequest;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WatchPosition;
import dev.kvorum.kvnode.standby.StandbyStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The safety rules of standbys, each at the moment that tries it. Applications run all the time,
 * and each promotion is checked against their {@link Ledger}.
 */
@Tag("gate")
class StandbyRulesTest extends DirectedStandby {
  private static final long HOUR_MILLIS = 3_600_000;

  private static final KeyspaceRequests.Plan KEYSPACE =
      new KeyspaceRequests.Plan(
          EngineKind.MEMORY, 3, 1, 0, HOUR_MILLIS, HistoryKeeps.RENEWALS, 0, KeyspaceMode.RAFT);

  @Test
  void ruleF1_aRoundThatIsNotCommittedChangesNothing() {
    follow();
    freezeBefore("CommitRound");
    two.loseSource();
    two.completePromotion();
  }

  @Test
  void ruleF1_aPromotionSettlesTheLastCommittedRound() {
    follow();
    freezeBefore("CommitRound");
    two.copiers.thaw();
    freezeBefore("settling");
    two.loseSource();
    two.completePromotion();
  }

  @Test
  void ruleF2_oldRequestsCommitNothing() {
    follow();
    two.awaitRound();
    freezeBefore("a cut");
    Standby before = two.state();
    two.copiers.requests.replay(_ -> true);
    two.source.pass(2_000);
    assertEquals(before, two.state());
    two.loseSource();
    two.completePromotion();
  }

  @Test
  void ruleF2_aCopierThatWasFrozenForAnHourCommitsNothingAndExits() {
    follow();
    freezeBefore("CommitRound");
    two.copiers.start();
    two.awaitRound();
    two.endApplications();
    passWithoutClusters(Duration.ofHours(1));
    two.beginApplications();
    two.awaitRound();
    two.copiers.thaw();
    two.await("the first copier exits", () -> hasSaid("another copier has taken standby"));
    two.loseSource();
    two.completePromotion();
  }

  @Test
  void ruleF4_aKeyspaceThatTakesTheNameOfTheSourceIsNotFollowed() {
    follow();
    two.endApplications();
    assertInstanceOf(
        AdminRequestOutcome.Done.class,
        two.source.ask(
            control -> {
              long restored = beginRestore(control, Side.NAME, 1);
              return control.restores().replace(restored);
            }));
    two.await(
        "the status names the cause",
        () -> two.state().problem().contains("the source is now keyspace default with id 1"));

    two.copiers.kill();
    two.copiers.start();
    assertEndsForGood("follows keyspace default with id 0");
    two.completePromotion();
  }

  @Test
  void ruleF4_anotherClusterAtTheAddressOfTheSourceIsNotFollowed() {
    follow();
    two.loseSource();
    try (var other = new Side(two.context.beside(TwoClusters.calm(3, 1, EngineKind.MEMORY)))) {
      other.start();
      var copiers = new Copiers(other, two.target, StandbyStart.Choices.NONE);
      copiers.start();
      two.await("the copier ends", () -> copiers.finalFailure().isPresent());
      assertContains(
          other.map().clusterId().toString(), copiers.finalFailure().orElseThrow().getMessage());
    }
    two.completePromotion();
  }

  @Test
  void ruleF4_aGapInTheHistoryStopsTheStandbyForGood() {
    follow();
    freezeBefore("a cut");
    makeGapInHistory();
    assertEndsForGood("history no longer has all changes");
    assertEquals("stopped", status().phase());
    two.loseSource();
    two.completePromotion();
  }

  @Test
  void ruleF4_differentSumsStopASwitchBeforeTheSourcePauses() {
    follow();
    addKeyOnlyToStandby();
    two.askSwitch();
    assertEndsForGood("its keys differ from the source's");
    assertEquals(Handover.NONE, two.source.holder().handover());
  }

  @Test
  void ruleF4_theSumsAreComparedOnceADay() {
    follow();
    addKeyOnlyToStandby();
    two.endApplications();
    two.awaitRound();
    passWithoutClusters(Duration.ofHours(24));
    assertEndsForGood("its keys differ from the source's");
  }

  @Test
  void ruleF5_noRequestOfARestoreOpensOrDeletesAStandby() {
    follow();
    Keyspace standby = two.standby().orElseThrow();
    long id = standby.id();
    List<Function<ClusterControl, AdminRequestOutcome>> requests =
        List.of(
            control -> control.restores().cancel(id), control -> control.restores().finish(standby),
            control -> control.restores().replace(id), control -> control.keyspaces().drop(id, 0));
    requests.forEach(
        request -> assertInstanceOf(AdminRequestOutcome.Refused.class, two.target.ask(request)));
    long now = two.target.dateMillis();
    for (MetaCommand command :
        List.of(
            new RestoreCommand.Cancel(id, now),
            new RestoreCommand.Open(id, now),
            new RestoreCommand.Replace(id, 1, now),
            new KeyspaceCommand.Drop(id, 0, now),
            new RestoreLeaseCommand.Abandon(id, now + HOUR_MILLIS))) {
      ClusterState before = two.target.map();
      assertEquals(
          before, ((MetaCommand.StateChange) command).applyUnversioned(before), command::toString);
    }
  }

  @Test
  void ruleF6_onlyTheSourceServesTheName() {
    follow();
    assertInstanceOf(Outcome.Refusal.class, two.target.write(ScriptedLog.put(KEY, "v")));
    var other =
        new StandbyRequests.Plan("other", two.state().source(), EngineKind.MEMORY, 3, 1, 1, 1);
    two.target.ask(control -> control.standbys().begin(other).outcome());
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.target.ask(control -> control.keyspaces().create("other", KEYSPACE)));
  }

  @Test
  void ruleF6_theNameStaysClosedWhenItsStandbyIsDeleted() {
    follow();
    long id = two.standby().orElseThrow().id();
    assertInstanceOf(
        AdminRequestOutcome.Done.class, two.target.ask(control -> control.standbys().delete(id)));
    two.source.pass(1_000);
    assertInstanceOf(Outcome.Refusal.class, two.target.write(ScriptedLog.put(KEY, "v")));
    var restore =
        new RestoreRequests.Plan(
            Side.NAME,
            KEYSPACE,
            new RestoreRequests.Source(two.target.dateMillis(), 1, false),
            true,
            Optional.empty());
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.target.ask(control -> control.restores().begin(restore).outcome()));
  }

  @Test
  void ruleF6_aWrittenKeyspaceIsNotRetiredUnasked() {
    start(0);
    assertInstanceOf(Outcome.Created.class, two.target.write(ScriptedLog.put(KEY, "mine")));
    List<Keyspace> before = two.target.map().keyspaces();
    two.follow();
    assertEndsForGood("which was written");
    assertEquals(before, two.target.map().keyspaces());
  }

  @Test
  void ruleF6_aForcedPromotionClosesNoSourceInItsOwnCluster() {
    start(0);
    two.follow(two.source, Optional.empty(), Optional.empty());
    two.awaitRound();
    long id = two.standby().orElseThrow().id();
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.target.ask(control -> control.standbys().promote(id, Standby.Phase.FORCED)));
    two.completeSwitch();
  }

  @Test
  void ruleF7_theLastCutWaitsUntilNoShardTakesWrites() {
    follow();
    two.askSwitch();
    freezeBefore("Pause");
    two.copiers.thaw();
    freezeBefore("a cut");
    assertAllShardsOfSource(ShardSettings::readOnly);
  }

  @Test
  void ruleF8_aSourceEndsItsPauseByItselfAndIsThenNotRetired() {
    follow();
    two.askSwitch();
    freezeBefore("Retire");
    assertEquals(new Outcome.ReadOnly(), two.source.write(ScriptedLog.put(KEY, "v")));
    two.source.pass(Handover.PAUSE_MAX.toMillis() + 1_000);
    assertInstanceOf(Outcome.Created.class, two.source.write(ScriptedLog.put(KEY, "v")));

    two.copiers.thaw();
    two.await("the request ends", () -> !two.state().switchRequest().isOpen());
    assertFalse(two.isSourceRetired());
    two.completeSwitch();
  }

  @Test
  void ruleF8_aRetiredSourceStaysClosedAndTheNextCopierCompletesTheSwitch() {
    follow();
    two.useBothSides();
    two.askSwitch();
    freezeBefore("the promotion");
    assertAllShardsOfSource(ShardSettings::closed);
    two.copiers.kill();
    two.source.skipUntil(two.context.now() + 120 * SECOND);
    assertTrue(two.isSourceRetired());
    assertContains("the source may be retired", status().problem().orElseThrow());
    two.copiers.start();
    two.completeSwitch();
  }

  @Test
  void ruleF8_aCopierThatStopsForGoodEndsThePauseAtOnce() {
    follow();
    two.askSwitch();
    freezeBefore("Pause");
    two.copiers.thaw();
    freezeBefore("a cut");
    long id = two.standby().orElseThrow().id();
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.target.ask(control -> control.standbys().delete(id)));
    makeGapInHistory();
    assertEndsForGood("history no longer has all changes");
    two.source.pass(1_000);
    assertInstanceOf(Outcome.Created.class, two.source.write(ScriptedLog.put(KEY, "v")));
  }

  @Test
  void ruleF9_aWriteThatIsRepeatedAfterASwitchGetsItsFirstAnswer() {
    follow();
    List<Command> writes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      RequestId id = i % 2 == 0 ? ScriptedLog.writer(i, 1) : new IdempotencyKey(bytes("key" + i));
      writes.add(ScriptedLog.with(id, ScriptedLog.add(KEY + i, 1)));
    }
    List<Outcome.OfWrite> first = writes.stream().map(two.source::write).toList();
    two.completeSwitch();
    assertEquals(first, writes.stream().map(two.source::write).toList());
  }

  @Test
  void ruleF10_noKeyOutlivesItsTtlBecauseTheStandbyWasDownForADay() {
    follow();
    two.source.write(ScriptedLog.put(KEY, "v", HOUR_MILLIS));
    two.awaitRound();
    two.loseSource();
    two.target.switchOff();
    two.context.events().skip(Duration.ofDays(1).toNanos());
    two.target.switchOn();
    two.completePromotion();
    assertInstanceOf(Outcome.Missing.class, two.source.read(KEY));
  }

  @Test
  void ruleF10_noKeyEndsEarlyWhereTheDateIsAhead() {
    start(50_000);
    two.follow();
    two.awaitRound();
    two.completeSwitch();
  }

  @Test
  void ruleF10_oneWrongClockInEachClusterEndsNoKeyEarly() {
    follow();
    two.source.nodes.getFirst().clock().jump(-10 * HOUR_MILLIS);
    two.target.nodes.getFirst().clock().jump(10 * HOUR_MILLIS);
    for (int i = 0; i < 3; i++) {
      two.awaitRound();
    }
    two.completeSwitch();
  }

  @Test
  void ruleF10_datesThatDifferByMoreThanAMinuteChangeNothing() {
    start(-70_000);
    List<Keyspace> before = two.target.map().keyspaces();
    two.follow();
    two.await("the copier says why", () -> hasSaid("date"));
    assertEquals(before, two.target.map().keyspaces());
  }

  @Test
  void ruleF11_versionsRiseAndOldCursorsAreGone() {
    follow();
    raiseVersionsOfSource();
    long version =
        assertInstanceOf(Outcome.Created.class, two.source.write(ScriptedLog.put(KEY, "v")))
            .version();
    two.awaitRound();
    two.completeSwitch();
    assertTrue(
        assertInstanceOf(Outcome.Replaced.class, two.source.write(ScriptedLog.put(KEY, "v")))
                .version()
            > version);
    var after =
        new ChangesRequest(
            List.of(new WatchPosition(HashRange.ALL, version, version)),
            KeyRange.ALL,
            WatchedChanges.LATEST,
            10,
            1_000);
    assertEquals(
        new ChangesResult.Gone(),
        two.source.call((store, deadline) -> store.changes(Side.NAME, after, deadline)));
  }

  @Test
  void ruleF12_anIdleSourceHasNoLagAndADeadCopierHas() {
    follow();
    two.endApplications();
    two.source.pass(40_000);
    assertEquals("following", status().phase());
    assertTrue(status().lagMillis().orElseThrow() < 5_000);

    two.copiers.kill();
    two.source.pass(31_000);
    assertEquals("stalled", status().phase());
    long id = two.standby().orElseThrow().id();
    assertInstanceOf(
        AdminRequestOutcome.Refused.class,
        two.target.ask(control -> control.standbys().askSwitch(id, 0)));
  }

  @Test
  void ruleF12_theStatusSaysWhyACopierCannotStart() {
    follow();
    two.loseSource();
    two.target.skipUntil(two.context.now() + 31 * SECOND);
    two.copiers.start();
    two.await(
        "the status has the cause",
        () -> status().problem().orElseThrow().contains("its copier can't start"));
  }

  @Test
  void ruleF12_aStandbyThatIsNotComparedForDaysIsNotHealthy() {
    follow();
    Keyspace standby = two.standby().orElseThrow();
    StandbyCut last = standby.standby().committed();
    long later = last.earliestMillis() + 96 * HOUR_MILLIS;
    var cut =
        new StandbyCut(
            standby.standby().round(), later, later, later, last.shards(), last.settings());
    ClusterState state =
        new CopierCommand.CommitRound(standby.id(), cut, standby.standby().copier(), 0)
            .applyUnversioned(two.target.map());
    assertContains(
        "last compared", StandbyStatus.all(state, later).getFirst().problem().orElseThrow());
    ClusterState asked =
        new StandbyCommand.AskSwitch(standby.id(), 0, later).applyUnversioned(state);
    assertEquals("switching", StandbyStatus.all(asked, later).getFirst().phase());
  }

  @Test
  void ruleF13_smallStepsOfTheDateEndNoKeyEarly() {
    follow();
    for (int i = 0; i < 3; i++) {
      two.sides.forEach(side -> side.moveDate(9_000));
      two.awaitRound();
    }
    two.completeSwitch();
  }

  @Test
  void ruleF13_noKeyEndsEarlyWhenTheDateIsCorrected() {
    follow();
    two.source.write(ScriptedLog.put(KEY, "v", HOUR_MILLIS));
    two.awaitRound();
    two.sides.forEach(side -> side.moveDate(2 * HOUR_MILLIS));
    two.source.pass(3_000);
    two.awaitRound();
    two.completeSwitch();
    assertInstanceOf(Outcome.Found.class, two.source.read(KEY));
  }

  /** The frozen copier then goes on. */
  private void makeGapInHistory() {
    for (long millis : List.of(0L, HOUR_MILLIS)) {
      two.source.ask(control -> control.keyspaces().setHistory(0, millis));
      two.source.pass(1_000);
    }
    two.source.ask(control -> control.keyspaces().setHistoryKeeps(0, HistoryKeeps.RENEWALS));
    two.copiers.thaw();
  }

  private void addKeyOnlyToStandby() {
    freezeBefore("CommitRound");
    long id = two.standby().orElseThrow().id();
    var rows = List.of(new BackupRow(bytes(KEY), bytes("v"), 1, StoredValue.NEVER));
    assertInstanceOf(
        AdminRequestOutcome.Done.class,
        two.target.ask(control -> control.standbys().stage(id, two.state().round(), rows)));
    two.copiers.thaw();
  }

  private long beginRestore(ClusterControl control, String name, long highestVersion) {
    var backup = new RestoreRequests.Source(two.source.dateMillis(), highestVersion, false);
    return control
        .restores()
        .begin(
            new RestoreRequests.Plan(
                name, KEYSPACE, backup, name.equals(Side.NAME), Optional.empty()))
        .keyspace();
  }

  /** A keyspace is opened above the versions of each backup that was restored in its cluster. */
  private void raiseVersionsOfSource() {
    two.endApplications();
    two.source.ask(
        control -> {
          long now = two.source.dateMillis();
          beginRestore(control, "restored", 1L << 57);
          control
              .standbys()
              .commit(new CopierCommand.Pause(0, 0, new Handover.Heir(new UUID(0, 0), 0, 0), now));
          return control.standbys().commit(new CopierCommand.Retire(0, 1, now));
        });
    two.source.pass(1_000);
    two.source.ask(control -> control.keyspaces().undrop(0));
  }

  private void passWithoutClusters(Duration time) {
    two.sides.forEach(Side::switchOff);
    two.context.events().skip(time.toNanos());
    two.sides.forEach(Side::switchOn);
  }

  private void assertAllShardsOfSource(Predicate<ShardSettings> holds) {
    for (ShardDescriptor shard : two.source.map().shardsOf(Side.NAME)) {
      assertTrue(
          two.source.nodes.stream()
              .flatMap(node -> node.replica(shard.id()).stream())
              .anyMatch(
                  replica -> holds.test(replica.machine().shardState().orElseThrow().settings())));
    }
  }

  private void assertEndsForGood(String words) {
    assertTrue(
        two.passUntil(40_000, () -> two.copiers.finalFailure().isPresent()),
        two.copiers.said()::toString);
    assertContains(words, two.copiers.finalFailure().orElseThrow().getMessage());
  }

  private static void assertContains(String words, String text) {
    assertTrue(text.contains(words), text);
  }
}
