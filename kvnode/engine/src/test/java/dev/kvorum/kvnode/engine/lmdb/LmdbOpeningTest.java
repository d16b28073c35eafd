package dev.kvorum.kvnode.engine.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.EngineException;
import dev.kvorum.kvnode.engine.KeyValue;
import dev.kvorum.kvnode.engine.buffered.AppliedPosition;
import dev.kvorum.kvnode.engine.buffered.TableBuilder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
