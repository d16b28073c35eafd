package dev.kvorum.kvnode.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessLimitsTest {

  private static final int NO_LIMIT = Integer.MAX_VALUE;

  @TempDir private Path root;

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void fullPortsAndEnginesLeaveFilesForTheJarsTheLogAndThePeers(int ports) {
    for (int files = 512; files < 100_000; files++) {
      var limits = new ProcessLimits(files, NO_LIMIT);
      int taken =
          ports * (limits.clientConnectionsMax(ports) + limits.adminConnectionsMax(ports))
              + 2 * limits.tableFilesMax()
              + 2 * limits.unknownPeersMax();

      assertTrue(files - taken >= 200, limits::toString);
    }
  }

  @Test
  void unknownPeersAndCarriersLeaveHalfOfTheThreads() {
    for (int threads = 128; threads < 10_000; threads++) {
      var limits = new ProcessLimits(NO_LIMIT, threads);

      assertTrue(
          4 * limits.unknownPeersMax() + limits.carriersMax() <= threads / 2, limits::toString);
    }
  }

  @ParameterizedTest
  @CsvSource({"65536, 4096", "2147483647, 2147483647"})
  void theAdvisedLimitsRestrictNothing(int files, int threads) {
    var limits = new ProcessLimits(files, threads);

    assertEquals(List.of(), limits.warnings());
    assertEquals(1024, limits.tableFilesMax());
    assertEquals(256, limits.unknownPeersMax());
    assertEquals(256, limits.carriersMax());
    assertTrue(Math.min(limits.clientConnectionsMax(2), limits.adminConnectionsMax(2)) > 10_100);
  }

  @ParameterizedTest
  @CsvSource({
    "0::/system.slice/kvorum.service, system.slice/kvorum.service, 300, 300",
    "0::/system.slice/kvorum.service, system.slice, 300, 300",
    "0::/system.slice/kvorum.service, user.slice, 300, 5000",
    "0::/system.slice/kvorum.service, system.slice, max, 5000",
    "0::/system.slice/kvorum.service, system.slice, 9000, 5000",
    "0::/, ., 300, 300",
    "8:pids:/docker/abc, pids/docker/abc, 300, 300",
    "8:pids:/docker/abc, pids, 300, 300",
    "4:memory:/docker/abc, memory, 300, 5000"
  })
  void theLowestLimitOfThreadsCounts(String group, String folder, String limit, int threads)
      throws IOException {
    write(
        "proc/self/limits",
        """
        Limit                     Soft Limit           Hard Limit           Units
        Max processes             5000                 unlimited            processes
        Max open files            1024                 4096                 files
        """);
    write("proc/self/cgroup", group + "\n");
    write("sys/fs/cgroup/" + folder + "/pids.max", limit + "\n");

    assertEquals(new ProcessLimits(1024, threads), new LimitFiles(root).read());
  }

  @Test
  void aSystemThatShowsNoLimitsHasNone() {
    assertEquals(new ProcessLimits(NO_LIMIT, NO_LIMIT), new LimitFiles(root).read());
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name).normalize();
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
