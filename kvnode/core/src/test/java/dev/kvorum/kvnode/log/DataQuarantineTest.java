package dev.kvorum.kvnode.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.ForeignFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataQuarantineTest {

  @TempDir private Path folder;

  @Test
  void quarantineKeepsTheOldFilesAndGivesTheNodeANewId() throws IOException {
    try (DataDirectory directory = filled()) {
      long before = directory.home().identity().nodeId();
      DataDirectory after = directory.quarantine("removed-1");
      assertNotEquals(before, after.home().identity().nodeId());
      assertEquals(1, after.home().identity().bootCounter());
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/0000000000000001.seg")));
      assertTrue(Files.exists(data().resolve("removed-1/node.json")));
      assertTrue(!Files.exists(data().resolve("wal")));
    }
  }

  @Test
  void eachTimeItIsKeptApart() throws IOException {
    try (DataDirectory directory = filled()) {
      DataDirectory second = directory.quarantine("removed-1");
      second.quarantine("removed-2");
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/0000000000000001.seg")));
      assertTrue(Files.exists(data().resolve("removed-2/node.json")));
      assertTrue(!Files.exists(data().resolve("removed-2/removed-1")));
    }
  }

  @Test
  void aCrashAnywhereLeavesTheRestToTheNextStart() throws IOException {
    filled().close();
    var disk = new RealDisk(data());
    new DataQuarantine(data()).begin("removed-1");
    Files.createDirectory(data().resolve("removed-1"));
    Files.writeString(data().resolve("removed-1/set-aside"), "");
    disk.rename("node.json", "removed-1/node.json"); // leaves a log without an identity
    try (DataDirectory after = DataDirectory.open(data())) {
      assertEquals(1, after.home().identity().bootCounter());
      assertEquals("log", Files.readString(data().resolve("removed-1/wal/0000000000000001.seg")));
    }
  }

  @Test
  void aDamagedNoteGetsAFolderOfItsOwnEachTime() throws IOException {
    for (int number = 1; number <= 2; number++) {
      filled().close();
      Files.write(data().resolve("setting-aside"), new byte[9]);
      DataDirectory.open(data()).close();
      assertEquals(
          "log",
          Files.readString(
              data().resolve("removed-unnamed-" + number + "/wal/0000000000000001.seg")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal", "snapshots", "shards", "shards/lmdb", "shards/lmdb/r1", "warm-up"})
  void filesOfOthersStayAndThoseBehindALinkStayOnTheirDisk(String link) throws IOException {
    var foreign = new ForeignFiles(folder.resolve("elsewhere"));
    try (DataDirectory directory = filled()) {
      for (String file :
          List.of("snapshots/r1-2-3.snap", "shards/lmdb/r1/data.mdb", "warm-up/node0/lock")) {
        Files.createDirectories(data().resolve(file).getParent());
        Files.createFile(data().resolve(file));
      }
      foreign.replaceByLink(data().resolve(link), folder.resolve("other disk"));
      foreign.plantBelow(data());
      List<String> expected =
          new ArrayList<>(List.of("lock", "node.json", "node.copy.json", "removed-1/set-aside"));
      for (String file : foreign.othersBelow(data())) {
        if (file.startsWith(link + "/")) {
          expected.add(link + "/removed-1" + file.substring(link.length()));
        } else if (!file.equals("lock")) {
          expected.add("removed-1/" + file);
        }
      }

      directory.quarantine("removed-1");

      foreign.assertUntouched();
      assertEquals(Set.copyOf(expected), Set.copyOf(foreign.othersBelow(data())));
    }
  }

  @Test
  void aLogWhoseDiskIsNotMountedIsSetAsideWhenThatIsBack() throws IOException {
    Path mounted = folder.resolve("mounted");
    try (DataDirectory directory = filled()) {
      Files.move(data().resolve("wal"), folder.resolve("unmounted"));
      Files.createSymbolicLink(data().resolve("wal"), mounted);
      String message =
          assertThrows(DataDirectoryException.class, () -> directory.quarantine("removed-1"))
              .getMessage();
      assertTrue(message.contains("wal: it is a link to " + mounted), message);
    }
    Files.move(folder.resolve("unmounted"), mounted);
    DataDirectory.open(data()).close();
    assertEquals("log", Files.readString(mounted.resolve("removed-1/0000000000000001.seg")));
  }

  @Test
  void aNewDataDirectoryAndWhatIsSetAsideAreClosedToOthers() throws IOException {
    try (DataDirectory directory = filled()) {
      directory.quarantine("removed-1");
    }
    for (Path each : List.of(data(), data().resolve("removed-1"))) {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(each));
      assertTrue(mode.endsWith("---"), each + " has the mode " + mode);
    }
  }

  private DataDirectory filled() throws IOException {
    DataDirectory directory = DataDirectory.open(data());
    directory.home().recordLogCreated();
    Files.createDirectory(data().resolve("wal"));
    Files.writeString(data().resolve("wal/0000000000000001.seg"), "log");
    return directory;
  }

  private Path data() {
    return folder.resolve("data");
  }
}
