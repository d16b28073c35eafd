package dev.kvorum.kvnode.engine.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LmdbOpeningTest {
  @TempDir private Path folder;

  @Test
  void aLargeFileIsRefusedAtEachShorterLength() throws IOException {
    try (var file = filled()) {
      for (long length = file.length() - 1; length > 0; length = length * 7 / 8) {
        file.setLength(length);
        assertRefused();
      }
    }
  }

  @Test
  void aLargeFileIsCheckedAfterTwoCrashes() throws IOException {
    try (var file = filled()) {
      file.seek(file.length() / 2);
      file.write(new byte[1 << 20]);
    }
    new CrashGuard(folder).beforeOpening();
    new CrashGuard(folder).beforeOpening();
    assertRefused();
    assertRefused();
  }

  @Test
  void aMapThatExceedsTheAddressesGetsSmaller() {
    try (var environment = LmdbTables.environment(folder, 1L << 62)) {
      assertTrue(environment.info().mapSize < 1L << 57);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theMapDoesNotEndWithAVolumeThatMayGrow() throws IOException {
    assumeTrue(AddressSpace.OF_PROCESS.canSpare(1L << 40));
    filled().close();
    try (var _ = new LmdbTables().open(folder)) {
      String map =
          Files.readAllLines(Path.of("/proc/self/maps")).stream()
              .filter(line -> line.endsWith(folder.getFileName() + "/data.mdb"))
              .findFirst()
              .orElseThrow();
      String[] range = map.split("[- ]");
      assertEquals(256L << 30, Long.parseLong(range[1], 16) - Long.parseLong(range[0], 16));
    }
  }

  /** The files are as gVisor has them: {@code stat} doesn't tell where the stack is. */
  @ParameterizedTest
  @CsvSource({"47, 33, true", "47, 46, false", "39, 33, false"})
  void largeMapsLeaveHalfOfTheAddresses(int allBits, int usedBits, boolean isSpared)
      throws IOException {
    Files.writeString(
        folder.resolve("stat"),
        "7 (a) b) S" + " 0".repeat(19) + " %d 0 0 0 0 0 0".formatted(1L << usedBits));
    long end = 1L << allBits;
    Files.writeString(
        folder.resolve("maps"),
        """
        00400000-00401000 r-xp 00000000 00:0e 73 /opt/java-25/bin/java
        %x-%x rw-p 00000000 00:00 0 [stack]
        ffffffffff600000-ffffffffff601000 r-xp 00000000 00:00 0 [vsyscall]
        """
            .formatted(end - (8 << 20), end));
    assertEquals(isSpared, new AddressSpace(folder).canSpare(256L << 30));
  }

  private RandomAccessFile filled() throws IOException {
    try (TableBuilder builder = new LmdbTables().create(folder)) {
      builder.add(
          IntStream.range(0, 8_000)
              .mapToObj(
                  n ->
                      new KeyValue(
                          "%06d".formatted(n).getBytes(UTF_8), new byte[n % 9 == 0 ? 3_000 : 500]))
              .toList());
      builder.complete(new AppliedPosition(0, 1));
    }
    var file = new RandomAccessFile(folder.resolve("data.mdb").toFile(), "rw");
    new PageCheck(file.getChannel()).walk();
    return file;
  }

  private void assertRefused() {
    var refusal = assertThrows(EngineException.class, () -> new LmdbTables().open(folder));
    assertTrue(refusal.isDamage() && refusal.getMessage().contains("data.mdb"), refusal::toString);
  }
}
