package dev.kvorum.kvnode.sim.world;

import static dev.kvorum.kvnode.sim.world.EventQueue.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HeldRequestsTest {

  private final EventQueue events = new EventQueue();
  private final HeldRequests held = new HeldRequests(events);

  @Test
  void withoutAHeldRequestTheWaitIsThatForOneRequest() {
    events.runUntil(SECOND);

    held.awaitEnd();

    assertEquals(SECOND + HeldRequests.REQUEST_NANOS_MAX, events.now());
  }

  @Test
  void theWaitIncludesAnAttemptThatIsHeldUpDuringIt() {
    held.hold(6 * SECOND);
    events.after(7 * SECOND, () -> held.hold(8 * SECOND));

    held.awaitEnd();

    assertEquals(15 * SECOND + HeldRequests.REQUEST_NANOS_MAX, events.now());
  }
}
