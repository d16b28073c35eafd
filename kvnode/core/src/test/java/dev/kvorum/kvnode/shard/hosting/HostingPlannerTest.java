package dev.kvorum.kvnode.shard.hosting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kvorum.kvnode.meta.ClusterState;
import dev.kvorum.kvnode.meta.FormedCluster;
import dev.kvorum.kvnode.shard.hosting.RepairState.Damaged;
import dev.kvorum.kvnode.shard.hosting.RepairState.Stage;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Absent;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Deleted;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Prepared;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Recovered;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Removing;
import dev.kvorum.kvnode.shard.hosting.ReplicaPhase.Running;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostingPlannerTest {

  private final ClusterState map = FormedCluster.of(1, 3, 1, 2, 3);

  /** Meta and a shard on node 1, a replica that the map has elsewhere, and one of a newer map. */
  private final List<Long> ids =
      List.of(replica(0, 1), replica(1, 1), replica(1, 2), map.next().replica());

  private final List<String> names = List.of("meta", "data", "dropped", "newer");
  private final HostedReplicas replicas = new HostedReplicas(_ -> false);

  /** No step has an effect here, so these are all that one review would try. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # meta   data      dropped   newer,     needed, steps
          running  running   absent    absent,    false,  ''
          absent   absent    absent    absent,    false,  START meta; START data
          prepared recovered running   absent,    false,  OPEN_ENGINE data; START meta
          running  prepared  running   absent,    false,  START data; REMOVE dropped
          running  running   running   running,   true,   KEEP dropped
          running  running   recovered recovered, true,   KEEP dropped; START dropped
          running  running   prepared  prepared,  false,  DELETE dropped
          running  deleted   removing  absent,    false,  ''
          running  recovered undeleted absent,    false,  DELETE_FILES dropped; OPEN_ENGINE data
          """)
  void theStepsFollowTheMapAndThePhases(String phases, boolean needed, String steps) {
    HostingPlanner planner = planner(phases, needed);
    var tried = new LinkedHashSet<HostingPlanner.Step>();
    while (planner.next(tried).map(tried::add).orElse(false)) {}
    assertEquals(
        steps,
        tried.stream()
            .map(step -> step.action() + " " + names.get(ids.indexOf(step.replica())))
            .collect(Collectors.joining("; ")));
  }

  @ParameterizedTest
  @CsvSource({
    "running, SERVING, true",
    "recovered, SERVING, false",
    "running, WAITING, false",
    "running, COPYING, false",
    "running, RETRYING, false"
  })
  void filesThatWereSetAsideStayWhileAStateIsMissing(String phase, Stage stage, boolean hasAll) {
    HostingPlanner planner = planner("running " + phase + " absent absent", false);
    replicas.enter(
        ids.get(1), new Damaged(stage, "a bad block", OptionalLong.empty(), false, 0, 0, 0));
    assertEquals(hasAll, planner.hasAllStates());
  }

  @ParameterizedTest
  @CsvSource({
    "deleted, prepared",
    "running, deleted",
    "recovered, running",
    "recovered, absent",
    "removing, prepared"
  })
  void aReplicaSkipsNoPhaseAndNeverComesBack(String before, String next) {
    replicas.addIfAbsent(1, 1, phase(before));
    assertThrows(Throwable.class, () -> replicas.enter(1, phase(next)));
    assertEquals(phase(before), replicas.phase(1));
  }

  private HostingPlanner planner(String phases, boolean needed) {
    for (int i = 0; i < ids.size(); i++) {
      replicas.addIfAbsent(ids.get(i), Math.min(i, 1), phase(phases.split(" +")[i]));
    }
    return new HostingPlanner(
        1, map, replicas, new Needs(needed, List.of(), List.of()), HostingScope.MAP);
  }

  private record Needs(
      boolean all, Collection<Long> pendingChildIds, List<HostingPlanner.Child> children)
      implements HostingPlanner.Lineage {
    @Override
    public boolean isNeeded(long replica) {
      return all;
    }

    @Override
    public Optional<Long> keyspaceOfDependent(long replica) {
      return Optional.empty();
    }
  }

  private long replica(long shard, long node) {
    return map.shard(shard).orElseThrow().replicaOn(node).orElseThrow();
  }

  private static ReplicaPhase phase(String name) {
    return switch (name) {
      case "absent" -> new Absent();
      case "recovered" -> new Recovered();
      case "prepared" -> new Prepared(null, false);
      case "running" -> new Running(null, null);
      case "removing" -> new Removing(null);
      default -> new Deleted(name.equals("undeleted"));
    };
  }
}
