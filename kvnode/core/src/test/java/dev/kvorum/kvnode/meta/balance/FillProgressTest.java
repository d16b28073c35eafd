package dev.kvorum.kvnode.meta.balance;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.meta.KeyspaceMode;
import dev.kvorum.kvnode.meta.KeyspaceStep;
import dev.kvorum.kvnode.meta.RestoreCommand;
import dev.kvorum.kvnode.meta.RestoreConditions;
import dev.kvorum.kvnode.meta.RestoreGuardCommand;
import dev.kvorum.kvnode.meta.shards.HashRange;
import dev.kvorum.kvnode.meta.shards.HistoryKeeps;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.meta.shards.ShardSettings;
import dev.kvorum.kvnode.meta.shards.UnwrittenShard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The second check of a fill: which reports show that a closed keyspace was never written. */
class FillProgressTest {

  private static final long OLD_SHARD = 2;
  private static final long NEW_KEYSPACE = 2;

  private final BalancerFixture cluster = new BalancerFixture(3, 3, 1);

  @Test
  void aRaftShardNeedsOneReplicaThatHasAppliedThisClosing() {
    closeForFill(KeyspaceMode.RAFT);
    ShardSettings closed = old().settings();
    assertWaits();

    says(0, old().range(), new ShardSettings(0, false, closed.versionsAbove(), 0));
    says(1, old().range(), new ShardSettings(0, true, closed.versionsAbove() - 1, 0));
    says(2, HashRange.even(2).getFirst(), closed); // before it has absorbed its neighbour
    assertWaits();

    says(2, old().range(), closed);
    cluster.next(new RestoreGuardCommand.Confirm(NEW_KEYSPACE)).next(KeyspaceStep.TakeName.class);
  }

  @Test
  void aLeaderlessShardNeedsEveryReplicaInTheEpochOfTheClosing() {
    closeForFill(KeyspaceMode.LEADERLESS);
    says(0, old().range(), ShardSettings.INITIAL);
    says(1, old().range(), ShardSettings.INITIAL);
    assertWaits();

    says(2, old().range(), ShardSettings.INITIAL);
    cluster.staleEpoch.add(replica(2));
    assertWaits();

    cluster.staleEpoch.clear();
    cluster.next(new RestoreGuardCommand.Confirm(NEW_KEYSPACE));
  }

  @ParameterizedTest
  @EnumSource
  void oneReplicaThatKnowsOfAWriteOpensTheKeyspaceAgain(KeyspaceMode mode) {
    closeForFill(mode);
    cluster.written.add(replica(1));

    assertReopens("it was written during the restore");
  }

  @ParameterizedTest
  @EnumSource
  void theKeyspaceOpensAgainIfItsReplicasStaySilent(KeyspaceMode mode) {
    closeForFill(mode);
    cluster.now += FillProgress.CLOSED_MILLIS_MAX + 1;

    assertReopens("have not confirmed in time");
  }

  @Test
  void aSwapThatANodeWithAFasterClockBeganGetsItsTime() {
    closeForFill(KeyspaceMode.RAFT);
    cluster.now -= 500;
    assertWaits();

    cluster.now -= FillProgress.CLOSED_MILLIS_MAX;
    assertReopens("have not confirmed in time");
  }

  /** Other steps, as that of a leader, may be due. */
  private void assertWaits() {
    assertFalse(cluster.next().filter(BalancerStep.Commit.class::isInstance).isPresent());
  }

  private void assertReopens(String why) {
    String said = cluster.next(RestoreGuardCommand.Reopen.class).why();
    assertTrue(said.contains(why), said);
    cluster.next(KeyspaceStep.Configure.class);
    assertFalse(cluster.state.isClosed("orders"));
  }

  private void closeForFill(KeyspaceMode mode) {

    cluster.does(create(mode)).reaches(OLD_SHARD).now++;
    cluster.does(new RestoreGuardCommand.Begin(create(mode), 0, RestoreConditions.FILL)).reaches(3);
    cluster.does(new RestoreCommand.Replace(NEW_KEYSPACE, 168, cluster.now));
    cluster.next(KeyspaceStep.Configure.class);
    cluster.reaches(OLD_SHARD);
  }

  private KeyspaceCommand.Create create(KeyspaceMode mode) {
    var nodes = new KeyspaceCommand.ShardNodes(List.of(100L, 101L, 102L));
    return new KeyspaceCommand.Create(
        "orders", EngineKind.MEMORY, List.of(nodes), 0, 0, 0, cluster.now, mode, HistoryKeeps.KEYS);
  }

  private void says(int replica, HashRange range, ShardSettings settings) {
    cluster.unwritten.put(replica(replica), new UnwrittenShard(range, settings));
  }

  private long replica(int index) {
    return old().replicas().get(index).replica();
  }

  private ShardDescriptor old() {
    return cluster.shard(OLD_SHARD);
  }
}
