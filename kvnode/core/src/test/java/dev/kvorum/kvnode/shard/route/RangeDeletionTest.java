package dev.kvorum.kvnode.shard.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.clock.Clock;
import dev.kvorum.kvnode.engine.KeyRange;
import dev.kvorum.kvnode.shard.machine.result.Outcome;
import dev.kvorum.kvnode.shard.machine.result.ScanResult;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RangeDeletionTest {
  @Test
  void aSlowShardGetsTheWholeTimeout() {
    long deadline = Clock.SYSTEM.nanos() + Duration.ofMinutes(1).toNanos();
    var given = new AtomicLong();
    RangeDeletion.Pages pages =
        (_, _, untilNanos) -> {
          given.set(untilNanos);
          return new ScanResult.Refused(new Outcome.NoLeader());
        };
    var result =
        new RangeDeletion(null, pages, () -> true, Runnable::run, Clock.SYSTEM, 10)
            .run("shop", KeyRange.ALL, deadline);
    assertEquals(new RangeDeletion.Refused(new Outcome.NoLeader()), result);
    assertTrue(given.get() - deadline >= 0);
  }
}
