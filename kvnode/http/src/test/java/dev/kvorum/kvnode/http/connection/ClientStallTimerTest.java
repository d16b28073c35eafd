package dev.kvorum.kvnode.http.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.helidon.webserver.CloseConnectionException;
import org.junit.jupiter.api.Test;

class ClientStallTimerTest {
  private long checks;
  private final ClientStallTimer timer =
      new ClientStallTimer(() -> checks, () -> new ClientStallTimer.WaitLimits(8, 8));

  @Test
  void aResponseThatTheNodePausesBecomesSlowButNeverStalled() throws InterruptedException {
    timer.beginPause();
    Thread.sleep(600);
    checks += 100;
    assertFalse(timer.giveUp());
    timer.endPause();
    assertFalse(timer.giveUpIfSlow(), "not while it works");

    timer.beginPause();

    assertTrue(timer.giveUpIfSlow());
    assertThrows(CloseConnectionException.class, timer::endPause);
  }
}
