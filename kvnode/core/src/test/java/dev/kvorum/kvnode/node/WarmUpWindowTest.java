package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.clock.FakeClock;
import dev.kvorum.kvnode.node.WarmUpWindow.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WarmUpWindowTest {

  private final FakeClock clock = new FakeClock();
  private final WarmUpWindow window = new WarmUpWindow(Duration.ofSeconds(20), clock);

  @Test
  void itClosesByItselfAtTheLimitAfterTheNodeCouldServe() {
    clock.passMillis(60_000);
    window.begin();
    clock.passMillis(19_999);
    window.begin();
    assertEquals(State.OPEN, window.state());

    clock.passMillis(1);
    assertEquals(State.NONE, window.state());
  }

  @Test
  void aCompletedWarmUpStaysCompleted() {
    window.begin();
    window.complete();
    clock.passMillis(60_000);

    assertEquals(State.COMPLETED, window.state());
  }

  @Test
  void withoutALimitItNeverOpens() {
    assertEquals(State.NONE, new WarmUpWindow(Duration.ZERO, clock).state());
  }
}
