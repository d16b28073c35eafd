package dev.kvorum.kvnode.admission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.fair.Requester;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SharingTest {
  private final Sharing sharing = new Sharing(0);

  @Test
  void oneUserAndTheNodesOwnWorkShareNothing() {
    sharing.noteUse(Requester.NODE.tenant().user());
    sharing.noteUse("shop");
    sharing.noteUse("shop");

    assertFalse(sharing.isShared());
  }

  @Test
  void aNodeIsSharedFromItsSecondUserUntilTheEndOfTheNextPeriod() {
    sharing.noteUse("shop");
    sharing.noteUse("reports");
    for (int second = 1; second < 60; second++) {
      sharing.endPeriodIfDue(Duration.ofSeconds(second).toNanos());
      sharing.noteUse("shop");
      assertTrue(sharing.isShared(), "second " + second);
    }

    sharing.endPeriodIfDue(Duration.ofSeconds(60).toNanos());

    assertFalse(sharing.isShared());
  }
}
