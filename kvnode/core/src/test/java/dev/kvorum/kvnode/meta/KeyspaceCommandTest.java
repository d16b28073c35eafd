package dev.kvorum.kvnode.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Create;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Drop;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetDefaultTtl;
import dev.kvorum.kvnode.meta.KeyspaceCommand.SetQuota;
import dev.kvorum.kvnode.meta.KeyspaceCommand.ShardNodes;
import dev.kvorum.kvnode.meta.KeyspaceCommand.Undrop;
import dev.kvorum.kvnode.meta.KeyspaceStep.Age;
import dev.kvorum.kvnode.meta.KeyspaceStep.Configure;
import dev.kvorum.kvnode.meta.KeyspaceStep.FoundAgain;
import dev.kvorum.kvnode.meta.KeyspaceStep.FreeName;
import dev.kvorum.kvnode.meta.KeyspaceStep.MarkFull;
import dev.kvorum.kvnode.meta.KeyspaceStep.Purge;
import dev.kvorum.kvnode.meta.OperationCommand.WantShards;
import dev.kvorum.kvnode.meta.map.ClusterMap;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Keyspaces are made, changed, dropped and restored in the cluster's map. */
class KeyspaceCommandTest {
  private static final long AT = ScriptedCluster.AT;
  private static final ShardNodes NODES = new ShardNodes(List.of(-1L, -2L, -3L));

  /** With shards 1 and 2 of {@code default}. */
  private final ScriptedCluster cluster = ScriptedCluster.formed(4, 3, 2);

  static Create create(String name, int shards) {
    return new Create(name, EngineKind.MEMORY, Collections.nCopies(shards, NODES), 0, 0, 0, AT);
  }

  /** Makes a keyspace of one shard, which serves. */
  private long created(String name) {
    long shard = cluster.state.next().shard();
    cluster.does(create(name, 1)).reaches(shard);
    return shard;
  }

  private Keyspace keyspace(String name) {
    return cluster.state.keyspace(name).orElseThrow();
  }

  @Test
  void aKeyspaceServesWhenAllItsShardsAreFounded() {
    cluster.does(create("orders", 2));
    var map = new ClusterMap();
    assertTrue(cluster.state.isFounding("orders"));
    cluster.reaches(3);
    map.update(cluster.state);
    assertTrue(map.locate("orders", 0).isEmpty(), "one shard is missing");
    cluster.reaches(4);
    map.update(cluster.state);
    assertEquals(3, map.locate("orders", 0).orElseThrow().id());
    assertEquals(1, keyspace("orders").id());
    assertEquals(AT / 1000 << 20, cluster.shard(4).settings().versionsAbove());
  }

  @Test
  void invalidCreateCommandsAreIgnored() {
    created("orders");
    cluster
        .ignores(create("orders", 1))
        .ignores(create("default", 1))
        .ignores(create("Orders", 1))
        .ignores(create("7", 1))
        .ignores(create("a~7", 1))
        .ignores(create("x", 0))
        .ignores(create("x", 257))
        .ignores(
            new Create(
                "x",
                EngineKind.MEMORY,
                List.of(new ShardNodes(List.of(-1L, -1L, -2L))),
                0,
                0,
                0,
                AT))
        .ignores(
            new Create("x", EngineKind.MEMORY, List.of(new ShardNodes(List.of(55L))), 0, 0, 0, AT));
    created("b".repeat(63));
    cluster.ignores(create("b".repeat(64), 1));
    cluster.does(create("large", 256)).ignores(create("more", 254)).does(create("more", 252));
  }

  @Test
  void aNameIsFreeOnlyWhenAllShardsAreClosed() {
    long shard = created("orders");
    long id = keyspace("orders").id();
    cluster.ignores(new FreeName(id)).ignores(new Drop(Keyspace.FIRST, 1, AT));
    cluster.does(new Drop(id, 2, AT)).ignores(new FreeName(id)).ignores(create("orders", 1));
    cluster.does(new Configure(id, List.of(shard, 1L))).ignores(new FreeName(id));
    assertTrue(cluster.shard(1).isSettled(), "the shard of another keyspace is left alone");
    cluster.reaches(shard).does(new FreeName(id));
    assertTrue(cluster.state.keyspace("orders").isEmpty());
    assertEquals("orders~" + id, cluster.shard(shard).keyspace());
    created("orders");
    assertEquals(id + 1, keyspace("orders").id());
  }

