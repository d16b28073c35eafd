package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.access.Tenant;
import dev.kvorum.kvnode.clock.Clock;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TransferPaceTest {
  private static final int CARRIERS = 2;
  private static final Tenant NOISY = new Tenant("noisy", "a");

  private final AtomicInteger rests = new AtomicInteger();
  private volatile long queued;
  private volatile Runnable duringRest = () -> {};

  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return 0;
        }

        @Override
        public long wallMillis() {
          return 0;
        }

        @Override
        public void sleepNanos(Object blocker, long nanos) {
          rests.incrementAndGet();
          duringRest.run();
        }
      };

  private final TransferPace pace =
      new TransferPace(CARRIERS, Duration.ofHours(1), () -> queued, clock);

  @Test
  void aTransferRestsOnlyWhileOtherThreadsWaitForACarrier() {
    queued = CARRIERS;
    pace.rest(NOISY);
    assertEquals(0, rests.get());

    queued = CARRIERS + 1;
    duringRest = () -> queued = queued - 1;
    pace.rest(NOISY);
    assertEquals(CARRIERS + 1, rests.get());
  }

  @Test
  void aTransferGoesOnAlthoughTheCarriersStayBusy() {
    queued = 100;
    pace.rest(NOISY);
    assertEquals(TransferPace.RESTS_MAX, rests.get());
  }

  @Test
  void aTransferLeavesTheLineWhenItsTimeThereIsOver() {
    var impatient = new TransferPace(CARRIERS, Duration.ofMillis(1), () -> 100, clock);
    duringRest = () -> impatient.rest(NOISY);

    impatient.rest(NOISY);

    assertEquals(TransferPace.RESTS_MAX, rests.get(), "only the first in line has rested");
  }

  @Test
  void aTransferWaitsBehindThoseOfItsOwnTenantOnly() throws InterruptedException {
    var resting = new Semaphore(0);
    var mayGoOn = new Semaphore(0);
    duringRest =
        () -> {
          resting.release();
          mayGoOn.acquireUninterruptibly();
        };
    queued = 100;
    Thread first = Thread.startVirtualThread(() -> pace.rest(NOISY));
    resting.acquire();
    queued = 0;

    pace.rest(new Tenant("quiet", "a"));
    Thread second = Thread.startVirtualThread(() -> pace.rest(NOISY));
    while (second.isAlive() && second.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }

    assertEquals(Thread.State.TIMED_WAITING, second.getState());
    mayGoOn.release();
    first.join();
    second.join();
    assertEquals(1, rests.get());
  }
}
