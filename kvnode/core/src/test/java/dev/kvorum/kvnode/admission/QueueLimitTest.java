package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class QueueLimitTest {

  private static final int CLIENTS = 200;

  private final QueueLimit search = new QueueLimit(0);
  private int limit = QueueLimit.NONE;
  private long now;

  @Test
  void aStandingQueueIsKeptShortUntilItEnds() {
    run(100, underWay -> 5 * underWay);
    assertEquals(10, limit, 2);
    run(2_000, _ -> 1);
    assertEquals(QueueLimit.NONE, limit);
  }

  @Test
  void aSlowDiskIsNoQueue() {
    run(1_000, _ -> 1);
    run(15, _ -> 200);
    assertTrue(limit > CLIENTS, "limit " + limit);
  }

  @Test
  void aSingleSlowWriteIsNoQueue() {
    assertEquals(QueueLimit.NONE, search.afterWrite(0, 2_000_000_000, 1));
  }

  private void run(int rounds, IntUnaryOperator millisOfWrite) {
    for (int round = 0; round < rounds; round++) {
      int underWay = Math.min(limit, CLIENTS);
      long began = now;
      now += millisOfWrite.applyAsInt(underWay) * 1_000_000L;
      limit = search.afterWrite(began, now, underWay);
    }
  }
}
