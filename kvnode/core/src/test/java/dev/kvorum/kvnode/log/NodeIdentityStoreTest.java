package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.sim.world.SimDisk;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeIdentityStoreTest {

  private static final Optional<String> MACHINE = Optional.of("boot-1");
  private static final WalOptions SMALL = WalOptions.DEFAULTS.withSegmentBytes(4096);

  private SimDisk disk = new SimDisk(1);

  @Test
  void aNodeKeepsItsIdAndCountsItsStarts() throws IOException {
    assertEquals(-5, enter(MACHINE).identity().nodeId());
    disk.crash();
    NodeIdentity second = NodeIdentityStore.open(disk, MACHINE, () -> 99).identity();
    assertEquals("18446744073709551611", second.nodeName());
    assertEquals(2, second.bootCounter());
  }

  @Test
  void aPowerFailureNeverTakesTheBootCounterBack() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      var crashing = new SimDisk(seed);
      long known = 0;
      for (int life = 0; life < 6; life++) {
        crashing.faults().failWriteAfter(seed % 7 == life ? seed % 3 : -1);
        crashing.faults().failForceAfter(seed % 5 == life ? seed % 2 : -1);
        try {
          long counted =
              NodeIdentityStore.open(crashing, MACHINE, () -> 7).identity().bootCounter();
          assertTrue(counted > known, "seed " + seed);
          known = counted;
        } catch (IOException e) {
          // The process dies.
        }
        crashing.crash();
      }
    }
  }

  @Test
  void theDiskTellsWhetherAProcessUsesIt() throws IOException {
    NodeIdentityStore home = enter(MACHINE);
    assertEquals(NodeIdentity.Run.RUNNING, onDisk().run());
    home.recordCleanStop();
    assertEquals(NodeIdentity.Run.STOPPED, onDisk().run());
    enter(MACHINE);
    assertEquals(NodeIdentity.Run.RUNNING, onDisk().run());
  }

  @Test
  void aDiskBelongsToOneCluster() throws IOException {
    enter(MACHINE).recordCluster("a");
    disk.crash();
    NodeIdentityStore home = enter(MACHINE);
    home.recordCluster("a");
    assertEquals(Optional.of("a"), home.identity().clusterId());
    assertThrows(DataDirectoryException.class, () -> home.recordCluster("b"));
  }

  @Test
  void anIdentityWithoutItsLogIsRefused() throws IOException {
    NodeIdentityStore home = enter(MACHINE);
    Wal.open(disk, SMALL).close();
    home.recordLogCreated();
    enter(MACHINE);
    disk.list("wal").forEach(name -> disk.delete("wal/" + name));
    assertThrows(WalDamagedException.class, () -> enter(MACHINE).checkLogExists(disk));
  }

  @Test
  void aLogWithoutItsIdentityIsRefused() throws IOException {
    enter(MACHINE);
    Wal.open(disk, SMALL).close();
    disk.delete("node.json");
    refused("no node.json");
  }

  @Test
  void anUnknownFormatOrATruncatedFileIsRejected() throws IOException {
    enter(MACHINE);
    String text = new String(disk.bytes("node.json"), java.nio.charset.StandardCharsets.UTF_8);
    int format = text.indexOf("2");
    disk.flipBit("node.json", format * 8L + 2);
    refused("has format 6");
    disk.truncate("node.json", 20);
    refused("can't be understood");
  }

  @Test
  void aDiskOfALaterFeatureLevelIsRefused() throws IOException {
    enter(MACHINE).recordLevel(FeatureLevel.NEWEST);
    assertEquals(FeatureLevel.NEWEST, enter(MACHINE).identity().level());
    enter(MACHINE).recordLevel(FeatureLevel.NEWEST + 1);
    assertRefuses("start the version that the other nodes run");
  }

  @Test
  void aDiskThatWasOnlyPreparedHasNotStarted() throws IOException {
    long id = NodeIdentityStore.format(disk, () -> 7);
    assertEquals(id, NodeIdentityStore.format(disk, () -> 8));
    NodeIdentity first = enter(MACHINE).identity();
    assertEquals(id, first.nodeId());
    assertEquals(1, first.bootCounter());
  }

  @Test
  @Tag("gate")
  void noFlippedBitAndNoCutOfTheIdentityPasses() throws IOException {
    enter(MACHINE).recordCluster("a");
    SimDisk sound = disk.copy(1);
    int bytes = sound.bytes("node.json").length;
    for (int length = 0; length < bytes; length++) {
      disk = sound.copy(length);
      disk.truncate("node.json", length);
      refused("node.json");
    }
    for (int bit = 0; bit < bytes * Byte.SIZE; bit++) {
      disk = sound.copy(bit);
      disk.flipBit("node.json", bit);
      refused("node.json");
    }
  }

  @Test
  void anIdentityFromBeforeTheSealIsRead() {
    String text =
        """
        {
          "format" : 1,
          "nodeId" : "7",
          "bootCounter" : 3,
          "run" : "STOPPED",
          "log" : "NONE"
        }
        """;
    assertEquals(7, IdentityFile.decode(text).nodeId());
    String newer = text.replace("\"format\" : 1", "\"format\" : 2");
    assertThrows(DataDirectoryException.class, () -> IdentityFile.decode(newer));
  }

  /** The copy makes up for the damage, and without it the node refuses. */
  private void refused(String why) throws IOException {
    assertEquals(-5, NodeIdentityStore.open(disk.copy(1), MACHINE, () -> 99).identity().nodeId());
    SimDisk with = disk.copy(1);
    disk.delete("node.copy.json");
    assertRefuses(why);
    disk = with;
  }

  private void assertRefuses(String why) {
    var refusal = assertThrows(DataDirectoryException.class, () -> enter(MACHINE));
    assertTrue(refusal.getMessage().contains(why), refusal.getMessage());
  }

  private NodeIdentity onDisk() throws IOException {
    return new IdentityFile(disk).read().orElseThrow();
  }

  private NodeIdentityStore enter(Optional<String> machine) throws IOException {
    return NodeIdentityStore.open(disk, machine, () -> -5);
  }
}
