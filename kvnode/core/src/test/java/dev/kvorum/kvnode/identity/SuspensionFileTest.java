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
  void theFirstBootCountsAndAllFilesAreCleared() {
    file.set(19);
    file.set(5);
    assertEquals(OptionalLong.of(5), file.boot());
    file.clear();
    assertEquals(List.of(), disk.list(""));
  }
}
