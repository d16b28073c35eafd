package dev.kvorum.kvnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How the image's {@code kv} divides a container's memory; a fake {@code java} prints its
 * arguments.
 */
class ImageLauncherTest {

  private static final Path LAUNCHER = Path.of("src/main/image/kv").toAbsolutePath();
  private static final int JVM_MIB = 128;
  private static final int SPARE_MIB_MIN = 24;
  private static final int SPARE_MIB_MAX = 64;

  @TempDir private Path folder;

  @BeforeEach
  void placeJava() throws IOException {
    Path java = folder.resolve("java");
    Files.writeString(
        java,
        "#!/bin/sh\necho \"$@\"\necho cache=${KVORUM_BLOCK_CACHE:-} buffers=${KVORUM_WRITE_BUFFERS:-}\n");
    assertTrue(java.toFile().setExecutable(true));
    processors(1);
  }

  private void processors(int count) throws IOException {
    Path nproc = Files.writeString(folder.resolve("nproc"), "#!/bin/sh\necho " + count + "\n");
    assertTrue(nproc.toFile().setExecutable(true));
  }

  @ParameterizedTest
  @CsvSource({
    "2, max 100000, 1024, '', 467",
    "4, max 100000, 1024, Parallel, 449",
    "64, 250000 100000, 1024, '', 467",
    "64, 350000 100000, 1024, Parallel, 449",
    "2, 800000 100000, 8192, G1, 3846",
    "64, 100000 100000, 8192, '', 4195"
  })
  void theCollectorFollowsProcessorsAndHeap(
      int machine, String quota, int memory, String collector, int heap) throws Exception {
    processors(machine);
    Files.writeString(folder.resolve("cpu.max"), quota + "\n");
    limit(memory);
    Result result = run(Map.of(), "serve");
    assertEquals(
        !collector.isEmpty(),
        result.text().contains("-XX:-UseSerialGC -XX:+Use" + collector),
        result.text());
    assertEquals(heap, result.number("-Xmx(\\d+)m"));
    assertEquals(collector.isEmpty(), result.text().contains("-XX:InitialRAMPercentage=100"));
  }

  @ParameterizedTest
  @CsvSource({
    "KVORUM_JAVA_OPTS, -XX:-UseSerialGC -XX:+UseZGC",
    "KVORUM_JAVA_OPTS, -XX:+UseZGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseZGC"
  })
  void aCollectorThatTheUserChoseIsTheOnlyOne(String variable, String options) throws Exception {
    processors(8);
    String text = run(Map.of(variable, options), "serve").text();
    assertTrue(text.contains("-XX:-UseSerialGC -XX:+UseZGC"), text);
    assertFalse(text.contains("Parallel"), text);
  }

  @Test
  void theSerialCollectorStaysIfTheUserRefusesAnother() throws Exception {
    processors(8);
    String text = run(Map.of("KVORUM_JAVA_OPTS", "-XX:-UseParallelGC"), "serve").text();
    assertFalse(text.contains("-UseSerialGC"), text);
  }

  @Test
  void otherOptionsChooseNoCollector() throws Exception {
    processors(8);
    String other =
        run(Map.of("KVORUM_JAVA_OPTS", "-XX:+UseNUMA -XX:MaxGCPauseMillis=50"), "serve").text();
    assertTrue(other.contains("Parallel"), other);
  }

  @Test
  void allPartsTogetherFitTheContainer() throws Exception {
    for (int limit : new int[] {256, 320, 512, 1000, 4096, 65_536}) {
      limit(limit);
      Result result = run(Map.of(), "serve");
      int parts =
          result.number("-Xmx(\\d+)m")
              + result.number("-XX:MaxDirectMemorySize=(\\d+)m")
              + result.number("cache=(\\d+)Mi")
              + result.number("buffers=(\\d+)Mi")
              + JVM_MIB;
      assertTrue(parts <= limit - SPARE_MIB_MIN, () -> parts + " of " + limit + " MiB");
      assertTrue(
          parts >= limit - SPARE_MIB_MAX * (limit > 512 ? 2 : 1),
          () -> "much of " + limit + " MiB is left: " + parts);
    }
  }

  /** The figures with gigabytes were measured with these. */
  @Test
  void theDefaultPodHasTheCachesOfTheLargeBenchmark() throws Exception {
    limit(1024);
    Result result = run(Map.of(), "serve");
    assertEquals(65, result.number("cache=(\\d+)Mi"));
    assertEquals(106, result.number("buffers=(\\d+)Mi"));
  }

