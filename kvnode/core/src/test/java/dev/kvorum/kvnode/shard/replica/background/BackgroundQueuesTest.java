package dev.kvorum.kvnode.shard.replica.background;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackgroundQueuesTest {

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<Runnable> copies = new ArrayDeque<>();
  private final BackgroundQueues backgroundQueues =
      new BackgroundQueues(tasks::add, copies::add, Runnable::run, (_, _) -> {});
  private final List<String> done = new ArrayList<>();

  @Test
  void tasksDontWaitForCopies() {
    backgroundQueues.copy(() -> done.add("copy"));
    backgroundQueues.execute(() -> done.add("task"));
    runAll(tasks);
    assertEquals(List.of("task"), done);
  }

  /** Otherwise the engine of a removed replica is closed while it is flushed or restored. */
  @Test
  void theLastTaskComesAfterAllThatEitherQueueHas() {
    backgroundQueues.copy(() -> done.add("copy"));
    backgroundQueues.executeLast(() -> done.add("last"));
    backgroundQueues.execute(() -> done.add("task"));
    runAll(tasks);
    assertEquals(List.of("task"), done);
    backgroundQueues.execute(() -> done.add("another"));
    runAll(copies);
    runAll(tasks);
    assertEquals(List.of("task", "copy", "another", "last"), done);
  }

  @Test
  void aStopEndsACopyBetweenTwoBlocks() {
    backgroundQueues.copy(
        () -> {
          backgroundQueues.throwIfStopping();
          done.add("first block");
          backgroundQueues.stop();
          backgroundQueues.throwIfStopping();
          done.add("second block");
        });
    runAll(copies);
    assertEquals(List.of("first block"), done);
  }

  private static void runAll(Deque<Runnable> tasks) {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }
}
