package dev.kvorum.kvnode.shard.hosting;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.heap.HeapAccount;
import dev.kvorum.kvnode.heap.HeapBudget;
import dev.kvorum.kvnode.heap.HeapShare;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogBudgetTest {
  @Test
  void theIndexOfSmallEntriesStaysWithinItsShareOfTheHeap(@TempDir Path folder) {
    try (var group =
        new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT)) {
      TestGroup.Member leader = group.leader();
      HeapAccount heap = new HeapBudget(30_000).account(HeapShare.LOG_ENTRIES);
      var budget =
          new LogBudget(leader.wal, heap, () -> List.of(leader.replica), group.clock.nanos());
      for (int i = 0; i < 1_000; i++) {
        group.write(leader, put("key", "value"));
        budget.tick(group.clock.nanos());
        assertTrue(heap.usedBytes() > 0 && heap.usedBytes() <= heap.limitBytes() / 4);
      }
    }
  }
}
