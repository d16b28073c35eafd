package dev.kvorum.kvnode.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.meta.balance.BlockedOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

  private static final long LONG = StallDetector.LONG_NANOS;
  private static final List<BlockedOperation> NONE = List.of();

  private final StallDetector stallDetector = new StallDetector();

  @Test
  void aShortWaitIsNotReported() {
    assertEquals(NONE, stalled(0, waiting(1L)));
    assertEquals(NONE, stalled(LONG - 1, waiting(1L)));
    assertEquals(NONE, stalled(LONG, NONE));
    assertEquals(NONE, stalled(LONG + 1, waiting(1L)), "it has begun anew");
  }

  @Test
  void aLongWaitIsReportedOnceThoughItsShardsComeAndGo() {
    stalled(0, waiting(1L));
    assertEquals(waiting(2L), stalled(LONG, waiting(2L)));
    assertEquals(NONE, stalled(LONG + 1, waiting(1L, 2L)));
    assertEquals(NONE, stalled(3 * LONG, waiting(3L)));
  }

  @Test
  void anotherLongWaitIsReportedAgain() {
    stalled(0, waiting(1L));
    stalled(LONG, waiting(1L));
    stalled(LONG + 1, NONE);
    stalled(LONG + 2, waiting(1L));
    assertEquals(waiting(1L), stalled(2 * LONG + 2, waiting(1L)));
  }

  private List<BlockedOperation> stalled(long now, List<BlockedOperation> waiting) {
    return stallDetector.newlyStalled(waiting, now);
  }

  private static List<BlockedOperation> waiting(Long... shards) {
    return List.of(new BlockedOperation("too few nodes", List.of(shards)));
  }
}
