package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class InFlightRequestsTest {

  private final InFlightRequests inFlightRequests = new InFlightRequests();

  @Test
  void lastOneThatLeavesAClosedLaneIsToldSo() {
    assertEquals(1, inFlightRequests.take());
    assertEquals(2, inFlightRequests.take());
    assertFalse(inFlightRequests.finish());
    assertFalse(inFlightRequests.close(), "one has no answer yet");
    assertEquals(0, inFlightRequests.take(), "none is taken any more");
    assertTrue(inFlightRequests.finish());
  }

  @Test
  void emptyLaneIsDoneWhenItIsClosedAndOnlyOnce() {
    assertEquals(1, inFlightRequests.take());
    assertFalse(inFlightRequests.finish());
    assertTrue(inFlightRequests.close());
    assertFalse(inFlightRequests.close());
  }
}
