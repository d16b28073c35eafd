package dev.kvorum.kvnode.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JarClassPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The AOT cache is used where it fits, and nothing depends on it. */
@Tag("process")
@Tag("slow")
class StartCacheTest {

  private static final String MAIN = "dev.kvorum.kvnode.Main";

  @TempDir static Path made;

  @TempDir Path kept;

  private record Run(int code, String out, String err) {}

  /** A jar with the name and place for which the cache is made, and the cache of one run. */
  @BeforeAll
  static void install() throws Exception {
    Files.copy(Path.of("src/main/jvm/jvm.options"), made.resolve("jvm.options"));
    Run run = run("-XX:AOTCacheOutput=" + cache());
    assertEquals(0, run.code(), run.err());
    assertTrue(Files.exists(cache()), run.out() + run.err());
  }

  @BeforeEach
  void keep() throws IOException {
    Files.copy(cache(), kept.resolve("cache"), StandardCopyOption.REPLACE_EXISTING);
  }

  @AfterEach
  void putBack() throws IOException {
    Files.copy(kept.resolve("cache"), cache(), StandardCopyOption.REPLACE_EXISTING);
  }

  @Test
  void itIsUsedWhereItIs() throws Exception {
    Run run = run("-Xlog:class+load");
    assertTrue(comesFromTheCache(run), run.err());
    assertEquals(0, run.code());
  }

  @Test
  void itHasNoMachineCodeForTheProcessorThatCreatedIt() throws Exception {
    Run run = run("-Xlog:aot+codecache*=debug,class+load");
    assertTrue(comesFromTheCache(run), run.err());
    assertEquals(
        List.of(), run.out().lines().filter(line -> line.contains("AOT code entries")).toList());
  }

  @Test
  void withoutOneAStartIsSilentlySlower() throws Exception {
    Files.delete(cache());
    Run run = run("-Xlog:class+load");
    assertEquals(0, run.code());
    assertFalse(comesFromTheCache(run));
    assertEquals("", run.err());
  }

  @Test
  void aDamagedOneIsNamedAndLeftAside() throws Exception {
    try (FileChannel file = FileChannel.open(cache(), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[4096]), file.size() / 2);
    }
    assertStartsAndSaysWhy();
  }

  @Test
  void aCutOneIsNamedAndLeftAside() throws Exception {
    try (FileChannel file = FileChannel.open(cache(), StandardOpenOption.WRITE)) {
      file.truncate(file.size() / 2);
    }
    assertStartsAndSaysWhy();
  }

  @Test
  void oneOfAnEarlierBuildIsNamedAndLeftAside() throws Exception {
    FileTime before = Files.getLastModifiedTime(jar());
    Files.setLastModifiedTime(jar(), FileTime.from(Instant.EPOCH));
    try {
      assertStartsAndSaysWhy();
    } finally {
      Files.setLastModifiedTime(jar(), before);
    }
  }

  private static void assertStartsAndSaysWhy() throws Exception {
    Run run = run("-Xlog:class+load");
    assertEquals(0, run.code(), run.err());
    assertFalse(comesFromTheCache(run));
    assertFalse(run.err().isBlank(), "no error was printed");
  }

  private static boolean comesFromTheCache(Run run) {
    List<String> loads =
        run.out().lines().filter(line -> line.contains(MAIN + " source:")).toList();
    assertEquals(1, loads.size(), run.out());
    return loads.getFirst().contains("shared objects file");
  }

  private static Run run(String option) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(new Installation(jar(), Optional.of(cache())).javaOptions());
    command.addAll(List.of("-Xmx128m", option, "-cp", JarClassPath.in(made), MAIN, "--help"));
    Path out = Files.createTempFile(made, "run", ".out");
    Path err = Files.createTempFile(made, "run", ".err");
    int code =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start()
            .waitFor();
    return new Run(code, Files.readString(out), Files.readString(err));
  }

  private static Path jar() {
    return made.resolve("0.jar");
  }

  private static Path cache() {
    return made.resolve("kvnode.aot");
  }
}