  @Test
  void hugePagesAreUsedOnlyIfTheyDoNotRoundTheHeapUp() throws Exception {
    limit(1024);
    Files.writeString(folder.resolve("hpage_pmd_size"), (2 << 20) + "\n");
    assertTrue(run(Map.of(), "serve").text().contains("+UseTransparentHugePages"));
    Files.writeString(folder.resolve("hpage_pmd_size"), (512 << 20) + "\n");
    assertFalse(run(Map.of(), "serve").text().contains("+UseTransparentHugePages"));
  }

  @Test
  void settingsStayAndTheHeapShrinks() throws Exception {
    limit(1024);
    Files.writeString(folder.resolve("kvorum.yaml"), "sync: always\nwrite-buffers: 200Mi\n");
    Result result = run(Map.of("KVORUM_BLOCK_CACHE", "100Mi"), "serve");
    assertEquals(100, result.number("cache=(\\d+)Mi"));
    assertEquals(200, result.number("buffers=(\\d+)Mi"));
    assertEquals(1024 - JVM_MIB - 100 - 200 - 134, result.number("-Xmx(\\d+)m"));
  }

  @Test
  void aSizeInAnotherFormCountsAndReachesTheNodeAsItWasTyped() throws Exception {
    limit(1024);
    Files.writeString(
        folder.resolve("kvorum.yaml"), "# write-buffers: 1Gi\n  \"write-buffers\": 0204800Ki\n");
    Result result = run(Map.of("KVORUM_BLOCK_CACHE", "104857600"), "serve");
    assertTrue(result.text().contains("cache=104857600 buffers=\n"), result.text());
    assertEquals(1024 - JVM_MIB - 100 - 200 - 134, result.number("-Xmx(\\d+)m"));
    Result invalid = run(Map.of("KVORUM_BLOCK_CACHE", "1GB"), "serve");
    assertTrue(invalid.text().contains("cache=1GB "), invalid.text());
  }

  @Test
  void aLimitThatIsTooSmallIsRefusedWithItsNumbers() throws Exception {
    limit(200);
    Result small = run(Map.of(), "serve");
    assertEquals(2, small.code());
    assertTrue(small.text().contains("200 MiB of memory, and a node needs 256 MiB"), small.text());
    limit(512);
    Result full = run(Map.of("KVORUM_BLOCK_CACHE", "1Gi"), "serve");
    assertEquals(2, full.code());
    assertTrue(full.text().contains("block-cache (1024 Mi)"), full.text());
  }

  @Test
  void cgroupsOfTheFirstVersionCountToo() throws Exception {
    Path memory = Files.createDirectories(folder.resolve("memory"));
    Files.writeString(memory.resolve("memory.limit_in_bytes"), (512L << 20) + "\n");
    assertTrue(run(Map.of(), "serve").text().contains("-Xmx"));
    Files.writeString(memory.resolve("memory.limit_in_bytes"), "9223372036854771712\n");
    assertFalse(run(Map.of(), "serve").text().contains("-Xmx"));
  }

  @Test
  void withoutALimitTheNodesOwnDefaultsHold() throws Exception {
    Files.writeString(folder.resolve("memory.max"), "max\n");
    Result result = run(Map.of("KVORUM_JAVA_OPTS", "-Xmx1g -Xlog:gc"), "serve");
    assertTrue(result.text().contains("-Xmx1g -Xlog:gc -jar"), result.text());
    assertTrue(result.text().contains("cache= buffers="), result.text());
  }

  @Test
  void aClientBesideTheNodeIsSmall() throws Exception {
    limit(512);
    Result result = run(Map.of(), "get", "a key");
    assertEquals(48, result.number("-Xmx(\\d+)m"));
    assertTrue(result.text().contains("kvnode.jar get a key"), result.text());
  }

  @Test
  void theVerbIsFoundBehindOptionsForTheConnection() throws Exception {
    Result result = run(Map.of(), "--keyspace", "get", "--timeout=5s", "import", "-");
    assertEquals(256, result.number("-Xmx(\\d+)m"));
    assertTrue(result.text().contains("jar --keyspace get --timeout=5s import -"), result.text());
  }

  private record Result(int code, String text) {
    int number(String pattern) {
      var found = Pattern.compile(pattern).matcher(text);
      assertTrue(found.find(), () -> pattern + " in " + text);
      return Integer.parseInt(found.group(1));
    }
  }

  private void limit(int mebibytes) throws IOException {
    Files.writeString(folder.resolve("memory.max"), ((long) mebibytes << 20) + "\n");
  }

  private Result run(Map<String, String> environment, String... arguments) throws Exception {
    var command = new ArrayList<>(List.of("/bin/sh", LAUNCHER.toString()));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("KVORUM_"));
    builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
    builder.environment().put("KV_CGROUP", folder.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Result(process.waitFor(), text);
  }
}
