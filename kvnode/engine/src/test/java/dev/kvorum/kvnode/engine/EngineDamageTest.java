package dev.kvorum.kvnode.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.engine.disk.Directories;
import dev.kvorum.kvnode.engine.disk.FileErrors;
import dev.kvorum.kvnode.engine.disk.KeptFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flips a bit in an engine's files or truncates a file. The engine must either report an error or
 * return what was written up to some index. LMDB has no checksums, so it is left out (see {@code
 * docs/internals/storage.md}). {@code -Dengine.seed=} repeats a run, {@code -Dengine.damages=} sets
 * the number of damages of the long test.
 */
@Timeout(1800)
class EngineDamageTest {

  private static final long REPLICA = 1;
  private static final int KEYS = 300;
  private static final int BATCHES = 120;
  private static final int BATCHES_PER_FLUSH = 25;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path scratch;

  @ParameterizedTest
  @EnumSource(names = {"ROCKSDB", "LEVELDB"})
  @Tag("gate")
  void aDamagedEngineReturnsCorrectDataOrFails(EngineUnderTest kind) throws IOException {
    damage(kind, 30);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"ROCKSDB", "LEVELDB"})
  void manyDamagesAreToldOrHarmless(EngineUnderTest kind) throws IOException {
    damage(kind, Integer.getInteger("engine.damages", 250));
  }

  @ParameterizedTest
  @CsvSource({
    "Input/output error, true",
    "Structure needs cleaning, true",
    "Bad message, true",
    "Permission denied, false"
  })
  void damageThatTheFileSystemReportsIsDamage(String text, boolean isDamage) {
    assertEquals(isDamage, FileErrors.of("reading", new IOException(text)).isDamage());
  }

  @Test
  void rocksDbKeepsTheTablesThatAShortManifestLacks() throws IOException {
    Path intact = Files.createDirectory(scratch.resolve("intact"));
    try (EngineStore store = EngineUnderTest.ROCKSDB.open(intact);
        Engine engine = store.open(REPLICA)) {
      engine.apply(new ScriptedBatches(KEYS).next());
      engine.flush();
    }
    Path manifest = intact.resolve(Files.readString(intact.resolve("CURRENT")).strip());
    byte[] whole = Files.readAllBytes(manifest);
    int kept = 0;
    for (int length = whole.length; length > 0; length -= 23) {
      Path copy = copy(intact, scratch.resolve("cut" + length));
      Files.write(copy.resolve(manifest.getFileName()), Arrays.copyOf(whole, length));
      var _ = isTold(EngineUnderTest.ROCKSDB, copy, "cut to " + length);
      assertEquals(1, tables(copy), "cut to " + length);
      KeptFiles.deleteAll(copy);
      kept += tables(copy) == 0 ? 1 : 0;
    }
    assertTrue(kept > 0, "some short manifests look whole");
  }

  @Test
  void rocksDbKeepsTheTablesOfARestoreWhoseEndTheManifestLacks() throws IOException {
    Path intact = Files.createDirectory(scratch.resolve("intact"));
    try (EngineStore store = EngineUnderTest.ROCKSDB.open(intact);
        Engine engine = store.open(REPLICA)) {
      engine.restore(List.of(new KeyValue(new byte[] {'k'}, new byte[] {'v'})).iterator(), 5);
    }
    Path manifest = intact.resolve(Files.readString(intact.resolve("CURRENT")).strip());
    byte[] whole = Files.readAllBytes(manifest);
    for (int length = whole.length; length > 0; length -= 23) {
      Path copy = copy(intact, scratch.resolve("cut" + length));
      Files.write(copy.resolve(manifest.getFileName()), Arrays.copyOf(whole, length));
      for (int start = 0; start < 2; start++) {
        try {
          EngineUnderTest.ROCKSDB.open(copy).close();
        } catch (EngineException e) {
          e.throwUnlessDamage();
        }
      }
      assertEquals(tables(intact), tables(copy), "cut to " + length);
    }
  }

  private static long tables(Path directory) throws IOException {
    return files(directory).stream().filter(file -> file.toString().contains(".sst")).count();
  }

  private void damage(EngineUnderTest kind, int damages) throws IOException {
    SplittableRandom random = EngineSeeds.random("damage of " + kind);
    Path intact = Files.createDirectory(scratch.resolve("intact"));
    write(kind, intact);
    int reported = 0;
    int done = 0;
    // Some damages may hit bytes that are never read.
    for (; done < damages || reported <= damages / 4 && done < 4 * damages; done++) {
      Path copy = copy(intact, scratch.resolve("copy"));
      String what = damage(copy, random);
      // A library may loop for ever.
      if (assertTimeoutPreemptively(TIMEOUT, () -> isTold(kind, copy, what), what)) {
        reported++;
      }
      Directories.delete(copy);
    }
    System.out.printf("%s: %d of %d damages were reported%n", kind, reported, done);
    assertTrue(
        reported > damages / 4, "only " + reported + " were reported: is anything read at all?");
  }

  private static void write(EngineUnderTest kind, Path directory) {
    var batches = new ScriptedBatches(KEYS);
    try (EngineStore store = kind.open(directory);
        Engine engine = store.open(REPLICA)) {
      for (int batch = 1; batch <= BATCHES; batch++) {
        engine.apply(batches.next());
        if (batch % BATCHES_PER_FLUSH == 0) {
          engine.flush();
        }
      }
      engine.flush();
    }
  }

  private static boolean isTold(EngineUnderTest kind, Path directory, String what) {
    try (EngineStore store = kind.open(directory);
        Engine engine = store.open(REPLICA)) {
      new ScriptedBatches(KEYS).skipTo(engine.appliedIndex()).assertIn(engine);
      return false;
    } catch (EngineException refusal) {
      return true;
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(kind + ", " + what + ": " + e, e);
    }
  }

  /** Returns a description of the damage. */
  private static String damage(Path directory, SplittableRandom random) throws IOException {
    List<Path> files = files(directory);
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(bytes.length);
    if (random.nextInt(4) == 0) {
      Files.write(file, Arrays.copyOf(bytes, at));
      return "%s of %d bytes cut to %d".formatted(file.getFileName(), bytes.length, at);
    }
    int bit = random.nextInt(Byte.SIZE);
    bytes[at] ^= (byte) (1 << bit);
    Files.write(file, bytes);
    return "%s: bit %d of byte %d of %d".formatted(file.getFileName(), bit, at, bytes.length);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
          .sorted()
          .toList();
    }
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
    return to;
  }
}
