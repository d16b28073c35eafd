package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.kvorum.kvnode.control.NodeReport.MemberReport;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.raft.Membership;
import dev.kvorum.kvnode.raft.RaftStatus;
import dev.kvorum.kvnode.raft.RoleName;
import dev.kvorum.kvnode.shard.replica.RaftReplica;
import dev.kvorum.kvnode.shard.route.LocalShards;
import dev.kvorum.kvnode.sim.tests.DirectedCluster;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NodeReporterTest {

  private static final long LEADER = 1;
  private static final long FOLLOWER = 2;
  private static final long BASE = 40;
  private static final long LAST = 50;

  @Test
  void aMemberThatIsBehindTheBeginningOfTheLogMatchesNothing() {
    assertEquals(new MemberReport(true, BASE, 10), reportOfMatch(BASE));
    assertEquals(new MemberReport(true, 0, 11), reportOfMatch(BASE - 1));
  }

  /** The replica goes on to its next epoch just after the node has listed its dependencies. */
  @Test
  void aReportHasNoStateThatIsNewerThanItsDependencies() {
    try (var cluster = DirectedCluster.ofOne(EngineKind.MEMORY, DirectedCluster.ROOMY)) {
      cluster.registerFirstStarts();
      LocalShards local = cluster.leader().local().orElseThrow();
      RaftReplica replica = cluster.replica(cluster.leader());
      LongSupplier epoch = () -> replica.machine().shardState().orElseThrow().epoch();
      cluster.pass(1_000);
      long before = epoch.getAsLong();
      Supplier<Set<Long>> adopting =
          () -> {
            cluster.reshard(2);
            cluster.pass(3_000);
            return Set.of();
          };
      NodeReport report = new NodeReporter(local, adopting, () -> false).report(0);
      assertNotEquals(before, epoch.getAsLong());
      assertEquals(before, report.here().get(replica.id()).epoch());
    }
  }

  private static MemberReport reportOfMatch(long match) {
    var status =
        new RaftStatus(
            RoleName.LEADER,
            1,
            LEADER,
            BASE,
            LAST,
            LAST,
            LAST,
            LAST,
            Membership.of(LEADER, FOLLOWER),
            1,
            Map.of(FOLLOWER, match),
            Set.of(FOLLOWER),
            Set.of(LEADER),
            Set.of(),
            false,
            Optional.empty(),
            0);
    return NodeReporter.member(FOLLOWER, status);
  }
}
