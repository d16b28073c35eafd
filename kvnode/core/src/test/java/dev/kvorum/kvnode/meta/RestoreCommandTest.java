package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.backup.Cut;
import dev.kvorum.kvnode.backup.KeyspaceSelection;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.log.FeatureLevel;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Keyspaces are restored and replaced in the cluster's map. */
class RestoreCommandTest {

  private static final long AT = ScriptedCluster.AT;

  /** With shard 1 of {@code default}. */
  private final ScriptedCluster cluster = ScriptedCluster.formed(4, 3, 1);

  static RestoreCommand.Begin begin(String name, long highestVersion, boolean replaces) {
    return new RestoreCommand.Begin(KeyspaceCommandTest.create(name, 1), highestVersion, replaces);
  }

  @Test
  void aKeyspaceServesNoClientUntilItIsOpened() {
    cluster.does(begin("orders", 5, false)).ignores(new RestoreCommand.Open(1, AT)).reaches(2);
    assertEquals(Optional.empty(), shardOf("orders"));
    cluster
        .ignores(new KeyspaceCommand.SetDefaultTtl(1, 1_000))
        .ignores(new OperationCommand.WantShards("orders", 2, "", OperationImpact.NONE, AT))
        .does(new RestoreCommand.Open(1, AT));
    assertEquals(Optional.of(2L), shardOf("orders"));
    assertTrue(configure(1, 2).shard(2).settings().isOpen());
  }

  @Test
  void aRestoreTouchesNoKeyspaceThatServes() {
    cluster
        .ignores(begin("default", 5, false))
        .ignores(new RestoreCommand.Cancel(Keyspace.FIRST, AT))
        .ignores(new RestoreCommand.Replace(Keyspace.FIRST, 0, AT))
        .does(begin("orders", 5, false))
        .reaches(2)
        .does(new RestoreCommand.Cancel(1, AT))
        .does(begin("orders", 5, false))
        .reaches(3)
        .does(new RestoreCommand.Open(2, AT))
        .ignores(new RestoreCommand.Cancel(2, AT));
  }

  @Test
  void aNameChangesHandsInOneStepWhenTheOldShardsAreClosed() {
    loadForDefault();
    assertEquals(Optional.empty(), shardOf("default+1"));
    var takeName = new KeyspaceStep.TakeName(1, AT);
    cluster.ignores(takeName).ignores(new RestoreCommand.Open(1, AT));
    cluster.does(new RestoreCommand.Replace(1, 168, AT)).ignores(takeName);
    cluster
        .does(new KeyspaceStep.Configure(Keyspace.FIRST, List.of(1L)))
        .ignores(takeName)
        .reaches(1);
    cluster
        .ignores(new KeyspaceStep.FreeName(Keyspace.FIRST))
        .ignores(new RestoreCommand.Cancel(1, AT))
        .ignores(new KeyspaceCommand.Drop(1, 0, AT));
    assertEquals(Optional.of(1L), shardOf("default"));
    cluster.does(takeName).ignores(new KeyspaceCommand.Drop(1, 0, AT));
    assertEquals(Optional.of(2L), shardOf("default"));
    assertEquals(168, cluster.state.keyspace("default~0").orElseThrow().hoursLeft());
  }

  @Test
  void aReplacementKeepsTheLogOfWritesOn() {
    loadForDefault();
    cluster
        .does(new KeyspaceCommand.SetLogWrites(Keyspace.FIRST, true))
        .does(new RestoreCommand.Replace(1, 0, AT));
    configure(Keyspace.FIRST, 1).does(new KeyspaceStep.TakeName(1, AT));
    assertTrue(cluster.state.keyspace(1).orElseThrow().logWrites());
  }

  @Test
  void aReplacedKeyspaceCanTakeItsNameBack() {
    loadForDefault();
    cluster.does(new RestoreCommand.Replace(1, 0, AT));
    configure(Keyspace.FIRST, 1).does(new KeyspaceStep.TakeName(1, AT));
    configure(1, 2)
        .ignores(new KeyspaceCommand.Undrop(Keyspace.FIRST, AT))
        .does(new RestoreCommand.Replace(Keyspace.FIRST, 168, AT))
        .ignores(new KeyspaceStep.Purge(Keyspace.FIRST, AT));
    configure(1, 2).does(new KeyspaceStep.TakeName(Keyspace.FIRST, AT));
    assertEquals(Optional.of(1L), shardOf("default"));
    assertTrue(cluster.state.keyspace("default~1").isPresent());
  }

  @Test
  void aReplacementThatWaitsCanBeCalledOff() {
    loadForDefault();
    cluster.does(new RestoreCommand.Replace(1, 168, AT));
    configure(Keyspace.FIRST, 1)
        .does(new KeyspaceCommand.Undrop(Keyspace.FIRST, AT))
        .ignores(new KeyspaceStep.TakeName(1, AT))
        .does(new RestoreCommand.Cancel(1, AT));
    assertFalse(configure(Keyspace.FIRST, 1).state.isClosed("default"));
  }

  @Test
  void aKeyspaceWhoseDropWaitsIsLeftOutOfBackupsButNotOneThatIsBeingReplaced() {
    loadForDefault();
    cluster.does(KeyspaceCommandTest.create("orders", 1)).reaches(3);
    cluster.does(new KeyspaceCommand.Drop(2, 1, AT)).does(new RestoreCommand.Replace(1, 168, AT));
    KeyspaceSelection selection = KeyspaceSelection.all(cluster.state, KeyspaceSelection.Modes.ALL);
    assertEquals(List.of("default"), selection.taken().stream().map(Keyspace::name).toList());
    assertEquals(List.of(new Cut.LeftOut("orders", "dropped")), selection.leftOut());
  }

  @Test
  void onlyOneKeyspaceAwaitsAName() {
    loadForDefault();
    var later =
        new KeyspaceCommand.Create(
            "default",
            EngineKind.MEMORY,
            KeyspaceCommandTest.create("default", 1).shards(),
            0,
            0,
            0,
            AT + 1);
    cluster.does(new RestoreCommand.Begin(later, 5, true)).reaches(3);
    cluster
        .does(new RestoreCommand.Replace(1, 168, AT))
        .ignores(new RestoreCommand.Replace(2, 168, AT));
  }

  @Test
  void inAnOldLogVersionsGoOnAboveThoseOfTheBackupAndOfAnEarlierRestore() {
    cluster.state = cluster.state.withLevel(FeatureLevel.FIRST);
    long highest = RestoreCommand.VERSION_MAX - 1;
    cluster.ignores(begin("a", RestoreCommand.VERSION_MAX + 1, false));
    cluster.does(begin("a", highest, false)).reaches(2).does(new RestoreCommand.Open(1, AT));
    cluster.does(begin("b", highest, false)).reaches(3).does(new RestoreCommand.Open(2, AT));
    long first = cluster.state.keyspace(1).orElseThrow().settings().versionsAbove();
    assertTrue(first > highest);
    assertTrue(
        cluster.state.keyspace(2).orElseThrow().settings().versionsAbove() > first + (1L << 31));
  }

  private void loadForDefault() {
    long shard = cluster.state.next().shard();
    cluster.does(begin("default", 5, true)).reaches(shard);
  }

  private ScriptedCluster configure(long keyspace, long shard) {
    return cluster.does(new KeyspaceStep.Configure(keyspace, List.of(shard))).reaches(shard);
  }

  private Optional<Long> shardOf(String keyspace) {
    var map = new ClusterMap();
    map.update(cluster.state);
    return map.locate(keyspace, 0).map(ShardDescriptor::id);
  }
}
