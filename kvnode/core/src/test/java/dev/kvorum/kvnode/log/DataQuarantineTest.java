package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataQuarantineTest {

  @TempDir private Path folder;

  @Test
  void quarantineKeepsTheOldFilesAndGivesTheNodeANewId() throws IOException {
    try (DataDirectory directory = filled()) {
      long before = directory.home().identity().nodeId();
      DataDirectory after = directory.quarantine("removed-1");
      assertNotEquals(before, after.home().identity().nodeId());
      assertEquals(1, after.home().identity().bootCounter());
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/1.seg")));
      assertTrue(Files.exists(data().resolve("removed-1/node.json")));
      assertTrue(!Files.exists(data().resolve("wal")));
    }
  }

  @Test
  void eachTimeItIsKeptApart() throws IOException {
    try (DataDirectory directory = filled()) {
      DataDirectory second = directory.quarantine("removed-1");
      second.quarantine("removed-2");
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/1.seg")));
      assertTrue(Files.exists(data().resolve("removed-2/node.json")));
      assertTrue(!Files.exists(data().resolve("removed-2/removed-1")));
    }
  }

  @Test
  void aCrashAnywhereLeavesTheRestToTheNextStart() throws IOException {
    filled().close();
    var disk = new RealDisk(data());
    DataQuarantine.begin(disk, "removed-1");
    Files.createDirectory(data().resolve("removed-1"));
    Files.writeString(data().resolve("removed-1/set-aside"), "");
    disk.rename("node.json", "removed-1/node.json"); // leaves a log without an identity
    try (DataDirectory after = DataDirectory.open(data())) {
      assertEquals(1, after.home().identity().bootCounter());
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/1.seg")));
    }
  }

  @Test
  void aDamagedNoteGetsAFolderOfItsOwnEachTime() throws IOException {
    for (int number = 1; number <= 2; number++) {
      filled().close();
      Files.write(data().resolve("setting-aside"), new byte[9]);
      DataDirectory.open(data()).close();
      assertEquals(
          "log", Files.readString(data().resolve("removed-unnamed-" + number + "/wal/1.seg")));
    }
  }

  private DataDirectory filled() throws IOException {
    DataDirectory directory = DataDirectory.open(data());
    directory.home().recordLogCreated();
    Files.createDirectory(data().resolve("wal"));
    Files.writeString(data().resolve("wal/1.seg"), "log");
    return directory;
  }

  private Path data() {
    return folder.resolve("data");
  }
}
