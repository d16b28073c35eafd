package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AcceptQueueTest {

  private final AcceptQueue queue = new AcceptQueue();

  @Test
  void aPortThatStaysFullNeverTakesAConnectionForYoungerThanItIs() {
    var random = new SplittableRandom(1);
    Deque<Long> kernel = new ArrayDeque<>();
    long estimate = 0;
    queue.filled(0);
    for (long now = 0; now < 100_000; now++) {
      if (kernel.size() <= AcceptQueue.LENGTH && random.nextInt(3) > 0) {
        kernel.add(now);
      } else if (!kernel.isEmpty()) {
        estimate = queue.accept(now);
        assertTrue(estimate <= kernel.remove());
        queue.filled(now);
      }
    }
    assertTrue(estimate > 90_000, "it takes writes again, though it is still full");
  }

  @Test
  void aPortThatHasHadRoomForAWhileHasNoWaitingConnections() {
    queue.filled(1);
    queue.hasRoom();
    assertEquals(1, queue.accept(2));
    queue.hasRoom();
    assertEquals(3, queue.accept(3));
  }
}
