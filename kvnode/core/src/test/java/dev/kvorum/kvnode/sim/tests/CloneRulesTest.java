package dev.kvorum.kvnode.sim.tests;

import static dev.kvorum.kvnode.sim.tests.Commands.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.peer.RefusedCopy;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.sim.Scenario;
import dev.kvorum.kvnode.sim.world.DiskImage;
import dev.kvorum.kvnode.sim.world.SimNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A second process with the id of a node that still runs: safety rule 3a. */
@Tag("gate")
class CloneRulesTest {

  /** When the disk was copied. */
  enum Copied {
    JUST_NOW,
    MINUTES_AGO,
    /** The clone then has the boot counter of its original. */
    BEFORE_THE_LAST_START
  }

  /** Otherwise the clone's higher boot counter makes the others refuse the original for good. */
  @ParameterizedTest
  @EnumSource
  void rule3a_aCloneNeverEvictsItsOriginal(Copied copied) {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.raiseLevel();
      SimNode original = cluster.node(2);
      cluster.pass(2_000);
      DiskImage image = original.image();
      if (copied == Copied.BEFORE_THE_LAST_START) {
        cluster.kill(original);
        cluster.boot(original);
      }
      cluster.pass(copied == Copied.MINUTES_AGO ? 130_000 : 2_000);
      SimNode clone = cluster.add();
      clone.restore(image);
      cluster.boot(clone);

      cluster.until("the clone is given up", () -> !clone.runs() || original.isSuspended());

      assertEquals(SimNode.State.UP, original.state());
      var named =
          new RefusedCopy(original.id(), clone.address().toString(), original.address().toString());
      assertEquals(List.of(named), cluster.node(0).refusedCopies());
      cluster.network().disconnect(cluster.node(0), original);
      cluster.kill(cluster.node(1));
      cluster.pass(2_000);
      assertInstanceOf(Outcome.Created.class, cluster.write(put("k", "needs the original")));
    }
  }

  /** Otherwise all nodes learn the clone's start from meta, and refuse the original. */
  @Test
  void rule3a_aCloneThatOnlyMetasLeaderAdmitsEvictsNobody() {
    var shape = new Scenario.Shape(5, 1, 3, EngineKind.MEMORY);
    try (var cluster = DirectedCluster.of(shape, DirectedCluster.ROOMY, DirectedCluster.WAL)) {
      cluster.raiseLevel();
      cluster.pass(2_000);
      SimNode leader = cluster.leaderOf(ShardDescriptor.META);
      SimNode original = cluster.others(leader).getFirst();
      cluster.cut(leader, original);
      cluster.network().disconnect(leader, original);
      cluster.pass(1_000);
      List<SimNode> peers = cluster.others(original);
      SimNode clone = cluster.add();
      clone.restore(original.image());
      cluster.boot(clone);
      cluster.pass(500);
      cluster.registerStart(clone);
      cluster.pass(5_000);
      cluster.mend(leader, original);
      peers.forEach(peer -> cluster.network().disconnect(peer, original));
      cluster.pass(10_000);

      assertEquals(SimNode.State.UP, original.state());
      assertFalse(original.isSuspended());
      assertTrue(!clone.runs() || clone.isSuspended());
    }
  }

  /** Its peers have not seen the connections of its earlier process end. */
  @Test
  void rule3a_aNodeThatMovesWithItsDiskIsNoClone() {
    try (var cluster = DirectedCluster.ofThree(DirectedCluster.ROOMY)) {
      cluster.raiseLevel();
      SimNode former = cluster.node(2);
      cluster.pass(2_000);
      former.pause(Duration.ofHours(1).toNanos());
      SimNode moved = cluster.add();
      moved.restore(former.image());
      cluster.boot(moved);
      cluster.pass(4_000);
      cluster.kill(former);
      cluster.write(put("k", "v"));
      cluster.pass(1_000);

      assertInstanceOf(Outcome.Found.class, cluster.readLocally(moved, "k"));
      assertEquals(0, cluster.totals().counted("old disks refused"));
      assertEquals(List.of(), cluster.node(0).refusedCopies());
    }
  }
}
