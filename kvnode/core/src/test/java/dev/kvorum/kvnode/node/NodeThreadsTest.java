package dev.kvorum.kvnode.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.kvnode.JavaProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of carriers of virtual threads, on machines and in containers of any size. */
class NodeThreadsTest {

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 2", "8, 8"})
  void asManyAsProcessorsCarryVirtualThreadsButTwoAtLeast(int processors, int carriers)
      throws IOException {
    assertEquals(carriers, carriers("-XX:ActiveProcessorCount=" + processors));
  }

  @Test
  void aNumberOnTheCommandLineWins() throws IOException {
    assertEquals(
        3, carriers("-XX:ActiveProcessorCount=1", "-Djdk.virtualThreadScheduler.parallelism=3"));
  }

  /** A container can't read its pod's limit of threads, so no warning has come before. */
  @Test
  void aNodeThatEndsForLackOfAThreadNamesTheLimitOfKubernetes() throws IOException {
    Process process =
        JavaProcess.of(List.of(), ProgramWithoutThread.class.getName(), List.of())
            .redirectErrorStream(true)
            .start();
    try (var out = process.getInputStream()) {
      String log = new String(out.readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(log.contains("podPidsLimit"), log);
    }
  }

  private static int carriers(String... flags) throws IOException {
    Process process =
        JavaProcess.of(List.of(flags), Program.class.getName(), List.of())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (var out = process.getInputStream()) {
      return Integer.parseInt(new String(out.readAllBytes(), StandardCharsets.UTF_8).strip());
    }
  }

  /** Sets the carriers as a node does, and prints their number. */
  static final class Program {

    private Program() {}

    public static void main(String[] args) {
      CarrierCount.set();
      System.out.println(
          ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism());
    }
  }

  static final class ProgramWithoutThread {

    private ProgramWithoutThread() {}

    public static void main(String[] args) {
      NodeThreads.halt(
          Thread.currentThread(), new OutOfMemoryError("unable to create native thread"));
    }
  }
}
