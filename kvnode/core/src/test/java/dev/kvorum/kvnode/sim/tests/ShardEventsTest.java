package dev.kvorum.kvnode.sim.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.CapturedLog;
import dev.kvorum.kvnode.engine.EngineKind;
import dev.kvorum.kvnode.meta.shards.ShardDescriptor;
import dev.kvorum.kvnode.shard.replica.event.EventLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The log lines of a split and a merge. */
class ShardEventsTest {

  @Test
  void aSplitAndAMergeAreLoggedOnceEachByTheLeader() {
    try (var cluster = ReshardScenario.of(EngineKind.MEMORY);
        var logged = new CapturedLog(EventLog.class.getName())) {
      ReshardScenario.write(cluster, "v");
      long parent = cluster.shard();
      ReshardScenario.reshard(cluster, 2);
      long child =
          cluster.shards().stream()
              .mapToLong(ShardDescriptor::id)
              .filter(id -> id != parent)
              .findFirst()
              .orElseThrow();
      assertEquals(
          List.of("shard split shard=" + parent + " child=" + child),
          withoutTerm(logged.startingWith("shard split")));
      ReshardScenario.reshard(cluster, 1);
      long kept = cluster.shard();
      assertEquals(
          List.of("shard merged shard=" + kept + " absorbed=" + (parent + child - kept)),
          withoutTerm(logged.startingWith("shard merged")));
    }
  }

  private static List<String> withoutTerm(List<String> lines) {
    return lines.stream().map(line -> line.replaceFirst(" term=[1-9]\\d*", "")).toList();
  }
}
