package dev.kvorum.kvnode.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kvorum.kvnode.sim.world.SimDisk;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SuspensionFileTest {

  private final SimDisk disk = new SimDisk(1);
  private final SuspensionFile file = new SuspensionFile(disk);

  @Test
  void everyStartTakesItOverAndTheFirstBootStays() {
    file.carryOver(4, 4);
    assertEquals(OptionalLong.empty(), file.boot());
    file.set(5);
    for (long boot = 6; boot < 20; boot++) {
      file.carryOver(boot, boot - 1); // the only voter of meta records its own boots
      assertEquals(OptionalLong.of(5), file.boot());
    }
    assertEquals(List.of("suspended-19", "suspended-5"), disk.list(""));
  }

  /** Otherwise it is refused as an old copy, since 0.1.0 has shown later boots. */
  @Test
  void aStartThatKnewNothingOfItEndsIt() {
    file.set(5);
    file.carryOver(9, 8);
    assertEquals(OptionalLong.empty(), file.boot());
  }

  /** Otherwise its boot counter grows until it passes for the newest. */
  @Test
  void anOldCopyKeepsItThoughItHasHeardOfLaterStarts() {
    file.set(4);
    for (long boot = 5; boot < 20; boot++) {
      file.carryOver(boot, 9);
      assertEquals(OptionalLong.of(4), file.boot());
    }
  }
}
