package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.Keyspace;
import dev.kvorum.kvnode.meta.KeyspaceCommand;
import dev.kvorum.kvnode.shard.machine.query.WatchedChanges;
import dev.kvorum.kvnode.shard.machine.result.ChangesResult;
import dev.kvorum.kvnode.shard.machine.result.KeyChange;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.SimNode;
import dev.kvorum.kvnode.watch.ChangeStream;
import dev.kvorum.kvnode.watch.WatchClient;
import dev.kvorum.kvnode.watch.WatchContext;
import dev.kvorum.kvnode.watch.WatchCursor;
import dev.kvorum.kvnode.watch.Watches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches on a node that has to wait at other nodes for the changes of most shards. */
class IdleWatchesTest {
  private static final int WATCHES = 250;

  private final DirectedCluster cluster =
      DirectedCluster.of(
          new Scenario.Shape(5, 16, 1, EngineKind.MEMORY),
          DirectedCluster.ROOMY,
          DirectedCluster.WAL);
  private final SimNode node = cluster.node(0);
  private int ended;
  private int told;
  private int heartbeats;

  @BeforeEach
  void openWatches() {
    cluster.raiseLevel();
    cluster.propose(new KeyspaceCommand.SetHistory(Keyspace.FIRST, 60_000));
    cluster.pass(1_000);
    Watches watches = watchesOf(cluster, node);
    for (int i = 0; i < WATCHES; i++) {
      node.requestThreads().execute(() -> watch(watches));
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void manyIdleWatchesOfRemoteShardsStayOpenAndHearTheNextPut() {
    cluster.pass(20_000); // longer than a watch bears a silent shard

    assertAllHearTheNextPut();
  }

  @Test
  void aShortOutageAtTheEndOfAPollEndsNoWatch() {
    cluster.pass(7_500);
    cluster.isolate(node);
    cluster.pass(3_000);
    cluster.rejoin(node);
    cluster.pass(10_000);

    assertAllHearTheNextPut();
  }

  @Test
  void heartbeatsComeWellWithinAReadTimeoutOfFiveSeconds() {
    cluster.pass(3_000);

    assertEquals(2 * WATCHES, heartbeats, "one at once, and one after two seconds");
  }

  private void assertAllHearTheNextPut() {
    assertEquals(0, ended, "ended watches");
    cluster.write(node, put("k", "v"));
    cluster.until("all are told", () -> told == WATCHES);
  }

  static Watches watchesOf(DirectedCluster cluster, SimNode node) {
    return new Watches(
        new WatchContext(
            cluster.ask(node, (store, _) -> store),
            node.requestThreads(),
            node.clock(),
            _ -> (change, out) -> out.write(change.key()),
            new WatchContext.Limits(256, 10_000)),
        new HeapBudget(1L << 30));
  }

  private void watch(Watches watches) {
    try (ChangeStream stream =
        watches
            .open(ClusterState.DEFAULT_KEYSPACE, new byte[0], WatchedChanges.LATEST, () -> false)
            .orElseThrow()) {
      ChangesResult begun = stream.beginNow();
      assertInstanceOf(ChangesResult.Page.class, begun, begun::toString);
      stream.run(new CountingClient());
      ended++;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class CountingClient implements WatchClient {
    @Override
    public void change(KeyChange change, Optional<WatchCursor> cursor) {
      told++;
    }

    @Override
    public void listed(WatchCursor cursor) {}

    @Override
    public void idle(Optional<WatchCursor> cursor) {
      heartbeats++;
    }

    @Override
    public void gone(Gone why) {}

    @Override
    public void flush() {}
  }
}
