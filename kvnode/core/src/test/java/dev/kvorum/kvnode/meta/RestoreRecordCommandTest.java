package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Meta records restores, so that none brings old data back. */
class RestoreRecordCommandTest {

  private static final long AT = ScriptedCluster.AT;
  static final RestoreRun FIRST = new RestoreRun("drill", "backup", "first");
  private static final RestoreRun SECOND = new RestoreRun("drill", "backup", "second");

  private final ScriptedCluster cluster = ScriptedCluster.formed(4, 3, 1);

  @Test
  void aNewClusterAwaitsItsRestoreUntilAllKeyspacesOfThatOneAreOpen() {
    var open = new RestoreRecord.Part("a", 1, 1, 5, true);
    var other = new RestoreRun("other", "backup", "first");
    Restores partly =
        Restores.awaiting("drill")
            .with(new RestoreRecord(other, 1, 1, 1, List.of(open), ""))
            .with(
                new RestoreRecord(
                    FIRST,
                    1,
                    1,
                    1,
                    List.of(open, new RestoreRecord.Part("b", 1, 0, 6, false)),
                    ""));

    assertEquals("drill", MetaJson.decode(MetaJson.encode(partly), Restores.class).awaited());
    assertEquals("drill", partly.removed(6, AT).awaited());
    assertEquals("", partly.opened(6, AT).awaited());
  }

  static RestoreRecordCommand.Start start(RestoreRun run, String... keyspaces) {
    return start(run, 1_000, keyspaces);
  }

  private static RestoreRecordCommand.Start start(
      RestoreRun run, long backupAtMillis, String... keyspaces) {
    List<RestoreRecord.Part> parts =
        Stream.of(keyspaces).map(name -> RestoreRecord.Part.pending(name, 10)).toList();
    return new RestoreRecordCommand.Start(run, List.of(), backupAtMillis, parts, AT);
  }

  static RestoreGuardCommand.Begin begin(RestoreRun run, String name) {
    return new RestoreGuardCommand.Begin(
        KeyspaceCommandTest.create(name, 1),
        5,
        new RestoreConditions(List.of(), List.of(), List.of(run)));
  }

  @Test
  void aCompletedRestoreNeverRunsAgainEvenIfItsKeyspaceIsGone() {
    cluster.ignores(begin(FIRST, "a")).does(start(FIRST, "a")).ignores(begin(FIRST, "b"));
    restoreAndDelete(FIRST, "a");

    assertTrue(record().isCompleted());
    cluster
        .ignores(start(SECOND, "a", "b"))
        .ignores(begin(SECOND, "a"))
        .ignores(begin(FIRST, "a"))
        .ignores(new RestoreRecordCommand.Fail(FIRST, "late", AT));
    cluster.does(start(new RestoreRun("drill", "newer", "first"), "a"));
  }

  @Test
  void aRunWithFewerKeyspacesDoesNotCompleteARestoreThatHasBegun() {
    cluster.does(start(FIRST, "a", "b"));
    restoreAndDelete(FIRST, "a");
    cluster.ignores(start(SECOND, "a")).does(start(SECOND, "a", "b"));
  }

  @Test
  void aLaterRunDeletesThePartialKeyspaceAndSkipsTheFinishedOnes() {
    cluster.does(start(FIRST, "a", "b"));
    restoreAndDelete(FIRST, "a");
    cluster.does(begin(FIRST, "b")).reaches(3).ignores(start(FIRST, "a", "b"));
    cluster.does(new RestoreRecordCommand.Progress(FIRST, 2, 4, AT));
    assertEquals(new RestoreRecord.Part("b", 10, 4, 2, false), record().part("b").orElseThrow());

    cluster.does(start(SECOND, "a", "b"));

    assertEquals(Optional.empty(), cluster.state.keyspace(2));
    assertEquals(List.of(), cluster.state.restores().guards());
    cluster
        .ignores(new RestoreCommand.Open(2, AT))
        .ignores(begin(FIRST, "b"))
        .ignores(new RestoreRecordCommand.Fail(FIRST, "its keyspace is gone", AT))
        .ignores(begin(SECOND, "a"));
    restoreAndDelete(SECOND, "b");
    assertTrue(record().isCompleted());
  }

  @Test
  void aLaterRunWaitsForASwapThatIsUnderWay() {
    cluster.does(start(FIRST, "default")).does(begin(FIRST, "default")).reaches(2);
    cluster.does(new RestoreCommand.Replace(1, 168, AT)).ignores(start(SECOND, "default"));

    cluster.does(new RestoreGuardCommand.Reopen(1, "written", AT)).does(start(SECOND, "default"));
    assertEquals(Optional.empty(), cluster.state.keyspace(1));
  }

  @Test
  void aRestoreWhoseRecordWasForgottenIsRefused() {
    cluster.does(start(FIRST, 1_000, "a"));
    restoreAndDelete(FIRST, "a");
    cluster.does(start(numbered(0), 5_000, "a")); // restores nothing, so it goes first
    for (int i = 1; i < Restores.RECORDS_MAX; i++) {
      cluster.does(start(numbered(i), 2_000, "a"));
      restoreAndDelete(numbered(i), "a");
    }
    assertTrue(record().isCompleted());
    assertEquals(0, cluster.state.restores().forgottenUpToMillis());

    cluster.does(start(numbered(100), 2_000, "a"));

    assertEquals(Restores.RECORDS_MAX, cluster.state.restores().records().size());
    assertEquals(Optional.empty(), cluster.state.restores().recordOf(FIRST));
    cluster.ignores(start(SECOND, 1_000, "a")).does(start(numbered(101), 1_001, "a"));
  }

  private static RestoreRun numbered(int number) {
    return new RestoreRun("nightly-" + number, "backup", "first");
  }

  private void restoreAndDelete(RestoreRun run, String name) {
    long shard = cluster.state.next().shard();
    cluster.does(begin(run, name)).reaches(shard);
    long id = cluster.state.next().keyspaces();
    cluster.does(new RestoreCommand.Open(id, AT)).does(new KeyspaceCommand.Drop(id, 0, AT));
    cluster.does(new KeyspaceStep.Configure(id, List.of(shard))).reaches(shard);
    cluster.does(new KeyspaceStep.FreeName(id)).does(new KeyspaceStep.Purge(id, AT));
  }

  private RestoreRecord record() {
    return cluster.state.restores().recordOf(FIRST).orElseThrow();
  }
}
