package dev.kvorum.kvnode.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineUnderTest;
import dev.kvorum.kvnode.shard.machine.command.Command;
import dev.kvorum.kvnode.shard.machine.command.Condition;
import dev.kvorum.kvnode.shard.machine.query.Consistency;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ShardRead;
import dev.kvorum.kvnode.shard.replica.TestGroup;
import dev.kvorum.kvnode.shard.replica.TestGroup.Member;
import dev.kvorum.kvnode.shard.replica.context.ReplicaContext;
import dev.kvorum.kvnode.shard.route.NativeLatch;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads that wait for a disk in native code pin the carrier threads of virtual threads. */
class SlowDiskTest {

  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  /** More than there are carriers, and fewer than may be in an engine. */
  private static final int READS = PROCESSORS + 16;

  private static final byte[] KEY = {'k'};

  @TempDir private Path folder;
  private final NativeLatch disk = new NativeLatch();

  @Test
  @Timeout(600)
  void aNodeAnswersWhileItsReadsWaitForADisk() throws Exception {
    var begun = new CountDownLatch(READS);
    try (var group =
            new TestGroup(folder, 1, EngineUnderTest.MEMORY, ReplicaContext.Limits.DEFAULT);
        var servers = new TestServers();
        ExecutorService clients =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      Member slow = group.leader();
      group.write(slow, new Command.Put(KEY, KEY, new Condition.Always(), Optional.empty()));
      slow.engine.afterGet =
          () -> {
            begun.countDown();
            disk.await();
          };
      long deadline = group.clock.nanos() + Long.MAX_VALUE / 4;
      servers.store.reads = Optional.of(() -> read(slow, deadline));
      List<Future<Integer>> reads = new ArrayList<>();
      try {
        for (int read = 0; read < READS; read++) {
          reads.add(clients.submit(() -> servers.client("GET /kv/default/k").status()));
        }
        assertTrue(
            begun.await(2, TimeUnit.MINUTES),
            () -> begun.getCount() + " reads have not begun: " + reads + ", " + scheduler());
        assertEquals(200, servers.client("GET /health/live").status());
        assertEquals(200, servers.admin("GET /health/live").status());
        assertEquals(201, servers.client("PUT /kv/default/other", "v").status());
        assertTrue(reads.stream().noneMatch(Future::isDone), "the disk has not answered");
      } finally {
        disk.open();
      }
      for (Future<Integer> read : reads) {
        assertEquals(200, read.get());
      }
    }
  }

  private static Outcome.OfRead read(Member member, long deadline) {
    return ((ShardRead.Answered) member.shard().read(KEY, Consistency.LINEARIZABLE, deadline))
        .outcome();
  }

  private static VirtualThreadSchedulerMXBean scheduler() {
    return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  }
}