  @Test
  void aDroppedKeyspaceIsDeletedAfterItsHours() {
    long shard = created("orders");
    dropped("orders", shard, 2);
    cluster
        .ignores(new Purge(1, AT))
        .ignores(new Age(1, 1))
        .does(new Age(1, 2))
        .does(new Age(1, 1))
        .ignores(new Age(1, 0));
    cluster.does(new Purge(1, AT));
    assertTrue(cluster.state.shard(shard).isEmpty());
    assertEquals(1, cluster.state.keyspaces().size());
  }

  @Test
  void anHourThatHasBegunCountsForNothingWhenItIsKeptForLonger() {
    dropped("orders", created("orders"), 1);
    cluster.does(new Drop(1, 1, AT)).does(new Age(1, 2));
    cluster.does(new Drop(1, 0, AT)).does(new Purge(1, AT));
  }

  @Test
  void aDroppedKeyspaceCountsWithTheShardsThatItHas() {
    long shard = created("orders");
    cluster.does(new WantShards("orders", 256, "asked", OperationImpact.NONE, AT));
    dropped("orders", shard, 1);
    assertEquals(1, keyspace("orders~1").shardsWanted());
  }

  @Test
  void ruleT12_theIdOfADroppedKeyspaceNeverLeadsToTheOneThatHasItsName() {
    dropped("orders", created("orders"), 2);
    long newShard = created("orders");
    var map = new ClusterMap();
    map.update(cluster.state);
    assertEquals(Optional.of(newShard), map.locate(2, 0).map(ShardDescriptor::id));
    assertNotEquals(Optional.of(newShard), map.locate(1, 0).map(ShardDescriptor::id));
  }

  private void dropped(String name, long shard, long hours) {
    long id = keyspace(name).id();
    cluster
        .does(new Drop(id, hours, AT))
        .does(new Configure(id, List.of(shard)))
        .reaches(shard)
        .does(new FreeName(id));
  }

  @Test
  void aRestoredKeyspaceHasItsShardsAndHigherVersions() {
    long shard = created("orders");
    dropped("orders", shard, 2);
    created("orders");
    cluster.ignores(new Undrop(1, AT)).ignores(new Undrop(2, AT));
    long newest = keyspace("orders").settings().versionsAbove();
    dropped("orders", shard + 1, 2);
    cluster.does(new Undrop(1, AT - 1_000_000));
    assertTrue(
        keyspace("orders").settings().versionsAbove() >= newest + (1L << 32),
        "tokens rise, though the clock was set back");
    cluster.does(new Configure(1, List.of(shard))).reaches(shard);
    assertEquals(keyspace("orders").settings(), cluster.shard(shard).settings());
  }

  @Test
  void droppingAKeyspaceEndsItsOperations() {
    created("orders");
    cluster.does(new WantShards("orders", 4, "asked", OperationImpact.NONE, AT));
    cluster.does(new Drop(1, 2, AT));
    assertEquals(List.of(), cluster.state.operations());
    cluster.ignores(new WantShards("orders", 4, "asked", OperationImpact.NONE, AT));
    cluster.ignores(new SetDefaultTtl(1, 1000)).ignores(new SetQuota(1, 1000));
  }

  /** Nobody has written to it. */
  @Test
  void aKeyspaceThatNeverServedIsRemovedAtOnce() {
    cluster.does(create("orders", 2)).reaches(3).does(new Drop(1, 2, AT));
    assertEquals(1, cluster.state.keyspaces().size());
    assertTrue(cluster.state.shard(3).isEmpty() && cluster.state.shard(4).isEmpty());
  }

  @Test
  void aShardIsFoundedAgainUnderAnotherId() {
    cluster.does(create("orders", 1));
    cluster.does(new FoundAgain(3, List.of(-2L, -3L, -4L)));
    assertTrue(cluster.state.shard(3).isEmpty());
    assertEquals(List.of(-2L, -3L, -4L), cluster.shard(4).nodes());
    cluster.reaches(4).ignores(new FoundAgain(4, List.of(-1L, -2L, -3L)));
  }

  @Test
  void settingsReachTheShardsInOneStepEach() {
    cluster.does(new SetDefaultTtl(Keyspace.FIRST, 60_000));
    cluster.does(new SetQuota(Keyspace.FIRST, 1 << 20));
    cluster.does(new MarkFull(Keyspace.FIRST, true));
    assertTrue(keyspace("default").full());
    cluster.does(new Configure(Keyspace.FIRST, List.of(1L, 2L))).reaches(1).reaches(2);
    assertEquals(60_000, cluster.shard(2).settings().defaultTtlMillis());
    cluster.does(new SetQuota(Keyspace.FIRST, 0));
    assertTrue(!keyspace("default").full(), "without a quota nothing is full");
    cluster.ignores(new MarkFull(Keyspace.FIRST, true));
  }
}
