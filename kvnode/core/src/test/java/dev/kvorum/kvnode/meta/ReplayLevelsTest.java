package dev.kvorum.kvnode.meta;

import static dev.kvorum.kvnode.meta.KeyspaceCommandTest.create;
import static dev.kvorum.kvnode.meta.RestoreCommandTest.begin;
import static dev.kvorum.kvnode.meta.ScriptedCluster.AT;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries of a stored log keep the effect that they had at their level. */
class ReplayLevelsTest {

  private final ScriptedCluster cluster = ScriptedCluster.formed(4, 3, 1);

  @Test
  void aDroppedKeyspaceTakesThePlaceOfANewOneUntilLevel3() {
    useLevel(2);
    dropKeyspaces(63);
    cluster.ignores(create("more", 1));
    useLevel(3);
    cluster.does(create("more", 1));
  }

  @Test
  void restoresHaveNoReserveUntilLevel6() {
    useLevel(5);
    dropKeyspaces(255);
    cluster.ignores(begin("more", 17, false));
    useLevel(6);
    cluster.does(begin("more", 17, false));
  }

  @Test
  void aDropCannotBeTakenBackDuringTheClosingUntilLevel5() {
    useLevel(4);
    cluster.does(create("a", 1)).reaches(2).does(new KeyspaceCommand.Drop(1, 168, AT));
    cluster.ignores(new KeyspaceCommand.Undrop(1, AT));
    useLevel(5);
    cluster.does(new KeyspaceCommand.Undrop(1, AT));
  }

  @Test
  void aLeaderlessKeyspaceReplacesNoOtherUntilLevel3() {
    useLevel(2);
    var carts =
        new KeyspaceCommand.Create(
            "carts",
            EngineKind.MEMORY,
            create("carts", 1).shards(),
            0,
            0,
            0,
            AT,
            KeyspaceMode.LEADERLESS,
            HistoryKeeps.KEYS);
    cluster.does(carts).reaches(2).does(new KeyspaceCommand.Drop(1, 168, AT));
    cluster.does(new KeyspaceStep.Configure(1, List.of(2L))).reaches(2);
    cluster.does(new KeyspaceStep.FreeName(1)).does(carts).reaches(3);
    cluster.ignores(new RestoreCommand.Replace(1, 168, AT));
    useLevel(3);
    cluster.does(new RestoreCommand.Replace(1, 168, AT));
  }

  private void dropKeyspaces(int count) {
    for (int id = 1; id <= count; id++) {
      long shard = cluster.state.next().shard();
      cluster.does(create("k", 1)).reaches(shard).does(new KeyspaceCommand.Drop(id, 168, AT));
      cluster.does(new KeyspaceStep.Configure(id, List.of(shard))).reaches(shard);
      cluster.does(new KeyspaceStep.FreeName(id));
    }
  }

  private void useLevel(int level) {
    cluster.state = cluster.state.withLevel(level);
  }
}
