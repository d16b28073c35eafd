package dev.kvorum.client.lock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaseTimerTest {

  private long nanos;
  private final LeaseTimer timer = new LeaseTimer(Duration.ofNanos(100), () -> nanos);

  @Test
  void aLateAnswerProlongsNothing() {
    timer.sending();
    nanos = 79;
    timer.granted();
    assertTrue(timer.isAtRisk());
    assertFalse(timer.isOver());

    timer.sending();
    nanos = 80;
    assertTrue(timer.isOver(), "the renewal has no answer yet");

    timer.granted();
    assertFalse(timer.isAtRisk());
  }
}
