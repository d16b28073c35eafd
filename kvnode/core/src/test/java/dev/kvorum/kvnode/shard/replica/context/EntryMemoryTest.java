package dev.kvorum.kvnode.shard.replica.context;

import static dev.kvorum.kvnode.shard.machine.ScriptedLog.put;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.result.Limit;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.WriteResult;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryMemoryTest {

  private static final WriteResult BUSY = new WriteResult.Ended(new Outcome.Busy(Limit.LOG_MEMORY));

  /** Room for eight of {@link #large}. */
  private static final ReplicaContext.Limits LITTLE =
      new ReplicaContext.Limits(64, 1 << 20, 4 << 20, 1 << 10, 512, 96 << 10, 8 << 10);

  @TempDir Path folder;

  @Test
  void writesAreRefusedAsBusyWhenTheDiskFallsBehind() {
    try (var group = new TestGroup(folder, 1, EngineUnderTest.MEMORY, LITTLE)) {
      Member leader = group.leader();
      List<List<WriteResult>> ends = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        ends.add(group.offer(leader, large(i)));
        leader.replica.doWork(); // and the log writes nothing
      }
      long refused = ends.stream().filter(List.of(BUSY)::equals).count();
      assertTrue(refused >= 11, "refused were only " + refused);
      group.until(() -> ends.stream().noneMatch(List::isEmpty));
      assertMade(group.write(leader, large(20)));
    }
  }

  @Test
  void aLaggingPeerCatchesUpFromDiskWithoutBlockingWrites() {
    try (var group = new TestGroup(folder, 3, EngineUnderTest.MEMORY, LITTLE)) {
      Member leader = group.leader();
      Member cutOff =
          group.members.stream().filter(member -> member != leader).findFirst().orElseThrow();
      long away = cutOff.replica.id();
      group.delivers = message -> message.route().to() != away && message.route().from() != away;
      for (int i = 0; i < 40; i++) {
        assertMade(group.write(leader, large(i)));
      }
      group.delivers = _ -> true;
      long last = leader.replica.status().commit();
      group.until(() -> cutOff.replica.status().applied() >= last);
    }
  }

  private static void assertMade(WriteResult end) {
    assertInstanceOf(
        Outcome.Created.class, assertInstanceOf(WriteResult.Ended.class, end).outcome());
  }

  private static Command large(int number) {
    return put("k" + number, "v".repeat(1000));
  }
}
