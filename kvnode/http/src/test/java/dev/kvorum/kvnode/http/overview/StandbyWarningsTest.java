package dev.kvorum.kvnode.http.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.control.CopyReport;
import dev.kvorum.kvnode.control.ObservedCluster;
import dev.kvorum.kvnode.engine.ByteProgress;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.CopierCommand;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.MetaCommand;
import dev.kvorum.kvnode.meta.RestoreLeaseCommand;
import dev.kvorum.kvnode.meta.StandbyCommand;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.standby.Handover;
import dev.kvorum.kvnode.meta.standby.StandbyCut;
import dev.kvorum.kvnode.meta.standby.StandbySource;
import dev.kvorum.kvnode.overview.Deployment;
import dev.kvorum.kvnode.shard.replica.background.CopyProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A standby has a warning whenever it doesn't follow its source. */
class StandbyWarningsTest {

  private static final long BEGUN = 1_700_000_000_000L;
  private static final long STANDBY = 1;
  private static final long COPIER = 42;

  private final ReportedCluster cluster = new ReportedCluster();

  @Test
  void aFirstCopyIsNamedFromItsStartAndWarnsWithoutProgress() {
    begin("orders");
    String text =
        "KvorumStandbyIncomplete Standby 1 of orders can't be promoted yet: its first copy began ";
    assertEquals(List.of("INFO " + text + "10 s ago."), linesAfter(10));

    apply(new RestoreLeaseCommand.Renew(STANDBY, BEGUN + 300_000));
    assertEquals(List.of("WARNING " + text + "5 min ago, and shows no progress."), linesAfter(300));

    long shard = cluster.state.allShardsOf("orders+1").findFirst().orElseThrow().id();
    var rows = new CopyProgress(CopyProgress.Kind.RESTORE, shard, new ByteProgress(1, 1 << 30));
    hearMeta(new CopyReport(1, rows, 0));
    assertEquals(List.of("INFO " + text + "5 min ago."), linesAfter(300));
  }

  @Test
  void aCopierThatEndsDuringTheFirstCopyIsNamed() {
    begin("orders");

    assertEquals(
        List.of(
            "WARNING KvorumStandbyStalled Standby 1 of orders is stalled: its copier has ended during the first copy: start 'kv standby follow' again."),
        linesAfter(61));
  }

  @Test
  void aStandbyStallsWithoutACommandAndTheWarningHasTheCause() {
    follow("orders");
    assertEquals(List.of(), linesAfter(30));

    String stalled = "WARNING KvorumStandbyStalled Standby 1 of orders is stalled, 31 s behind: ";
    String silent = linesAfter(31).getFirst();
    assertTrue(silent.startsWith(stalled + "its copier has not reported since"), silent);

    apply(new CopierCommand.Report(STANDBY, COPIER, 2, "no node answers", false, BEGUN + 20_000));
    assertEquals(List.of(stalled + "no node answers."), linesAfter(31));

    cluster.observed = Optional.empty();
    assertEquals(
        List.of(stalled + "node2 doesn't hear the leader of the meta shard."), linesAfter(31));
  }

  @Test
  void aStoppedStandbyWarnsWhileItsLagIsStillSmall() {
    follow("orders");
    apply(new CopierCommand.Report(STANDBY, COPIER, 2, "the sums differ", true, BEGUN));

    assertEquals(
        List.of(
            "WARNING KvorumStandbyStopped Standby 1 of orders has stopped for good, 3 s behind: the sums differ."),
        linesAfter(3));
  }

  @Test
  void anInterruptedPromotionHasTheCommandThatCompletesIt() {
    follow("orders");
    apply(new StandbyCommand.EndRounds(STANDBY));

    assertEquals(
        Optional.of("kv standby promote 1 --force --admin http://10.0.0.2:9081"),
        warningsAfter(3).getFirst().next().command());
  }

  @Test
  void aKeyspaceThatOnlyKeepsTheNameForAStandbyHasNoWarning() {
    follow("default");
    var heir = new Handover.Heir(cluster.state.clusterId(), STANDBY, 0);
    apply(new CopierCommand.Pause(Keyspace.FIRST, 0, heir, BEGUN));
    apply(new CopierCommand.Retire(Keyspace.FIRST, 1, BEGUN));

    assertTrue(cluster.state.keyspace("default").orElseThrow().isRetired());
    assertEquals(List.of(), linesAfter(3));
  }

  private void follow(String name) {
    begin(name);
    var positions = List.of(new StandbyCut.Position(HashRange.ALL, 5, 0, 0));
    var cut = new StandbyCut(1, BEGUN, BEGUN, BEGUN, positions, StandbyCut.NONE.settings());
    apply(new CopierCommand.CommitRound(STANDBY, cut, COPIER, 0));
  }

  private void begin(String name) {
    hearMeta();
    var shards = List.of(new KeyspaceCommand.ShardNodes(List.of(1L, 2L, 3L)));
    var keyspace = new KeyspaceCommand.Create(name, EngineKind.ROCKSDB, shards, 0, 0, 0, BEGUN);
    apply(
        new StandbyCommand.Begin(keyspace, 5, new StandbySource(new UUID(3, 4), 3, name), COPIER));
  }

  private void hearMeta(CopyReport... copies) {
    cluster.observed =
        Optional.of(
            new ObservedCluster(
                List.of(), Map.of(), Map.of(), Map.of(), List.of(), List.of(), List.of(copies)));
  }

  private void apply(MetaCommand.StateChange command) {
    cluster.state = command.applyUnversioned(cluster.state);
  }

  private List<String> linesAfter(long seconds) {
    return warningsAfter(seconds).stream()
        .map(each -> "%s %s %s".formatted(each.severity(), each.name(), each.text()))
        .toList();
  }

  private List<Warning> warningsAfter(long seconds) {
    Overview overview = cluster.overview();
    var runbook = new Runbook(new Deployment.Servers(ReportedCluster.ADMIN), overview.self());
    return new StandbyWarnings(overview, runbook, BEGUN + 1000 * seconds).all().toList();
  }
}
