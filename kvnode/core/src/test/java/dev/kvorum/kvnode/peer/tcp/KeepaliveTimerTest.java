package dev.kvorum.kvnode.peer.tcp;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class KeepaliveTimerTest {

  private final KeepaliveTimer sign = new KeepaliveTimer(0);

  @Test
  void anIdleLaneIsNotAsked() {
    assertFalse(sign.isDue(1_000, 10));
    assertFalse(sign.isMissing(1_000, 20));
  }

  @Test
  void aSilentPeerIsMissingAfterTheTimeout() {
    sign.messageSent();
    assertTrue(sign.isDue(10, 10));
    assertFalse(sign.isMissing(29, 20));
    assertTrue(sign.isMissing(30, 20));
  }

  @Test
  void anythingThatComesBackIsASign() {
    sign.messageSent();
    assertTrue(sign.isDue(10, 10));
    sign.frameReceived();
    assertFalse(sign.isMissing(1_000, 20));
    assertFalse(sign.isDue(1_000, 10));
  }

  @Test
  void aFrameReceivedBeforeThePingDoesNotCountAsAReply() {
    sign.frameReceived();
    assertFalse(sign.isMissing(5, 20));
    sign.messageSent();
    assertTrue(sign.isDue(10, 10));
    assertTrue(sign.isMissing(40, 20));
  }
}
